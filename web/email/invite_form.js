// Sends an invite link by email.

import { rememberedSession } from "../api.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { requestEmail } from "./api.js";

export function inviteByEmail({ code }) {
  const input = h("input", { type: "email", required: true, maxlength: 254, autocomplete: "off", dir: "ltr" });
  const status = h("p", { class: "hint", role: "status" });
  async function send() {
    const address = input.value.trim();
    status.textContent = "";
    await requestEmail(`invites/${code}/email`, { address }, rememberedSession());
    status.textContent = t("Sent to {address}.", { address });
    input.value = "";
  }
  return actionForm(
    { button: t("Send by email"), action: send, style: "quiet" },
    field(t("Email address"), input),
    status,
  );
}
