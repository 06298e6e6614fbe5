// The quick switcher (Ctrl+K), which jumps to a conversation or user by name.

import { t, tn } from "../i18n/i18n.js";
import { PeopleSearch } from "../people/search.js";
import { avatarOf, personAvatar } from "../ui/avatar.js";
import { drawWhileOpen, showDialog } from "../ui/dialog.js";
import { h, icon, reconcile } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { foldName } from "../ui/names.js";

/** Maximum number of results, for conversations and for users separately. */
const ROWS_MAX = 6;

export class Switcher {
  #store;
  #onOpen;
  #search;
  /**
   * The search results, as [{key, name, hint, face(), find()}]. `face` renders the avatar, and `find` returns the
   * conversation.
   */
  #choices = [];
  /** The selected result's key. An index would not work, because a new message may reorder the results. */
  #chosen = null;
  #status = h("p", { role: "status" });
  #list = h("ul", { id: "switcher-list", role: "listbox", "aria-label": t("Conversations and people") });
  #input = h("input", {
    class: "filter",
    role: "combobox",
    autocomplete: "off",
    autofocus: true,
    placeholder: t("Go to a conversation or a person"),
    "aria-label": t("Conversation or person"),
    "aria-controls": "switcher-list",
    onInput: () => this.#choose(null),
    onKeydown: event => this.#onKey(event),
  });
  #dialog;

  /** `onOpen(conversation)` is called with the selected conversation. */
  constructor(store, onOpen) {
    this.#store = store;
    this.#onOpen = onOpen;
    this.#search = new PeopleSearch(store, () => this.#draw());
  }

  open() {
    this.#store.loadAllConversations();
    this.#dialog = showDialog(
      t("Go to"),
      h("div", { class: "filter-box" }, icon("search"), this.#input),
      this.#list,
      this.#status,
    );
    this.#dialog.classList.add("switcher");
    this.#dialog.setAttribute("closedby", "any");
    drawWhileOpen(this.#dialog, this.#store, () => this.#draw());
  }

  #findChoices(text) {
    const store = this.#store;
    const wanted = foldName(text);
    const textOf = one => foldName(`${store.titleOf(one)} ${one.peer ?? ""}`);
    const begins = one => textOf(one).startsWith(wanted);
    const found = store
      .sorted()
      .filter(one => textOf(one).includes(wanted))
      .sort((a, b) => begins(b) - begins(a))
      .slice(0, ROWS_MAX);
    const people =
      !text || !store.may("start")
        ? []
        : this.#search.find(text, {
            limit: ROWS_MAX,
            skip: user => found.some(({ peer }) => peer === user),
          });
    return [
      ...found.map(one => ({
        key: one.conv,
        name: store.titleOf(one),
        hint: one.unread > 0 ? tn("{count} unread", "{count} unread", one.unread) : "",
        face: () => avatarOf(one, store, "small"),
        find: () => one,
      })),
      ...people.map(user => ({
        key: `@${user}`,
        name: store.profiles.bareNameOf(user),
        hint: `@${user}`,
        face: () => personAvatar(user, store, { size: "small" }),
        find: () => store.client.create({ kind: "direct", members: [user] }),
      })),
    ];
  }

  get #index() {
    return Math.max(
      0,
      this.#choices.findIndex(({ key }) => key === this.#chosen),
    );
  }

  #draw() {
    this.#choices = this.#findChoices(this.#input.value.trim());
    const index = this.#index;
    reconcile(
      this.#list,
      this.#choices.map((choice, i) => ({
        key: choice.key,
        version: [choice.name, choice.hint, i, index].join(),
        build: () =>
          h(
            "li",
            {
              id: `switcher-${i}`,
              role: "option",
              class: "mention-option",
              "aria-selected": String(i === index),
              onClick: () => this.#pick(choice),
            },
            choice.face(),
            h("bdi", {}, choice.name),
            h("span", { class: "hint" }, choice.hint),
          ),
      })),
    );
    const isEmpty = this.#choices.length === 0;
    this.#list.hidden = isEmpty;
    this.#status.textContent = isEmpty ? t("Nothing found.") : "";
    this.#input.ariaExpanded = String(!isEmpty);
    this.#input.setAttribute("aria-activedescendant", isEmpty ? "" : `switcher-${index}`);
  }

  #choose(key) {
    this.#chosen = key;
    this.#draw();
    this.#list.children[this.#index]?.scrollIntoView({ block: "nearest" });
  }

  #onKey(event) {
    const step = { ArrowUp: -1, ArrowDown: 1, Enter: 0 }[event.key];
    const choices = this.#choices;
    if (step === undefined || isComposing(event) || choices.length === 0) return;
    event.preventDefault();
    const choice = choices.at((this.#index + step) % choices.length);
    if (step === 0) this.#pick(choice);
    else this.#choose(choice.key);
  }

  #pick({ find }) {
    this.#dialog.close();
    this.#store.attempt(async () => this.#onOpen(await find()));
  }
}
