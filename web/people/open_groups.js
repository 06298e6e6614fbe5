// Lets the user browse and join public groups, or join a group by pasting its link.

import { t } from "../i18n/i18n.js";
import { avatarOf } from "../ui/avatar.js";
import { field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { membersText, nameOf } from "../ui/format.js";
import { plainTopic } from "../ui/markdown.js";
import { convOf } from "../ui/names.js";
import { PagedList, recordText } from "../ui/paged_list.js";

const PAGE = 10;

function listsGroups(client) {
  return client.hello.directory === "all" && client.rights.includes("find");
}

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

  constructor(store, { onJoined }) {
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
      field(t("Or join a public group"), this.#input),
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
    const { groups, next } = await this.#client.groups({
      text: this.#input.value.trim() || undefined,
      after,
      limit: PAGE,
    });
    return { items: groups, next };
  }

  #rowOf(group) {
    if (group.isLink)
      return h("li", {}, recordText(t("Linked group")), h("button", { type: "submit", class: "quiet" }, t("Join")));
    const isMember = this.#client.conversations.has(group.conv);
    return h(
      "li",
      {},
      avatarOf(group, this.#store),
      recordText(nameOf(group), membersText(group.members), plainTopic(group)),
      textButton(isMember ? t("Open") : t("Join"), () => this.#join(() => this.#client.join(group.conv))),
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
