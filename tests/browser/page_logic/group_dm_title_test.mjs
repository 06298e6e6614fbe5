// Tests the titles of group direct messages that members have left.

import assert from "node:assert/strict";
import { it } from "node:test";

import { groupDmTitle } from "../../../web/users/group_dm_title.js";

it("no group direct message has the title of another, or of a direct message", () => {
  const all = ["me ben", "me ben cy", "cy me ben", "me", "me ben dan"].map((users, i) => ({
    conv: `g:${i}`,
    groupDm: true,
    participants: users.split(" "),
  }));
  const client = { me: "me", conversations: new Map(all.map(one => [one.conv, one])) };
  assert.deepEqual(
    all.map(one => groupDmTitle(one, client, user => user)),
    ["ben (group)", "ben and cy", "cy and ben (2)", "Only you", "ben and dan"],
  );
});
