// The dialog that starts a conversation with one or more people, or
// joins an open group.

import { avatar } from "../ui/avatar.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { convOf, NAME_RULES, namesIn, withNames } from "../ui/names.js";

const SUGGESTIONS_MAX = 6;

export class NewConversation {
  #store;
  #onCreated;
  #people = [];

  constructor(store, { onCreated }) {
    this.#store = store;
    this.#onCreated = onCreated;
    this.#build();
  }

  #build() {
    this.input = h("input", {
      id: "people", autocomplete: "off", spellcheck: "false",
      autocapitalize: "none", placeholder: "Name, then comma or Enter",
      onKeydown: event => this.#onKey(event),
      onInput: () => this.#onInput(), onPaste: e => this.#onPaste(e),
    });
    this.chips = h("div", { class: "chips", onClick: event => {
      if (event.target === this.chips)
        this.input.focus();
    } }, this.input);
    this.suggestions = h("div", { class: "suggestions" });
    this.title = h("input", { id: "group-title", maxlength: 80,
                              autocomplete: "off",
                              placeholder: "For example: Lunch on Friday" });
    this.asGroup = h("input", { type: "checkbox", id: "as-group",
                                onChange: () => this.#draw() });
    this.groupRow = h("label", { class: "check-row", for: "as-group" },
                      this.asGroup, "Make it a group");
    this.titleRow = h("div", { class: "field" },
                      h("label", { for: "group-title" }, "Group title"),
                      this.title);
    this.openBox = h("input", { type: "checkbox", id: "new-open" });
    this.openRow = h("label", { class: "check-row", for: "new-open" },
                     this.openBox, "Anyone with the link can join");
    this.problem = h("p", { class: "problem", role: "alert" });
    this.submit = h("button", { type: "submit", class: "primary" });
    const form = h("form", { class: "card-form", onSubmit: event => {
      event.preventDefault();
      this.#create();
    } }, h("div", { class: "field" }, h("label", { for: "people" }, "People"),
           this.chips), this.suggestions, this.groupRow, this.titleRow,
         this.openRow, this.problem, this.submit);
    this.element = h("dialog", { class: "dialog", "aria-labelledby": "new-h",
                                 id: "new-dialog" },
      h("header", {}, h("h2", { id: "new-h" }, "New conversation"),
        iconButton("close", "Close", () => this.element.close())), form,
      this.#buildJoin());
  }

  #buildJoin() {
    this.link = h("input", { id: "join-link", autocomplete: "off",
                             spellcheck: "false", placeholder: "Link" });
    this.joinProblem = h("p", { class: "problem", role: "alert" });
    return h("form", { class: "field join-form", onSubmit: event => {
      event.preventDefault();
      this.#join();
    } }, h("label", { for: "join-link" }, "Or join an open group"),
      h("div", { class: "input-row" }, this.link,
        h("button", { type: "submit", class: "quiet" }, "Join")),
      this.joinProblem);
  }

  open() {
    this.#people = [];
    this.input.value = "";
    this.title.value = "";
    this.link.value = "";
    this.asGroup.checked = false;
    this.openBox.checked = false;
    this.problem.textContent = "";
    this.joinProblem.textContent = "";
    this.#draw();
    this.element.showModal();
    this.input.focus();
  }

  get #isGroup() {
    return this.#people.length > 1 || this.asGroup.checked;
  }

  #onKey(event) {
    if (isComposing(event))
      return;
    const { value } = this.input;
    if ([",", " "].includes(event.key) || (event.key === "Enter" && value)) {
      event.preventDefault();
      this.#take(value);
    } else if (event.key === "Backspace" && !value && this.#people.length) {
      this.#people.pop();
      this.#draw();
    }
  }

  /** Phones do not report keys, only the new text of the field. */
  #onInput() {
    if (/[,\s]/.test(this.input.value))
      this.#take(this.input.value);
    this.#drawSuggestions();
    this.#drawButton();
  }

  #onPaste(event) {
    event.preventDefault();
    this.#take(this.input.value + event.clipboardData.getData("text"));
  }

  /** Turns names into chips. Returns false, and shows why, if one is not
   * valid. */
  #take(text) {
    const { good, bad } = namesIn(text);
    for (const name of good)
      if (name !== this.#store.me && !this.#people.includes(name))
        this.#people.push(name);
    this.input.value = bad.join(" ");
    this.problem.textContent = bad.length === 0 ? "" : NAME_RULES;
    this.#draw();
    return bad.length === 0;
  }

  #draw() {
    const chips = this.#people.map(name => h("span", { class: "chip" },
      avatar(name, { size: "tiny" }), name,
      h("button", { type: "button", "aria-label": `Remove ${name}`,
                    onClick: () => this.#remove(name) }, icon("close"))));
    for (const chip of this.chips.querySelectorAll(".chip"))
      chip.remove();
    this.input.before(...chips);
    this.groupRow.hidden = this.#people.length > 1;
    this.titleRow.hidden = !this.#isGroup;
    this.openRow.hidden = !this.#isGroup;
    this.#drawSuggestions();
    this.#drawButton();
  }

  #drawButton() {
    this.submit.textContent = this.#isGroup ? "Create group"
      : "Start conversation";
    this.submit.disabled = this.#people.length === 0
      && !this.input.value.trim();
  }

  #drawSuggestions() {
    const wanted = this.input.value.trim().toLowerCase();
    const people = this.#store.knownPeople()
      .filter(name => !this.#people.includes(name)
        && name.toLowerCase().includes(wanted))
      .slice(0, SUGGESTIONS_MAX);
    this.suggestions.replaceChildren(...people.map(name => h("button", {
      type: "button", class: "suggestion", onClick: () => {
        this.input.value = "";
        this.#take(name);
        this.input.focus();
      },
    }, avatar(name, { size: "tiny" }), name)));
  }

  #remove(name) {
    this.#people = this.#people.filter(other => other !== name);
    this.#draw();
    this.input.focus();
  }

  async #create() {
    if (!this.#take(this.input.value))
      return;
    if (this.#people.length === 0) {
      this.problem.textContent = "Add at least one other person.";
      return;
    }
    const { client } = this.#store;
    this.submit.disabled = true;
    try {
      const one = await withNames(this.#people, members => client.create({
        kind: this.#isGroup ? "group" : "direct",
        members, title: this.title.value.trim(),
        open: this.#isGroup && this.openBox.checked,
      }));
      this.element.close();
      this.#onCreated(one);
    } catch (error) {
      this.problem.textContent = this.#problemOf(error);
    } finally {
      this.#drawButton();
    }
  }

  #problemOf({ code, retry, message }) {
    if (code === "user_not_found" && this.#people.length === 1)
      return `Nobody here is called ${this.#people[0]}.`;
    // A second attempt could create a second group.
    return retry && this.#isGroup && code !== "rate_limited"
      ? `${message} If the group does not appear in your list, try again.`
      : message;
  }

  async #join() {
    const conv = convOf(this.link.value);
    if (conv === null) {
      this.joinProblem.textContent = "This is not a link to a group.";
      return;
    }
    try {
      const one = await this.#store.client.join(conv);
      this.element.close();
      this.#onCreated(one);
    } catch (error) {
      this.joinProblem.textContent = error.code === "conv_not_found"
        ? "This group does not exist or is not open." : error.message;
    }
  }
}
