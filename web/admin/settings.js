// The server settings tab, for operators.

import { isolate, t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { actionForm, field, showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { PagedList, recordText } from "../ui/paged_list.js";

const FILE_FIELD = /(?:^|,)(key|jwks|secret|secret64)=/gm;

const sentenceOf = help => `${help.replaceAll("`", "")}.`;

function notesOf({ name, source, options, problem }) {
  const optionText = option =>
    source === "undecided"
      ? t("Node {node} has “{value}”.", option)
      : t("Node {node} ignores its option “{value}”.", option);
  return [
    source === "option" && t("Locked by the node option {option}.", { option: `--${name}` }),
    source === "undecided" && t("The nodes have different values. Choose one."),
    ...options.map(optionText),
    problem && t("Not in use: {reason}.", { reason: problem }),
  ].filter(Boolean);
}

async function encodeFile({ files: [file] }) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  return { base64: btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join("")) };
}

/** Renders a file picker for each file reference (such as `key=`) in the setting's value. */
function filePickers(input) {
  const element = h("div", { class: "stacked" });
  let shown;
  function draw() {
    const names = [...input.value.matchAll(FILE_FIELD)].map(([, name]) => name);
    if (shown !== names.join())
      element.replaceChildren(
        ...names.map(name =>
          field(t("File for {field}", { field: `${name}=` }), h("input", { type: "file", required: true })),
        ),
      );
    shown = names.join();
  }
  input.addEventListener("input", draw);
  draw();
  return element;
}

/** Saves a setting and returns all settings. Returns undefined if the operator cancels a change that deletes data. */
async function putSetting(name, change, operate) {
  const path = `admin/settings/${name}`;
  try {
    return await operate("PUT", path, change);
  } catch (error) {
    if (error.code !== "conflict") throw error;
    if (await ask({ title: t("Permanently delete data?"), text: error.message, button: t("Remove") }))
      return operate("PUT", path, { ...change, confirm: true });
  }
}

function editSetting(setting, operate, list) {
  const { name, choices, takes_files: takesFiles } = setting;
  const input =
    choices.length > 0
      ? h(
          "select",
          {},
          choices.map(choice => h("option", {}, choice)),
        )
      : h(takesFiles ? "textarea" : "input", { required: true, autocapitalize: "off" });
  Object.assign(input, { value: setting.value, autofocus: true, spellcheck: false });
  async function action() {
    const files = await Promise.all([...dialog.querySelectorAll("[type=file]")].map(encodeFile));
    const answer = await putSetting(name, { value: input.value.trim(), files }, operate);
    if (answer) {
      dialog.close();
      list.update(() => answer.settings);
    }
  }
  const dialog = showDialog(
    name,
    actionForm(
      { button: t("Save"), action },
      field(
        t("Value"),
        input,
        `${isolate(sentenceOf(setting.help))} ${t("Default: {value}.", { value: setting.default })}`,
      ),
      takesFiles && filePickers(input),
    ),
  );
}

function rowOf(setting, operate, list) {
  const text = recordText(`${setting.name}: ${setting.value}`, sentenceOf(setting.help));
  text.append(...notesOf(setting).map(note => h("em", {}, note)));
  const change = textButton(t("Change"), () => editSetting(setting, operate, list));
  change.ariaLabel = t("Change {name}", { name: setting.name });
  return h("li", {}, text, setting.source !== "option" && h("span", { class: "record-actions" }, change));
}

export function settingsTab({ operate }) {
  const list = new PagedList({
    label: t("Settings"),
    rowOf: setting => rowOf(setting, operate, list),
    load: async () => ({ items: (await operate("GET", "admin/settings")).settings }),
  });
  list.reload();
  return h(
    "div",
    { class: "stacked" },
    h("p", { class: "hint" }, t("Changes apply to all nodes immediately, without a restart.")),
    list.element,
  );
}
