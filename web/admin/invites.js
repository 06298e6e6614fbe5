// The tab with everybody's invite links.

import { invitesPanel } from "../invites/invites.js";

export function invitesTab({ store }) {
  return invitesPanel(store);
}
