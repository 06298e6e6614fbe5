// Building blocks for the controls of the settings form.

import { t, tc } from "../../i18n/i18n.js";
import { textButton } from "../../ui/dialog.js";
import { h, iconButton } from "../../ui/dom.js";
import { joinParts } from "./values.js";

/** Translates a string from a setting's declaration. The bundler extracts these strings from the server's source. */
export const declaredText = tc.bind(null, "setting");

/** A validation error that belongs to one input. */
export class InputError extends Error {
  constructor(input, message) {
    super(message);
    this.input = input;
  }
}

export function textInput(attributes) {
  return h("input", { autocomplete: "off", autocapitalize: "off", spellcheck: "false", dir: "auto", ...attributes });
}

/** Reads an input whose value becomes part of a comma-separated string. */
export function readItem(input) {
  if (input.value.includes(",")) throw new InputError(input, t("This value cannot contain a comma."));
  return input.value.trim();
}

/** Notifies the form of a change that was made with a button. */
export const reportEdit = element => element.dispatchEvent(new Event("input", { bubbles: true }));

/**
 * A control for up to `max` items. `controlOf(item)` returns an item's control. `choose(add)` supplies a new item, which
 * is empty by default.
 */
export function itemList(items, { max, separator, controlOf, choose = add => add("") }) {
  const controls = new Set();
  const list = h("ul");
  const addButton = textButton(max === 1 ? t("Set up") : t("Add"), () =>
    choose(item => finishEdit(append(item).querySelector("input, button"))),
  );
  const element = h("div", { class: "setting-items" }, list, addButton);

  function finishEdit(focused) {
    addButton.hidden = controls.size >= max;
    focused.focus();
    reportEdit(element);
  }

  function append(item) {
    const control = controlOf(item);
    const remove = () => {
      controls.delete(control);
      row.remove();
      finishEdit(addButton);
    };
    const row = h("li", {}, control.element, iconButton("trash", t("Remove"), remove));
    controls.add(control);
    return list.appendChild(row);
  }

  items.forEach(append);
  addButton.hidden = controls.size >= max;
  const readParts = () => [...controls].map(control => control.read());
  return { element, read: () => joinParts(readParts(), separator) };
}
