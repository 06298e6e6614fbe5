// The dialog for creating a poll.

import { randomId } from "../client/timers.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

/** The next two constants mirror the server's limits (model/limits/buttons.hpp). */
const OPTIONS_MAX = 10;
const LABEL_LENGTH_MAX = 80;
const QUESTION_LENGTH_MAX = 1000;

/**
 * Builds the inputs for a poll's options, as {element, labels()}. There is always an empty field for one more option.
 */
function optionFields() {
  const inputs = [];
  const element = h("div", { class: "poll-options" });
  function addField() {
    const input = h("input", {
      maxlength: LABEL_LENGTH_MAX,
      autocomplete: "off",
      dir: "auto",
      onInput: () => input === inputs.at(-1) && inputs.length < OPTIONS_MAX && addField(),
    });
    inputs.push(input);
    element.append(field(t("Option {number}", { number: inputs.length }), input));
  }
  addField();
  addField();
  return { element, labels: () => inputs.map(({ value }) => value.trim()).filter(Boolean) };
}

export function showPollDialog(store) {
  const { conv } = store.current;
  const question = h("input", { maxlength: QUESTION_LENGTH_MAX, autocomplete: "off", dir: "auto", autofocus: true });
  const options = optionFields();
  const cids = new Map(); // content -> idempotency key, so that a retry cannot create a second poll
  async function send() {
    const text = question.value.trim();
    const labels = [...new Set(options.labels())];
    if (!text || labels.length < 2) throw new Error(t("A poll needs a question and two different options."));
    const content = JSON.stringify([text, labels]);
    cids.set(content, cids.get(content) ?? randomId());
    // Bypass the outbox, so that the dialog stays open with its input if the server rejects the poll.
    await store.client.persist("msg.send", {
      conv,
      cid: cids.get(content),
      body: { text },
      actions: labels.map((label, i) => ({ id: String(i + 1), label })),
    });
    dialog.close();
  }
  const dialog = showDialog(
    t("New poll"),
    actionForm(
      { button: t("Send poll"), action: send },
      field(t("Question"), question),
      options.element,
      h("p", { class: "hint" }, t("Everyone has one vote. Votes are not anonymous.")),
    ),
  );
}
