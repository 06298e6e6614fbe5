// Announces the messages that are meant for the user, unless the user is looking at their
// conversation. Closes notifications, also those of pushes, when their message is read.

import { BASE, keyOf } from "../base_url.js";
import { messageSeqOf } from "../client/mentions.js";
import { t } from "../i18n/i18n.js";
import { authoredText } from "../ui/format.js";
import { hashOf, threadHashOf } from "../ui/names.js";
import { Chime } from "./chime.js";

/** "off", "no pushes" or "on". Absent: the browser's permission decides. */
const MODE_KEY = keyOf("notifications");
const SOUND_KEY = keyOf("sound");
/** In this time, a tab or device that shows the message has marked it as read. */
const WAIT_MS = 500;
/** Quiet hours, and changes on other devices, take effect after at most this time. */
const SETTINGS_LIFE_MS = 60_000;

const chime = new Chime();
const isAllowed = () => globalThis.Notification?.permission === "granted";

export class Alerts {
  #store;
  #pushes;
  #signal;
  #waiting = new Map(); // conv -> the message to announce
  #shown = new Map(); // tag -> a notification that the worker does not know
  #settings = null; // {answer, until, status}
  #closeTimer = null;
  /** conv -> its head when the page had caught up for the first time. Null until then. */
  #firstHeads = null;

