// The dialog for starting a direct conversation, creating a group or joining a public group.

import { defaultGroupRow, setDefaultGroup } from "../admin/default_groups.js";
import { errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { OpenGroups, openText } from "../users/open_groups.js";
import { UserPicker } from "../users/picker.js";
import { showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { withNames } from "../ui/names.js";

/** The server's limit on the members of a group direct message, without the user. */
const GROUP_DM_OTHERS_MAX = 9;

export class NewConversation {
  #store;
  #dialog = null;
  #onCreated;
  #operate;
  #picker;
  #groups;
  #isCreating = false;

  /** `operate` sends a request to the operator REST API. */
  constructor(store, { onCreated, operate }) {
    this.#operate = operate;
    this.#store = store;
    this.#onCreated = onCreated;
    this.#picker = new UserPicker(store, {
      id: "people",
      label: t("People"),
      // Once a user is selected, show no suggestions for an empty input. They would shift the submit button just as it
      // is about to be clicked.
      suggestsAtOnce: () => this.#users.length === 0,
      onChange: () => this.#draw(),
    });
    this.#groups = new OpenGroups(store, { onJoined: one => this.#finish(one) });
    this.#build();
    store.on("change", () => this.#dialog?.open && this.#picker.draw());
  }

  #build() {
    this.title = h("input", {
      id: "group-title",
      maxlength: 80,
      autocomplete: "off",
      placeholder: t("For example: Lunch on Friday"),
      onInput: () => this.#draw(),
    });
    this.asGroup = h("input", { type: "checkbox", id: "as-group", onChange: () => this.#draw() });
    this.groupRow = h("label", { class: "check-row", for: "as-group" }, this.asGroup, t("Make it a group"));
    this.titleHint = h("span", { class: "hint" }, t("Leave it empty to start a direct message with these people."));
    this.titleRow = h(
      "div",
      { class: "field" },
      h("label", { for: "group-title" }, t("Group title")),
      this.title,
      this.titleHint,
    );
    this.openBox = h("input", { type: "checkbox", id: "new-open", onChange: () => this.#draw() });
    this.openRow = h("label", { class: "check-row", for: "new-open" }, this.openBox, h("span"));
    this.defaultBox = h("input", { type: "checkbox", onChange: () => this.#draw() });
    this.defaultRow = defaultGroupRow(this.defaultBox);
    this.problem = h("p", { class: "problem", role: "alert" });
    this.forbidden = h("p", { class: "hint" }, t("You cannot create groups. Choose one person."));
    this.submit = h("button", { type: "submit", class: "primary" });
    this.form = h(
      "form",
      {
        class: "card-form",
        onSubmit: event => {
          event.preventDefault();
          this.#create();
        },
      },
      this.#picker.element,
      this.groupRow,
      this.titleRow,
      this.openRow,
      this.defaultRow,
      this.forbidden,
      this.problem,
      this.submit,
    );
  }

  /** `asGroup` preselects "Make it a group". */
  open({ asGroup = false } = {}) {
    this.title.value = "";
    this.asGroup.checked = asGroup;
    this.openBox.checked = false;
    // Start unchecked: all new users join a default group, so with open registration, anyone could read it.
    this.defaultBox.checked = false;
    this.openRow.lastChild.textContent = openText(this.#store.client);
    this.problem.textContent = "";
    this.#picker.clear();
    this.#groups.open();
    this.#dialog = showDialog(t("New conversation"), this.form, this.#groups.element);
    this.#dialog.id = "new-dialog";
    (asGroup ? this.title : this.#picker.input).focus();
  }

  get #users() {
    return this.#picker.users;
  }

  get #isGroup() {
    return this.#users.length > 1 || this.asGroup.checked;
  }

  /** Creating a group, even a group direct message, needs the `send` permission. */
  get #isGroupForbidden() {
    return this.#isGroup && !this.#store.may("send");
  }

  get #isGroupDm() {
    const wantsMore =
      this.title.value.trim() || this.asGroup.checked || this.openBox.checked || this.defaultBox.checked;
    const { length } = this.#users;
    return length > 1 && length <= GROUP_DM_OTHERS_MAX && !wantsMore;
  }

  #draw() {
    if (!this.#store.may("send")) this.asGroup.checked = false;
    this.groupRow.hidden = this.#users.length > 1 || !this.#store.may("send");
    this.titleRow.hidden = !this.#isGroup || this.#isGroupForbidden;
    this.forbidden.hidden = !this.#isGroupForbidden;
    this.openRow.hidden = this.titleRow.hidden || !this.#store.may("invite");
    this.defaultRow.hidden = !this.#isGroup || !this.#store.client.hello.operator;
    this.#groups.element.hidden = this.#isGroup;
    this.titleHint.hidden = !this.#isGroupDm;
    this.submit.textContent = this.#isGroup && !this.#isGroupDm ? t("Create group") : t("Start conversation");
    this.submit.disabled = this.#isCreating || this.#isGroupForbidden || (this.#picker.isEmpty && !this.#isGroup);
  }

  /** If the user has closed the dialog meanwhile, does not navigate, because they may be typing elsewhere. */
  #finish(conversation, dialog = this.#dialog) {
    if (!dialog.open) return;
    dialog.close();
    this.#onCreated(conversation);
  }

  async #create() {
    if (!this.#picker.takeTyped() || this.#isGroupForbidden) return;
    if (this.#users.length === 0 && !this.#isGroup) {
      this.problem.textContent = t("Add at least one other person.");
      return;
    }
    const { client } = this.#store;
    const dialog = this.#dialog;
    this.#isCreating = true;
    this.#draw();
    try {
      const one = await withNames(this.#store, this.#users, members =>
        client.create({
          kind: this.#isGroup ? "group" : "direct",
          members,
          title: this.#isGroup ? this.title.value.trim() : "",
          open: this.#isGroup && this.openBox.checked,
          ...(this.#isGroupDm && { group_dm: true }),
        }),
      );
      if (this.defaultBox.checked && !this.defaultRow.hidden)
        await this.#store.attempt(() => setDefaultGroup({ client, operate: this.#operate }, one.conv, true));
      this.#finish(one, dialog);
    } catch (error) {
      this.problem.textContent = this.#problemOf(error);
    } finally {
      this.#isCreating = false;
      this.#draw();
    }
  }

  #problemOf(error) {
    const { code, retry } = error;
    if (code === "user_not_found" && this.#users.length === 1)
      return t("There is no user named {name}.", { name: this.#users[0] });
    // The request may have succeeded, so warn that a retry could create a duplicate group.
    return retry && this.#isGroup && code !== "rate_limited"
      ? `${errorText(error)} ${t("If the group does not appear in your list, try again.")}`
      : errorText(error);
  }
}
