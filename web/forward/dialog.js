// The dialog that forwards a message. It stays open until the server has stored the copy, or shows why it has not.

import { forward } from "../client/forward.js";
import { randomId } from "../client/timers.js";
import { fileNameOf } from "../files/kinds.js";
import { errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { offlineError } from "../state/writes.js";
import { avatarOf } from "../ui/avatar.js";
import { actionForm, drawWhileOpen, showDialog } from "../ui/dialog.js";
import { h, icon, reconcile } from "../ui/dom.js";
import { membersText, textOf } from "../ui/format.js";
import { UserSearch } from "../users/search.js";
import { findTargets } from "./targets.js";
// @ts-expect-error: only the bundler resolves style sheets
import "./forward.css";

/** @typedef {import("./targets.js").Target} Target */

const SUMMARY_LENGTH = 120;

/**
 * Shows what will be sent: the beginning of the text, and the name of each file.
 * @param {any} message
 * @param {any} store
 */
function summaryOf(message, store) {
  /** @type {any[]} */
  const files = store.blocks.folds(message) ? [] : (message.files ?? []);
  return h(
    "div",
    { class: "forward-summary" },
    (files.length === 0 || textOf(message)) && h("p", { dir: "auto" }, store.summaryOf(message, SUMMARY_LENGTH)),
    files.map(file => h("p", { class: "forward-file" }, icon("attach"), h("bdi", {}, fileNameOf(file)))),
  );
}

class ForwardDialog {
  #store;
  #message;
  #users;
  #dialog;
  /** @type {Target | null} */
  #chosen = null;
  /** Maps each target to its idempotency key, so that a retry cannot forward the message twice. */
  #cids = new Map();
  #closed = new AbortController();
  #status = h("p", { class: "hint", role: "status" });
  #list = h("div", { class: "forward-targets", role: "radiogroup", "aria-label": t("Conversations and people") });
  #input = h("input", {
    class: "filter",
    autocomplete: "off",
    autofocus: matchMedia("(hover: hover)").matches, // an on-screen keyboard would cover the list
    maxlength: 80,
    placeholder: t("Conversation or person"),
    "aria-label": t("Conversation or person"),
    onInput: () => this.#draw(),
  });
  #fields = h("fieldset", {}, h("div", { class: "filter-box" }, icon("search"), this.#input), this.#list);

  /**
   * @param {any} store
   * @param {any} message
   */
  constructor(store, message) {
    this.#store = store;
    this.#message = message;
    this.#users = new UserSearch(store, () => this.#draw());
    this.#dialog = showDialog(
      t("Forward message"),
      actionForm(
        { button: t("Forward"), action: () => this.#submit() },
        summaryOf(message, store),
        this.#fields,
        this.#status,
      ),
    );
    this.#dialog.classList.add("forward-dialog");
    this.#dialog.addEventListener("close", () => {
      this.#users.reset();
      this.#closed.abort();
    });
    drawWhileOpen(this.#dialog, store, () => this.#draw());
  }

  #draw() {
    const store = this.#store;
    const text = this.#input.value.trim();
    if (text) store.loadAllConversations();
    const users = text && store.may("start") ? this.#users.find(text) : [];
    const targets = findTargets(store, { text, users, hasFiles: Boolean(this.#message.files?.length) });
    // The message must not go to a conversation that the user no longer sees.
    if (!targets.some(({ key }) => key === this.#chosen?.key)) this.#chosen = null;
    reconcile(
      this.#list,
      targets.map(target => ({ key: target.key, version: target.title, build: () => this.#buildRow(target) })),
    );
    const status = this.#fields.disabled
      ? t("Forwarding…")
      : targets.length > 0
        ? t("Only the text and the files are forwarded, without their author.")
        : t("Nothing found.");
    if (this.#status.textContent !== status) this.#status.textContent = status;
  }

  /** @param {Target} target */
  #buildRow(target) {
    const { key, title, one, peer } = target;
    const onChange = () => {
      this.#chosen = target;
    };
    return h(
      "label",
      { class: "check-row" },
      h("input", { type: "radio", name: "target", ".checked": key === this.#chosen?.key, onChange }),
      avatarOf(one ?? { kind: "direct", peer }, this.#store, "small"),
      h("bdi", {}, title),
      peer !== this.#store.me && h("bdi", { class: "hint" }, peer ? `@${peer}` : membersText(one.members)),
    );
  }

  async #submit() {
    const store = this.#store;
    const target = this.#chosen;
    if (!target) throw new Error(t("Choose a conversation or a person."));
    if (store.client.state !== "online") throw offlineError();
    this.#fields.disabled = true;
    this.#draw();
    try {
      const { conv } = await this.#forwardTo(target);
      this.#dialog.close();
      store.emit("problem", {
        text: t("Forwarded to “{title}”.", { title: target.title }),
        action: conv !== store.openConv && { label: t("Show"), run: () => store.goTo(conv) },
      });
    } catch (error) {
      if (this.#dialog.open) throw error;
      const isCancelled = error === this.#closed.signal.reason;
      store.emit("problem", { text: isCancelled ? t("The message was not forwarded.") : errorText(Object(error)) });
    } finally {
      this.#fields.disabled = false;
      if (this.#dialog.open) this.#draw();
    }
  }

  /** @param {Target} target */
  async #forwardTo({ key, one, peer }) {
    const { client, me, reading, openConv } = this.#store;
    const { conv: source, seq } = this.#message;
    if (source === openConv && reading.messageAt(seq)?.deleted !== undefined)
      throw new Error(t("This message does not exist."));
    const { conv } = one ?? (await client.create({ kind: "direct", members: peer === me ? [] : [peer] }));
    if (!this.#cids.has(key)) this.#cids.set(key, randomId());
    return forward(client, conv, this.#message, { cid: this.#cids.get(key), signal: this.#closed.signal });
  }
}

/**
 * @param {any} store
 * @param {any} message
 */
export function showForwardDialog(store, message) {
  if (!document.querySelector(".forward-dialog[open]")) new ForwardDialog(store, message);
}
