// The admin tab that lists the invite links of all users.

import { invitesPanel } from "../invites/invites.js";

export function invitesTab({ store }) {
  return invitesPanel(store);
}
