// The parts that all screens before the conversations share.

import { h, icon } from "../ui/dom.js";
import { logo } from "../ui/logo.js";

export function card(...children) {
  return h("main", { class: "login" },
           h("section", { class: "login-card" },
             h("div", { class: "brand" },
               logo(44),
               h("span", {}, "Caucus")),
             ...children),
           h("p", { class: "login-foot" },
             "A message marked as sent is safely on disk."));
}

export function heading(title, lead) {
  return [h("h1", {}, title), h("p", { class: "lead" }, lead)];
}

/** A form with one button. It shows the message of an error of `action()`. */
export function actionForm({ button, action, notice = "", style = "primary" },
                           ...fields) {
  const problem = h("p", { class: "problem", role: "alert" }, notice);
  const submit = h("button", { type: "submit", class: style }, button);
  const onSubmit = async event => {
    event.preventDefault();
    submit.disabled = true;
    problem.textContent = "";
    try {
      await action();
    } catch (error) {
      problem.textContent = error.message;
    } finally {
      submit.disabled = false;
    }
  };
  return h("form", { class: "card-form", onSubmit }, ...fields, problem, submit);
}

/** Says why a link leads no further. */
export function messageCard(title, text, action, button = "Continue") {
  return card(heading(title, text), actionForm({ button, action }));
}

/** `control`: an element around the input, if it has one. */
export function field(label, input, hint = "", control = input) {
  const note = hint && h("span", { class: "hint", id: `${input.id}-hint` },
                         hint);
  if (hint)
    input.setAttribute("aria-describedby", note.id);
  return h("div", { class: "field" },
           h("label", { for: input.id }, label), control, note);
}

/** Returns {input, element}. */
export function passwordField(label, { isNew }) {
  const input = h("input", {
    id: "password", name: "password", type: "password", required: true,
    minlength: isNew && 8, maxlength: 256,
    autocomplete: isNew ? "new-password" : "current-password",
  });
  const reveal = h("button", {
    type: "button", class: "reveal", "aria-label": "Show password",
    "aria-pressed": "false",
    onClick: () => {
      const shown = input.type === "text";
      input.type = shown ? "password" : "text";
      reveal.setAttribute("aria-pressed", String(!shown));
    },
  }, icon("eye"));
  return { input, element: field(
    label, input, isNew ? "At least 8 characters." : "",
    h("div", { class: "with-button" }, input, reveal)) };
}
