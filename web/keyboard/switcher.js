// The quick switcher (Ctrl+K), which jumps to a conversation, user or public group, or with `from:` to a message.

import { t, tn } from "../i18n/i18n.js";
import { GroupSearch } from "../users/group_search.js";
import { UserSearch } from "../users/search.js";
import { contextOf } from "../search/context.js";
import { MessageSearch } from "../search/message_search.js";
import { statusOf } from "../search/results.js";
import { findSender } from "../search/operators.js";
import { authorAvatar, avatarOf, userAvatar } from "../ui/avatar.js";
import { drawWhileOpen, showDialog } from "../ui/dialog.js";
import { h, icon, reconcile } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { foldName, hashOf } from "../ui/names.js";

/** Maximum number of results of each kind. */
const ROWS_MAX = 6;

/** Returns the best results for the folded text `wanted`: exact names first, then names that start with it. */
function bestOf(items, wanted, textOf) {
  const rankOf = text => (text === wanted) + text.startsWith(wanted);
  return items.sort((a, b) => rankOf(textOf(b)) - rankOf(textOf(a))).slice(0, ROWS_MAX);
}

export class Switcher {
  #store;
  #handlers;
  #users;
  #groups;
  #messages;
  /** The search results, as [{key, name, hint, face(), pick()}]. `face` renders the avatar. */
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
    maxlength: 80, // stays within the server's 256-byte limit for any UTF-8 text
    placeholder: t("Go to a conversation or a person"),
    "aria-label": t("Conversation or person"),
    "aria-controls": "switcher-list",
    onInput: () => this.#choose(null),
    onKeydown: event => this.#onKey(event),
  });
  #dialog;

  /** `handlers.onOpen(conversation)` opens a conversation, and `handlers.onSearch(text)` starts a full search. */
  constructor(store, handlers) {
    this.#store = store;
    this.#handlers = handlers;
    this.#users = new UserSearch(store, () => this.#draw());
    this.#groups = new GroupSearch(store.client, () => this.#draw());
    this.#messages = new MessageSearch(store, () => this.#draw());
  }

  open(text = "") {
    this.#input.value = text;
    this.#store.loadAllConversations();
    this.#dialog = showDialog(
      t("Go to"),
      h("div", { class: "filter-box" }, icon("search"), this.#input),
      this.#status,
      this.#list,
    );
    this.#dialog.classList.add("switcher");
    this.#dialog.setAttribute("closedby", "any");
    this.#dialog.addEventListener("close", () => {
      this.#users.reset();
      this.#groups.find("");
      this.#messages.stop();
    });
    drawWhileOpen(this.#dialog, this.#store, () => this.#draw());
  }

  #findChoices(text) {
    const query = this.#store.client.hello.search && findSender(text) ? { text } : null;
    if (query?.text !== this.#messages.query?.text) this.#messages.find(query);
    const groups = this.#groups.find(query ? "" : text);
    return query ? this.#messageChoices(text) : this.#nameChoices(text, groups);
  }

  #nameChoices(text, groups) {
    const store = this.#store;
    const wanted = foldName(text);
    const textOf = one => foldName(`${store.titleOf(one)} ${one.peer ?? ""}`);
    const found = bestOf(
      store.sorted().filter(one => textOf(one).includes(wanted)),
      wanted,
      textOf,
    );
    const users =
      !text || !store.may("start")
        ? []
        : this.#users.find(text, {
            limit: ROWS_MAX,
            skip: user => found.some(({ peer }) => peer === user),
          });
    return [
      ...found.map(one => ({
        key: one.conv,
        name: store.titleOf(one),
        hint: one.unread > 0 ? tn("{count} unread", "{count} unread", one.unread) : "",
        face: () => avatarOf(one, store, "small"),
        pick: () => this.#finish(() => this.#handlers.onOpen(one)),
      })),
      ...users.map(user => this.#userChoice(user, () => this.#finish(() => store.talkTo(user)))),
      ...bestOf(groups, wanted, textOf).map(group => ({
        key: group.conv,
        name: store.titleOf(group),
        hint: t("Join public group"),
        face: () => avatarOf(group, store, "small"),
        pick: () => this.#finish(() => store.joinGroup(group)),
      })),
    ];
  }

  #userChoice(user, pick) {
    return {
      key: `@${user}`,
      name: this.#store.profiles.bareNameOf(user),
      hint: `@${user}`,
      face: () => userAvatar(user, this.#store, { size: "small" }),
      pick,
    };
  }

  #messageChoices(text) {
    const store = this.#store;
    const { resolved, shown, isLoading } = this.#messages;
    if (resolved.hint && !isLoading)
      return (resolved.choices ?? []).map(choice =>
        this.#userChoice(choice.user, () => {
          this.#input.value = choice.text;
          this.#input.focus();
          this.#choose(null);
        }),
      );
    return [
      // This choice is first, so that Enter has the same effect before and after the results arrive.
      {
        key: "search",
        name: t("Show all results"),
        hint: "",
        face: () => icon("search"),
        pick: () => this.#finish(() => this.#handlers.onSearch(text)),
      },
      ...shown.slice(0, ROWS_MAX).map(message => ({
        key: hashOf(message.conv, message.seq),
        name: contextOf(message, user => store.profiles.nameOf(user)).join(""),
        hint: store.titleOf(store.client.conversations.get(message.conv)),
        face: () => authorAvatar(message, store, { size: "small" }),
        pick: () => this.#finish(() => store.emit("navigate", hashOf(message.conv, message.seq))),
      })),
    ];
  }

  get #statusText() {
    if (this.#messages.query) return statusOf(this.#messages);
    if (this.#choices.length > 0) return "";
    return this.#groups.isLoading ? t("Searching…") : this.#groups.problem || t("Nothing found.");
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
              onClick: () => this.#choices[i].pick(),
            },
            choice.face(),
            h("bdi", {}, choice.name),
            h("span", { class: "hint" }, choice.hint),
          ),
      })),
    );
    const isEmpty = this.#choices.length === 0;
    this.#list.hidden = isEmpty;
    if (this.#status.textContent !== this.#statusText) this.#status.textContent = this.#statusText;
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
    if (step === 0) choice.pick();
    else this.#choose(choice.key);
  }

  #finish(action) {
    this.#dialog.close();
    this.#store.attempt(action);
  }
}
