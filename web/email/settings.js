// The user's email address and digests, on the settings page.

import { serverInfo } from "../api.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field, problemLine } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { hasAddress, readEmail, requestEmail } from "./api.js";

function statusOf({ email, email_confirmed }, isOperator) {
  if (!email) return t("Only you and the admins can see your address.");
  if (email_confirmed && isOperator) return t("Confirmed. An operator cannot reset their password by email.");
  return email_confirmed
    ? t("Confirmed. It can reset your password.")
    : t("Not confirmed. Save it to get a confirmation link.");
}

/** Returns the section's content, or null if the server sends no email and the account has no address. */
export async function emailSettings(store, session) {
  const [server, stored] = await Promise.all([serverInfo(), readEmail(session)]);
  if (!server.email && !stored.email) return null;
  const change = fields => store.withRecentLogin(() => requestEmail("email", fields, session));
  const input = h("input", {
    type: "email",
    autocomplete: "email",
    maxlength: 254,
    dir: "ltr",
    ".value": stored.email ?? "",
  });
  const status = h("p", { class: "hint", role: "status" });
  const problem = problemLine();
  const digests = h("input", {
    type: "checkbox",
    onChange: async () => {
      await problem.attempt(async () => {
        digests.defaultChecked = Boolean((await change({ digests: digests.checked })).email_digests);
      });
      digests.checked = digests.defaultChecked;
    },
  });
  function draw(state) {
    status.textContent = statusOf(state, store.client.hello.operator);
    digests.checked = digests.defaultChecked = Boolean(state.email_digests);
    digests.disabled = !state.email || Boolean(state.email_pending);
  }
  /** The server keeps a first address even if its link cannot be sent, but never replaces an address that way. */
  async function drawAfterFailure(address) {
    const state = await readEmail(session);
    draw(state);
    if (state.email && !hasAddress(state, address))
      status.textContent = t("Your address is still {address}.", { address: state.email });
  }
  async function save() {
    const address = input.value.trim();
    try {
      draw(await change({ address }));
    } catch (error) {
      status.textContent = "";
      await drawAfterFailure(address).catch(() => {}); // the first error is shown
      throw error;
    }
    if (address) status.textContent = t("Open the link that was sent to {address} to confirm it.", { address });
  }
  draw(stored);
  return h(
    "div",
    { class: "settings-fields" },
    actionForm({ button: t("Save"), action: save, style: "quiet" }, field(t("Email address"), input), status),
    h("label", { class: "check-row" }, digests, t("Email me about direct messages and mentions that I miss")),
    problem.element,
  );
}
