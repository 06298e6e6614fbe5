// One form control for each `control_kind` in apps/caucusd/settings/setting_control.hpp.

import { sizeText } from "../../files/kinds.js";
import { numberText, t } from "../../i18n/i18n.js";
import { showDialog, textButton } from "../../ui/dialog.js";
import { h } from "../../ui/dom.js";
import { durationText, membersText, nameOf } from "../../ui/format.js";
import { recordText } from "../../ui/paged_list.js";
import { groupSearch } from "../groups.js";
import { declaredText, InputError, itemList, readItem, textInput } from "./parts.js";
import { recordControl } from "./record.js";
import { joinParts, NONE, parseQuantity, quantityValue, splitItems } from "./values.js";

const optionOf = ({ value, label }) => h("option", { value }, declaredText(label));

function text({ value, aria }) {
  const input = textInput({ ...aria, value: value !== NONE && value, placeholder: t("Not set") });
  return { element: input, read: () => ({ value: input.value.trim() || NONE }) };
}

function toggle({ value, aria }) {
  const input = h("input", { ...aria, type: "checkbox", role: "switch", checked: value === "on" });
  return { element: input, read: () => ({ value: input.checked ? "on" : "off" }) };
}

function choice({ value, aria, choices }) {
  const select = h("select", aria, choices.map(optionOf));
  select.value = value;
  return { element: select, read: () => ({ value: select.value }) };
}

function checklist({ value, choices }) {
  const checked = splitItems(value);
  const rows = choices.map(({ value, label }) =>
    h(
      "label",
      { class: "check-row" },
      h("input", { type: "checkbox", value, checked: checked.includes(value) }),
      declaredText(label),
    ),
  );
  const element = h("div", { class: "setting-grid" }, rows);
  return { element, read: () => joinParts([...element.querySelectorAll(":checked")]) };
}

/** A number, and a menu of its units and of special values such as "Unlimited". */
function quantity({ value, aria, choices, units, min = 0, max }, unitText, amountText) {
  const isSpecial = choices.some(special => special.value === value);
  const { count, unit } = isSpecial ? {} : parseQuantity(value, units);
  const input = h("input", { ...aria, type: "number", min: 0, step: "any", value: count, hidden: isSpecial });
  const select = h(
    "select",
    { "aria-label": t("Unit"), onInput: () => input.toggleAttribute("hidden", !units[select.selectedIndex]) },
    units.map(one => h("option", { selected: one === unit }, unitText(one))),
    choices.map(optionOf),
  );
  if (isSpecial) select.value = value;

  function read() {
    if (input.hidden) return { value: select.value };
    const { factor } = units[select.selectedIndex];
    const amount = factor > 1 ? Math.round(input.valueAsNumber * factor) : input.valueAsNumber;
    if (!(amount >= min && amount <= max))
      throw new InputError(
        input,
        t("Enter a value from {min} to {max}.", { min: amountText(min), max: amountText(max) }),
      );
    const exact = quantityValue(amount, units);
    if (!exact) throw new InputError(input, t("Enter a whole number."));
    return { value: exact };
  }
  return { element: h("div", { class: "input-row" }, input, select), read };
}

const timeUnitText = ({ factor }) =>
  ({ 1: t("seconds"), 60: t("minutes"), 3600: t("hours"), 86400: t("days") })[factor];
const sizeUnitText = ({ suffix }) => (suffix ? `${suffix}B` : t("bytes"));

function list({ value, aria, max }) {
  function controlOf(item) {
    const input = textInput({ ...aria, value: item });
    return { element: input, read: () => ({ value: readItem(input) }) };
  }
  return itemList(splitItems(value), { max, controlOf });
}

function groups({ value, max, client }) {
  function controlOf(conv) {
    const element = h("bdi", {}, conv);
    client.request("conv.info", { conv }).then(
      group => element.replaceChildren(nameOf(group)),
      () => {}, // a deleted group is shown by its id
    );
    return { element, read: () => ({ value: conv }) };
  }
  function choose(add) {
    const chosen = splitItems(control.read().value);
    function rowOf(group) {
      const button = textButton(t("Add"), () => {
        dialog.close();
        add(group.conv);
      });
      button.disabled = chosen.includes(group.conv);
      return h("li", {}, recordText(nameOf(group), membersText(group.members)), button);
    }
    const dialog = showDialog(t("Groups"), groupSearch(client, rowOf));
  }
  const control = itemList(splitItems(value), { max, controlOf, choose });
  return control;
}

function records({ value, max, fields }) {
  return itemList(splitItems(value, "\n"), { max, separator: "\n", controlOf: line => recordControl(fields, line) });
}

const CONTROLS = {
  switch: toggle,
  choice,
  checklist,
  number: options => quantity(options, () => t("At most"), numberText),
  duration: options => quantity(options, timeUnitText, durationText),
  size: options => quantity(options, sizeUnitText, sizeText),
  list,
  groups,
  records,
};

/**
 * `options` is a SettingControl with `value`, `client`, and the `aria` attributes of the main input. Returns {element,
 * read}. `read()` returns {value, files?}, or throws an InputError.
 */
export function createControl(options) {
  return (CONTROLS[options.kind] ?? text)(options);
}
