// Modal dialogs and form helpers. A dialog is removed from the DOM when it closes.

import { errorDetail, errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { h, iconButton } from "./dom.js";
import { closeDialogsOnBack } from "./history.js";

let lastId = 0;

/** Returns a unique DOM id, for components that can appear more than once. */
export function uniqueId() {
  return `id-${++lastId}`;
}

/** When a dialog closes, Chromium can give a textarea the focus without a caret. It then ignores all typing. */
function refocus() {
  const { activeElement } = document;
  if (!activeElement?.matches("textarea")) return;
  activeElement.blur();
  activeElement.focus({ preventScroll: true });
}

/** Opens a modal dialog and returns it. It is a child of #app, so logging out removes it. Back closes it. */
export function showDialog(title, ...children) {
  const heading = h("h2", { id: uniqueId(), tabindex: -1 }, title);
  const dialog = h(
    "dialog",
    {
      class: "dialog stacked",
      "aria-labelledby": heading.id,
      onClose: () => {
        dialog.remove();
        refocus();
      },
    },
    h(
      "header",
      {},
      heading,
      iconButton("close", t("Close"), () => dialog.close()),
    ),
    ...children,
  );
  document.getElementById("app").append(dialog);
  dialog.showModal();
  closeDialogsOnBack();
  (dialog.querySelector("[autofocus]") ?? heading).focus();
  return dialog;
}

/** Calls `draw` now, and after each change until the dialog closes. */
export function drawWhileOpen(dialog, store, draw) {
  dialog.addEventListener("close", store.on("change", draw));
  draw();
}

/** Returns a labelled form field. `control` is an optional wrapper element that contains `input`. */
export function field(label, input, hint, control = input) {
  input.id ||= uniqueId();
  if (hint) input.setAttribute("aria-describedby", `${input.id}-hint`);
  return h(
    "div",
    { class: "field" },
    h("label", { for: input.id }, label),
    control,
    hint && h("span", { class: "hint", id: `${input.id}-hint` }, hint),
  );
}

/** While a promise that `onClick` has returned is pending, the button ignores clicks. */
export function textButton(label, onClick, style = "quiet") {
  let isBusy = false;
  function run(event) {
    const result = !isBusy && onClick?.(event);
    if (!(result instanceof Promise)) return;
    isBusy = true;
    result.finally(() => (isBusy = false));
  }
  return h("button", { type: "button", class: style, onClick: run }, label);
}

/** Returns an error's message, followed by the server's collapsed English text if only that names the cause. */
function errorNodes(error) {
  const detail = errorDetail(error);
  const english = h("span", { lang: "en", dir: "ltr" }, detail);
  return [errorText(error), detail ? h("details", {}, h("summary", {}, t("Details")), english) : ""];
}

/** Returns {element, attempt}. `attempt(action)` shows the action's error in
 * `element`, because a toast would be behind the dialog. If the dialog has closed meanwhile, it uses the toast. */
export function problemLine() {
  const element = h("p", { class: "problem", role: "alert" });
  async function attempt(action) {
    const wasShown = element.isConnected;
    element.textContent = "";
    try {
      await action();
    } catch (error) {
      if (wasShown && !element.isConnected)
        document.querySelector(".toast")?.dispatchEvent(new CustomEvent("problem", { detail: errorText(error) }));
      element.replaceChildren(...errorNodes(error));
      element.scrollIntoView({ block: "nearest" });
    }
  }
  return { element, attempt };
}

/**
 * Returns a form that runs `action()` on submit and shows any error. `notice`, a text or an error, is shown until the
 * first submit.
 */
export function actionForm({ button, action, notice = "", style = "primary" }, ...children) {
  const problem = problemLine();
  problem.element.append(...(notice instanceof Error ? errorNodes(notice) : [notice ?? ""]));
  const submit = h("button", { type: "submit", class: style }, button);
  return h(
    "form",
    {
      class: "card-form",
      onSubmit: async event => {
        event.preventDefault();
        submit.disabled = true;
        await problem.attempt(action);
        submit.disabled = false;
      },
    },
    ...children,
    problem.element,
    submit,
  );
}
