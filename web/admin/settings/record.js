// The control for one `name=value,name=value` record, such as an identity provider.

import { t } from "../../i18n/i18n.js";
import { field } from "../../ui/dialog.js";
import { h, iconButton } from "../../ui/dom.js";
import { declaredText, InputError, readItem, reportEdit, textInput } from "./parts.js";
import { joinParts, parseRecord } from "./values.js";

function textField(label, declared, value) {
  const input = textInput({ value, placeholder: declared.default });
  return { element: field(label, input), input, read: () => ({ value: readItem(input) }) };
}

function switchField(label, _declared, value) {
  const input = h("input", { type: "checkbox", checked: value === "true" });
  return {
    element: h("label", { class: "check-row" }, input, label),
    input,
    read: () => ({ value: input.checked ? "true" : "" }),
  };
}

function choiceField(label, { choices }, value = "") {
  const options = choices.map(choice =>
    h("option", { value: choice.value, selected: choice.value === value }, declaredText(choice.label)),
  );
  const input = h("select", {}, options);
  return { element: field(label, input), input, read: () => ({ value: input.value }) };
}

/** A key or secret. The server never returns its content, so an untouched field keeps the stored content. */
function credentialField(label, { kind }, value) {
  let isStored = value !== undefined;
  const picker = h("input", { type: "file", hidden: true, onInput: () => replace(input) });
  const input =
    kind === "secret"
      ? textInput({ type: "password", autocomplete: "new-password" })
      : textInput({ readonly: true, onClick: () => picker.click() });
  const clear = iconButton("close", t("Remove {name}", { name: label }), () => replace(picker));

  function draw() {
    input.placeholder = picker.files[0]?.name ?? (isStored ? t("Stored") : kind === "file" ? t("Choose a file") : "");
    clear.hidden = !isStored && !picker.files[0];
  }

  function replace(obsolete) {
    obsolete.value = "";
    isStored = false;
    draw();
    input.focus();
    reportEdit(input);
  }

  function read() {
    const file = input.value ? new Blob([input.value]) : picker.files[0];
    return file ? { value: "FILE", files: [file] } : { value: isStored ? "STORED" : "" };
  }

  draw();
  const choose = iconButton("attach", t("Choose a file"), () => picker.click());
  return {
    element: field(label, input, "", h("div", { class: "input-row" }, input, choose, clear, picker)),
    input,
    read,
  };
}

const FIELDS = { switch: switchField, choice: choiceField, secret: credentialField, file: credentialField };

function fieldControl(declared, record) {
  const { name, kind, use } = declared;
  const label = declaredText(declared.label);
  const shownLabel = use === "optional" && kind !== "choice" ? t("{label} (optional)", { label }) : label;
  const { element, input, read } = (FIELDS[kind] ?? textField)(shownLabel, declared, record[name]);
  input.required = use === "required" || use === "alternative";
  return {
    element,
    isSwitch: kind === "switch",
    read() {
      const { value, files } = read();
      if (!value && input.required) throw new InputError(input, t("“{label}” is required.", { label }));
      return { value: value && `${name}=${value}`, files };
    },
  };
}

/** Shows one of several fields that exclude each other. */
function alternativesControl(fields, record) {
  const controls = fields.map(declared => fieldControl(declared, record));
  const chosen = () => controls[select.selectedIndex];
  const select = h(
    "select",
    { onInput: () => element.lastChild.replaceWith(chosen().element) },
    fields.map(({ name, label }) => h("option", { selected: name in record }, declaredText(label))),
  );
  const element = h("div", { class: "setting-grid" }, field(t("Key type"), select), chosen().element);
  return { element, read: () => chosen().read() };
}

export function recordControl(fields, line) {
  const record = parseRecord(line);
  const fieldsFor = (...uses) => fields.filter(({ use }) => uses.includes(use));
  const controlsFor = (...uses) => fieldsFor(...uses).map(declared => fieldControl(declared, record));
  const gridOf = controls => h("div", { class: "setting-grid" }, ...controls.map(({ element }) => element));
  const basic = controlsFor("required", "optional");
  if (fieldsFor("alternative").length > 0) basic.push(alternativesControl(fieldsFor("alternative"), record));
  const advanced = controlsFor("advanced").sort((a, b) => a.isSwitch - b.isSwitch);
  const open = fieldsFor("advanced").some(({ name }) => name in record);
  return {
    element: h(
      "div",
      { class: "setting-record" },
      gridOf(basic),
      advanced.length > 0 && h("details", { open }, h("summary", {}, t("Advanced")), gridOf(advanced)),
    ),
    read: () => joinParts([...basic, ...advanced].map(control => control.read())),
  };
}