  /** `pushes`: the page's `Notifications`. Works until `signal` aborts. */
  constructor(store, pushes, signal) {
    this.#store = store;
    this.#pushes = pushes;
    this.#signal = signal;
    // A stream reports its end just before the conversation notes it.
    store.on("messages", event => this.#firstHeads && queueMicrotask(() => this.#onMessages(event)));
    store.client.on("mentioned", event => this.#firstHeads && this.#onMentioned(event).catch(() => {}));
    store.client.on("ready", () => {
      this.#firstHeads ??= new Map(store.sorted().map(({ conv, log }) => [conv, log.head]));
    });
    store.on("change", () => {
      this.#closeTimer ??= setTimeout(() => this.#closeOutdated(), WAIT_MS);
    });
    signal.addEventListener("abort", () => this.#closeOutdated());
    for (const name of ["click", "keydown"]) addEventListener(name, () => this.hasSound && chime.unlock(), { signal });
  }

  get isOn() {
    return isAllowed() && localStorage.getItem(MODE_KEY) !== "off";
  }

  get hasSound() {
    return localStorage.getItem(SOUND_KEY) !== "off";
  }

  toggleSound() {
    localStorage.setItem(SOUND_KEY, this.hasSound ? "off" : "on");
  }

  /** Turns these notifications and pushes on or off, and tells the user. */
  toggle() {
    return this.#store.attempt(async () => {
      const mode = await this.#switchPushes();
      localStorage.setItem(MODE_KEY, mode);
      this.#store.emit("problem", {
        text:
          mode === "no pushes"
            ? t("Notifications are on, but only while this page is open.")
            : mode === "on"
              ? t("Notifications on this device are on.")
              : t("Notifications on this device are off."),
      });
    });
  }

  /** Whether `toggle` would turn them off. Unlike `isOn`, this is false after a
   * logout has ended the pushes. */
  async isSwitchedOn() {
    return this.#isOnWithoutPushes || this.#pushes.isOn().catch(() => false);
  }

  /** Whether they are off, although the person has not refused them. */
  async mayOffer() {
    return (
      this.#store.client.knows("push.register") &&
      localStorage.getItem(MODE_KEY) !== "off" &&
      (globalThis.Notification?.permission ?? "denied") !== "denied" &&
      !(await this.isSwitchedOn())
    );
  }

  /** Takes the whole way of a push, if this device gets pushes. */
  sendTest() {
    return this.#store.attempt(async () => {
      await (this.#isOnWithoutPushes
        ? this.#show("Caucus", { tag: "test", body: t("Notifications work on this device.") })
        : this.#pushes.sendTest());
      this.#store.emit("problem", {
        text: t("Test notification sent. If nothing appears, check your system settings."),
      });
    });
  }

  forgetSettings() {
    this.#settings = null;
  }

  get #isOnWithoutPushes() {
    return this.isOn && localStorage.getItem(MODE_KEY) === "no pushes";
  }

  async #switchPushes() {
    if (this.#isOnWithoutPushes) return "off";
    try {
      return (await this.#pushes.toggle()) ? "on" : "off";
    } catch (error) {
      if (!isAllowed()) throw error;
      return "no pushes"; // some browsers have no push service
    }
  }

  #loadSettings() {
    const { status } = this.#store.client;
    const now = this.#store.client.nodeTime();
    if (this.#settings?.status !== status || this.#settings.until <= now)
      this.#settings = {
        status,
        until: now + SETTINGS_LIFE_MS,
        // After a lasting error, the server has no such settings.
        answer: this.#store.client.persist("notifications.get", {}).catch(error => ({ hide_text: error.retry })),
      };
    return this.#settings.answer;
  }

  #notifies(one, message) {
    const { blocks, client } = this.#store;
    return (
      client.status !== "busy" &&
      !blocks.hasAuthorOf(message) &&
      one.attentionOf(message, client.nodeTime()) &&
      this.#isUnread(dataOf(one, message))
    );
  }

  #isUnread({ conv, seq, thread, cause }) {
    const { conversations, hasAllConversations } = this.#store.client;
    const one = conversations.get(conv);
    if (!one) return !hasAllConversations;
    const message = one.log.at(seq);
    const isListed = [...one.mentioned, ...one.unreadReplies].some(unread => messageSeqOf(unread) === seq);
    return (
      message?.deleted === undefined &&
      seq >= one.log.firstSeq &&
      (isListed || (thread ? one.log.head : one.read) < (cause ?? seq))
    );
  }

  /** What has come since the last visit was pushed then, and the list shows it. */
  #onMessages({ conversation: one, messages }) {
    const head = this.#firstHeads.get(one.conv) ?? 0;
    this.#announce(
      one,
      messages.filter(message => (dataOf(one, message).cause ?? message.seq) > head),
    );
  }

  #announce(one, messages) {
    const newest = messages.findLast(message => this.#notifies(one, message));
    if (!newest) return;
    this.#store.profiles.load([newest.from]); // without waiting for it
    if (!this.#waiting.has(one.conv))
      // after an error, the title still has a count
      setTimeout(() => this.#notify(one).catch(() => {}), WAIT_MS);
    this.#waiting.set(one.conv, newest);
  }

  /** An edit has added the user to a message, which may be old. */
  async #onMentioned({ conversation, mention }) {
    const { messages } = await this.#store.client.getMessages(conversation.conv, [mention.target]);
    this.#announce(conversation, messages);
  }

  async #notify(one) {
    const store = this.#store;
    const waiting = this.#waiting.get(one.conv);
    this.#waiting.delete(one.conv);
    if (store.isLooking && store.current === one && !waiting.thread_only) return;
    const { paused, hide_text } = await this.#loadSettings();
    const message = one.log.at(waiting.seq) ?? waiting;
    if (paused || this.#signal.aborted || !this.#notifies(one, message)) return;
    if (this.hasSound) chime.play();
    const text = hide_text ? t("New message") : store.summaryOf(message);
    if (this.isOn)
      await this.#show(store.titleOf(one), {
        body: one.kind === "group" ? authoredText(store.profiles.authorOf(message), text) : text,
        tag: one.conv,
        data: dataOf(one, message),
        silent: !this.hasSound || chime.isUnlocked,
      });
  }

  /** Replaces the notification with the same tag. */
  async #show(title, content) {
    const options = { ...content, renotify: true, icon: `${BASE}/icon-192.png` };
    // The worker must see it, or the push for the same message would sound again.
    const own = !(await this.#pushes.isOn().catch(() => false)) && showInPage(title, options);
    if (own) this.#shown.set(options.tag, own);
    else await (await navigator.serviceWorker.getRegistration()).showNotification(title, options);
  }

  async #closeOutdated() {
    this.#closeTimer = null;
    const pushed = isAllowed() ? await this.#pushes.listShown().catch(() => []) : [];
    for (const notification of [...this.#shown.values(), ...pushed]) {
      const { tag, data } = notification;
      if (this.#signal.aborted || (this.#store.client.state === "online" && data?.conv && !this.#isUnread(data))) {
        notification.close();
        this.#shown.delete(tag);
      }
    }
  }
}

/** The `data` of a notification, as in push_worker.js. `cause` is a later entry that has
 * made the message news. */
function dataOf({ conv, lastClose }, { seq, thread, thread_only }) {
  return { conv, seq, thread: thread_only && thread, cause: lastClose?.target === seq ? lastClose.seq : undefined };
}

/** Returns null on phones, where only the service worker may show one. */
function showInPage(title, options) {
  const { conv, thread } = options.data ?? {};
  try {
    return Object.assign(new Notification(title, options), {
      onclick() {
        focus();
        if (conv) location.hash = thread ? threadHashOf(conv, thread) : hashOf(conv);
      },
    });
  } catch {
    return null;
  }
}
