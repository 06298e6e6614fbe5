// Manages this browser's Web Push subscription. push_worker.js displays the notifications.

import { fetchJson } from "./client/http.js";
import { BASE, keyOf } from "./base_url.js";
import { deviceStorage } from "./browser/storage.js";
import { t } from "./i18n/i18n.js";
import { nodes } from "./nodes.js";

const DEVICE_KEY = keyOf("device");
const RESUME_KEY = keyOf("resume-pushes"); // the user whose subscription `suspend` has ended
const WORKER = `${BASE}/push_worker.js`;

const unsupported = () => new Error(t("This browser cannot show notifications for this page."));

/** Returns this browser's device name for `push.register`, generating it on first use. */
function deviceName(storage) {
  const known = storage.getItem(DEVICE_KEY);
  if (known) return known;
  const fresh = `web-${crypto.randomUUID()}`;
  storage.setItem(DEVICE_KEY, fresh);
  return fresh;
}

async function nodeKey() {
  const { key } = await fetchJson(nodes.repeating(fetch), "/api/v1/push/key");
  return key;
}

/** Whether this is a browser tab on an iPhone or iPad, where only an installed app can show notifications. */
export function needsHomeScreen() {
  const { userAgent, maxTouchPoints, standalone, vendor } = navigator;
  // Safari on an iPad sends the user agent of a Mac, and an in-app browser may send any user agent.
  const isIos =
    /iPhone|iPad/.test(userAgent) ||
    (/Macintosh/.test(userAgent) && maxTouchPoints > 1) ||
    (/^Apple/.test(vendor) && !globalThis.Notification);
  return isIos && !standalone && isSecureContext && !(globalThis.Notification && globalThis.PushManager);
}

export class Notifications {
  #client;
  #workers;
  #ask;
  #key;
  #storage;

  /** Tests use the options to replace browser APIs. */
  constructor(
    client,
    {
      workers = navigator.serviceWorker,
      ask = () => globalThis.Notification?.requestPermission(),
      key = nodeKey,
      storage = deviceStorage,
    } = {},
  ) {
    this.#client = client;
    this.#workers = workers;
    this.#ask = ask;
    this.#key = key;
    this.#storage = storage;
  }

  async #subscription() {
    const worker = await this.#workers?.getRegistration(WORKER);
    return (await worker?.pushManager?.getSubscription()) ?? null;
  }

  /** Resolves with the notifications that the service worker is currently showing. */
  async listShown() {
    const worker = await this.#workers?.getRegistration(WORKER);
    return (await worker?.getNotifications?.()) ?? [];
  }

  /** Shows a notification through the service worker. */
  async show(title, options) {
    const worker = await this.#workers?.getRegistration(WORKER);
    if (!worker?.showNotification) throw unsupported();
    await worker.showNotification(title, options);
  }

  async sendTest() {
    await this.keepOn();
    await this.#client.request("push.test", { device: deviceName(this.#storage) }).catch(error => {
      throw error.code !== "refused"
        ? error
        : new Error(t("The test notification failed: {reason}", { reason: error.message }));
    });
  }

  async isOn() {
    return (await this.#subscription()) !== null;
  }

  /** Toggles push notifications and returns the new state. Errors have a user-facing message. */
  async toggle() {
    if (await this.isOn().catch(() => false)) {
      await this.turnOff();
      return false;
    }
    await this.turnOn();
    return true;
  }

  async turnOn() {
    if (globalThis.isSecureContext === false) throw new Error(t("Notifications require an HTTPS connection."));
    // Ask even without Web Push, because an open page can still show notifications.
    const permission = await this.#ask();
    if (!permission) throw unsupported();
    if (permission !== "granted") throw new Error(t("Your browser does not allow notifications from this page."));
    if (!this.#workers) throw unsupported();
    await this.#workers.register(WORKER);
    const { pushManager } = await this.#workers.ready;
    if (!pushManager) throw unsupported();
    const subscription = await pushManager.subscribe({
      userVisibleOnly: true,
      applicationServerKey: await this.#key(),
    });
    try {
      await this.#register(subscription);
    } catch (error) {
      await subscription.unsubscribe(); // otherwise `isOn` would report true
      throw error;
    }
  }

  async #register(subscription) {
    const {
      endpoint,
      keys: { p256dh, auth },
    } = subscription.toJSON();
    await this.#client.request("push.register", {
      device: deviceName(this.#storage),
      kind: "webpush",
      url: endpoint,
      p256dh,
      auth,
      // Ask for silent pushes that dismiss a notification once its message is read. Browsers other than Chromium revoke
      // the subscription after pushes that show nothing.
      ...(globalThis.navigator?.userAgentData && { clears: true }),
    });
  }

  /**
   * Re-registers this device if push is on. A password change removes all devices from the server, and the push
   * endpoint may have changed while no tab was open.
   */
  async keepOn() {
    const subscription = await this.#subscription();
    if (subscription) return this.#register(subscription);
    const user = this.#storage.getItem(RESUME_KEY);
    if (!user) return;
    this.#storage.setItem(RESUME_KEY, "");
    if (user === this.#client.me) await this.turnOn();
  }

  /** Like `turnOff`, for an expired session: `keepOn` subscribes again if the same user logs in next. */
  async suspend(user) {
    if (await this.isOn()) this.#storage.setItem(RESUME_KEY, user);
    await this.turnOff();
  }

  /** Unsubscribes. This also works offline: the push service then informs the server at its next push. */
  async turnOff() {
    const subscription = await this.#subscription();
    if (!subscription) return;
    await subscription.unsubscribe();
    await this.#client.request("push.unregister", { device: deviceName(this.#storage) }).catch(() => {});
  }
}
