// Lets the user browse and join public groups, or join a group by pasting its link.

import { t } from "../i18n/i18n.js";
import { avatarOf } from "../ui/avatar.js";
import { field, showDialog, textButton } from "../ui/dialog.js";
import { h, icon } from "../ui/dom.js";
import { membersText, nameOf } from "../ui/format.js";
import { isTouchScreen } from "../ui/keys.js";
import { plainTopic } from "../ui/markdown.js";
import { convOf } from "../ui/names.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { listsGroups } from "./group_search.js";

/** The label of the checkbox that makes a group public. */
export function openText(client) {
  return client.hello.directory === "all"
    ? t("Public: anyone on this server can find and join it")
    : t("Public: anyone on this server can join with its link");
}

export class OpenGroups {
  #store;
  #client;
  #onJoined;
  #pageSize;
  #input = h("input", {
    id: "join-link",
    autocomplete: "off",
    spellcheck: "false",
    onInput: () => this.#search(),
  });
  #list = new PagedList({
    label: t("Groups to join"),
    empty: t("No public groups found."),
    load: after => this.#loadPage(after),
    rowOf: group => this.#rowOf(group),
  });

  constructor(store, { onJoined, label = t("Or join a public group"), pageSize = 10 }) {
    this.#pageSize = pageSize;
    this.#store = store;
    this.#client = store.client;
    this.#onJoined = onJoined;
    this.element = h(
      "form",
      {
        class: "join-form",
        onSubmit: event => {
          event.preventDefault();
          if (this.#isLink) this.#join(() => this.#followLink());
        },
      },
      field(label, this.#input),
      this.#list.element,
    );
  }

  open() {
    this.#input.value = "";
    this.#input.placeholder = listsGroups(this.#client) ? t("Search, or paste a link") : t("Paste a link");
    this.#search();
  }

  #search() {
    const { element } = this.#list;
    element.scrollTop = 0;
    element.hidden = !this.#isLink && !listsGroups(this.#client);
    if (this.#isLink || !this.#input.value) this.#list.reload();
    else this.#list.reloadSoon();
  }

  get #isLink() {
    return /#(i=|\/c\/)/.test(this.#input.value);
  }

  async #loadPage(after) {
    if (this.#isLink) return { items: [{ isLink: true }] };
    if (!listsGroups(this.#client)) return { items: [] };
    if (this.#client.state !== "online") throw new Error(t("Public groups are not available offline."));
    const { groups, next } = await this.#client.groups({
      text: this.#input.value.trim() || undefined,
      after,
      limit: this.#pageSize,
    });
    // `group.list` does not report membership, and the user's older conversations may not be loaded yet.
    if (groups.some(({ conv }) => !this.#client.conversations.has(conv))) await this.#store.loadAllConversations();
    return { items: groups, next };
  }

  #rowOf(group) {
    if (group.isLink)
      return h("li", {}, recordText(t("Linked group")), h("button", { type: "submit", class: "quiet" }, t("Join")));
    const isMember = this.#client.conversations.has(group.conv);
    const join = () => this.#join(() => this.#client.join(group.conv));
    return h(
      "li",
      {},
      avatarOf(group, this.#store),
      recordText(
        nameOf(group),
        isMember && t("Joined"),
        group.read_only === "all" && t("Read-only"),
        membersText(group.members),
        plainTopic(group),
      ),
      !isMember && this.#client.knows("conv.preview") && textButton(t("Preview"), () => this.#onJoined(group)),
      isMember
        ? textButton(t("Open"), () => this.#onJoined(group))
        : h("button", { type: "button", class: "quiet join", onClick: join }, t("Join")),
    );
  }

  async #followLink() {
    const link = this.#input.value;
    const [, code] = /#i=([\w-]+)/.exec(link) ?? [];
    const conv = code ? (await this.#client.acceptInvite(code)).conv : convOf(link);
    if (!conv) throw new Error(t("This is not a link to a group."));
    return code ? this.#client.known(conv) : this.#client.join(conv);
  }

  #join(action) {
    return this.#list.attempt(() =>
      action().then(this.#onJoined, error => {
        throw error.code === "conv_not_found" ? new Error(t("This group does not exist or is private.")) : error;
      }),
    );
  }
}

function browseGroups(store, onOpen) {
  const groups = new OpenGroups(store, {
    label: t("Public groups"),
    pageSize: 50,
    onJoined: group => {
      if (!dialog.open) return; // the user may be typing elsewhere by now
      dialog.close();
      onOpen(group);
    },
  });
  const dialog = showDialog(t("Browse groups"), groups.element);
  dialog.classList.add("search-dialog", "browse-groups");
  groups.open();
  if (!isTouchScreen()) dialog.querySelector("input").focus();
}

/** The sidebar's "Browse groups" entry. `onOpen({conv})` is called with the group that the user joins or opens. */
export function browseButton(store, onOpen) {
  const button = h(
    "button",
    { type: "button", class: "sidebar-link", hidden: true, onClick: () => browseGroups(store, onOpen) },
    icon("people"),
    h("span", {}, t("Browse groups")),
  );
  store.on("change", () => {
    button.hidden = !listsGroups(store.client);
  });
  return button;
}
