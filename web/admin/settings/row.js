// One setting in the form. Each setting is saved separately and explicitly, because a change affects all users at once.

import { t } from "../../i18n/i18n.js";
import { problemLine, textButton, uniqueId } from "../../ui/dialog.js";
import { h, icon } from "../../ui/dom.js";
import { createControl } from "./controls.js";
import { declaredText } from "./parts.js";

function notesOf({ name, source, options, problem, upgrade_pending }) {
  const optionText = option =>
    source === "undecided"
      ? t("Node {node} has “{value}”.", option)
      : t("Node {node} ignores its option “{value}”.", option);
  return [
    source === "option" && t("Locked by the node option {option}.", { option: `--${name}` }),
    upgrade_pending && t("Locked until the cluster upgrade is finished."),
    source === "undecided" && t("The nodes have different values. Choose one."),
    ...options.map(optionText),
    problem && t("Not in use: {reason}.", { reason: problem }),
  ].filter(Boolean);
}

export class SettingRow {
  #setting;
  #control;
  #createControl;
  #save;
  /** The control's output for the saved value. It can differ from that value, for example in the order of items. */
  #savedOutput;
  #isSaving = false;
  #fieldset = h("fieldset", { class: "setting-control" });
  #notes = h("div", { class: "setting-notes" });
  #problem = problemLine();
  #status = h("span", { class: "setting-status", role: "status" });
  #reset = textButton(t("Reset to default"), () => this.#revert(this.#setting.default), "setting-reset");
  #buttons = h(
    "div",
    { class: "setting-buttons" },
    textButton(t("Cancel"), () => this.#revert(this.#setting.value)),
    h("button", { type: "submit", class: "primary" }, t("Save")),
  );

  /** `save({value, files})` resolves with the changed setting, or with undefined if the operator cancels. */
  constructor(setting, { client, save }) {
    const { form } = setting;
    const label = h("h4", { id: uniqueId() }, declaredText(form.label));
    const description = h("p", { id: uniqueId() }, declaredText(form.description));
    const problem = Object.assign(this.#problem.element, { id: uniqueId() });
    const aria = { "aria-label": label.textContent, "aria-describedby": `${description.id} ${problem.id}` };
    this.#createControl = value => createControl({ ...form.control, value, aria, client });
    this.#save = save;
    this.element = h(
      "form",
      {
        class: "setting",
        "data-setting": setting.name,
        "data-kind": form.control.kind,
        "aria-labelledby": label.id,
        novalidate: true,
        tabindex: -1,
        onInput: () => this.#drawEdit(),
        onSubmit: event => {
          event.preventDefault();
          if (!this.#buttons.hidden && !this.#isSaving) this.#problem.attempt(() => this.#submit());
        },
      },
      h(
        "div",
        { class: "setting-text" },
        h("div", { class: "setting-title" }, label, h("code", { lang: "en" }, setting.name), this.#status),
        description,
        this.#notes,
        this.#reset,
      ),
      this.#fieldset,
      problem,
      this.#buttons,
    );
    this.#load(setting);
  }

  get isEdited() {
    return this.#output() !== this.#savedOutput;
  }

  /** Shows a change that was made elsewhere, unless that would discard an edit. */
  update(setting) {
    if (!this.isEdited && JSON.stringify(setting) !== JSON.stringify(this.#setting)) this.#load(setting);
  }

  /** Returns null for invalid input. */
  #output() {
    try {
      return this.#control.read().value;
    } catch {
      return null;
    }
  }

  #load(setting) {
    this.#setting = setting;
    this.#fieldset.disabled = setting.source === "option" || setting.upgrade_pending;
    this.#notes.replaceChildren(...notesOf(setting).map(note => h("p", {}, note)));
    this.#show(setting.value);
    this.#savedOutput = this.#output();
    this.#drawEdit();
  }

  #show(value) {
    // The focused control or button is about to disappear.
    if (this.element.contains(document.activeElement)) this.element.focus({ preventScroll: true });
    this.#control = this.#createControl(value);
    this.#fieldset.replaceChildren(this.#control.element);
  }

  #revert(value) {
    this.#show(value);
    this.#drawEdit();
  }

  #drawEdit() {
    const { source, value, default: initial } = this.#setting;
    if (this.isEdited) this.element.dataset.unsaved = this.element.querySelector("h4").textContent;
    else delete this.element.dataset.unsaved;
    this.#buttons.hidden = !this.isEdited && source !== "undecided";
    this.#reset.hidden = this.#fieldset.disabled || value === initial || this.#output() === initial;
    this.#status.replaceChildren(this.isEdited ? t("Not saved") : "");
    this.#status.classList.remove("saved");
    this.#problem.element.textContent = "";
    this.#fieldset.after(this.#problem.element); // a field's error moves it
    this.element.querySelector("[aria-invalid]")?.removeAttribute("aria-invalid");
  }

  async #submit() {
    this.#setSaving(true);
    try {
      const saved = await this.#save(this.#control.read());
      if (!saved) return;
      this.#load(saved);
      this.#status.replaceChildren(icon("check"), t("Saved"));
      this.#status.classList.add("saved");
    } catch (error) {
      error.input?.setAttribute("aria-invalid", "true");
      error.input?.closest("details")?.setAttribute("open", "");
      error.input?.closest(".field")?.append(this.#problem.element);
      error.input?.focus();
      throw error;
    } finally {
      this.#setSaving(false);
    }
  }

  #setSaving(isSaving) {
    this.#isSaving = isSaving;
    this.#buttons.setAttribute("aria-busy", isSaving);
  }
}
