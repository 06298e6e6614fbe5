// Tests how the web client builds the rows of a message list, and formats display strings.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import {
  beginningOf,
  hueOf,
  initialsOf,
  linkParts,
  listNames,
  presenceText,
  textOf,
  typingText,
} from "../../../web/ui/format.js";
import { convOf, linkOf, namesIn, userIn, withNames } from "../../../web/ui/names.js";
import { noticeText } from "../../../web/ui/notices.js";
import { rowsOf, tickOf } from "../../../web/ui/rows.js";

const MIN = 60_000;
const NOON = new Date(2025, 5, 10, 12).getTime();

function rows(lines, { pending = [], readUpTo = null, base = 0 } = {}) {
  return rowsOf({ lines, pending, me: "anna", readUpTo, base });
}

const said = (seq, from, ts) => ({ seq, from, ts, body: { text: "x" } });

describe("rows of a conversation", () => {
  it("have a date before the first message of each day", () => {
    const types = rows([said(1, "ben", NOON), said(2, "ben", NOON + MIN), said(3, "ben", NOON + 24 * 60 * MIN)]).map(
      ({ type }) => type,
    );
    assert.deepEqual(types, ["day", "message", "message", "day", "message"]);
  });

  it("collapse three or more adjacent deleted messages, except those with replies", () => {
    const kinds = { m: {}, d: { deleted: 1 }, r: { deleted: 1, replies: 1 } };
    const shapeOf = text =>
      rows([...text].map((kind, i) => ({ ...said(i + 1, "ben", NOON), ...kinds[kind] })))
        .slice(1)
        .map(({ run, first, last }) => run?.length ?? `${first ? "(" : ""}m${last ? ")" : ""}`)
        .join(" ");
    assert.equal(shapeOf("mdddm"), "(m) 3 (m)");
    assert.equal(shapeOf("ddmdd"), "(m m m m m)");
    assert.equal(shapeOf("dddrdddd"), "3 (m) 4");
    assert.equal(shapeOf("d".repeat(999)), "999");
    assert.equal(shapeOf("d".repeat(1000)).split(" ").length, 50, "a full excerpt stays taller than the viewport");
  });

  it("group what one user writes within five minutes", () => {
    const groups = rows([
      said(1, "ben", NOON),
      said(2, "ben", NOON + MIN),
      said(3, "ben", NOON + 20 * MIN),
      said(4, "anna", NOON + 21 * MIN),
    ])
      .slice(1)
      .map(({ first, last }) => [first, last]);
    assert.deepEqual(groups, [
      [true, false],
      [false, true],
      [true, true],
      [true, true],
    ]);
  });

  it("have one divider above the first unread message of others", () => {
    const messages = [said(1, "ben", NOON), said(2, "anna", NOON), said(3, "ben", NOON), said(4, "ben", NOON)];
    const found = rows(messages, { readUpTo: 1 });
    assert.deepEqual(
      found.map(({ type }) => type),
      ["day", "message", "message", "divider", "message", "message"],
    );
    assert.equal(found[3].seq, 3);
  });

  it("have no divider while its place is not loaded", () => {
    const found = rows([said(60, "ben", NOON)], { readUpTo: 5, base: 59 });
    assert.ok(found.every(({ type }) => type !== "divider"));
  });

  it("end with the messages that are not sent yet", () => {
    const entry = { cid: "k", at: NOON + MIN, body: { text: "y" } };
    const last = rows([said(1, "anna", NOON)], { pending: [entry] }).at(-1);
    assert.equal(last.entry, entry);
    assert.deepEqual([last.own, last.first, last.last], [true, false, true]);
  });
});

describe("a change to a group", () => {
  const notice = (fields, earlier) => noticeText({ from: "ben", ...fields }, "anna", earlier);
  const added = { ev: "conv.member_added" };
  const removed = { ev: "conv.member_removed" };
  const updated = { ev: "conv.updated" };

  it("is described in words", () => {
    for (const [expected, entry, earlier] of [
      ["ben joined", { ...added, members: ["ben"] }],
      ["ben added clara and you", { ...added, members: ["clara", "anna"] }],
      ["You added a, b and 3 others", { ...added, from: "anna", members: ["a", "b", "c", "d", "e"] }],
      ["ben left", { ...removed, members: ["ben"] }],
      ["ben removed dora", { ...removed, members: ["dora"] }],
      ["ben made you an owner", { ...updated, members: ["anna"], role: "owner" }],
      ["You made yourself an admin", { ...updated, from: "anna", members: ["anna"], role: "admin" }],
      ["You made ben and dora members", { ...updated, from: "anna", members: ["ben", "dora"], role: "member" }],
      ["ben changed the group: “Lunch”, private", { ...updated, title: "Lunch", open: false }],
      ["ben named the group “Dinner”", { ...updated, title: "Dinner", open: false }, { title: "Lunch", open: false }],
      ["ben made the group public", { ...updated, title: "Lunch", open: true }, { title: "Lunch", open: false }],
      ["ben changed the settings: slow mode is on (30 seconds)", { ...updated, title: "A", slow_mode_s: 30 }],
      [
        "ben changed the settings: only admins can post, and slow mode is off",
        { ...updated, title: "A", read_only: "members" },
        { title: "A", slow_mode_s: 30 },
      ],
      ["ben changed the settings", { ...updated, title: "", open: false }, { title: "Lunch", open: false }],
      ["ben made the group public", { ...updated, title: "", open: true }, { title: "Lunch", open: false }],
      [
        "ben named the group “Tea” and made it private",
        { ...updated, title: "Tea", open: false },
        { title: "Lunch", open: true },
      ],
    ])
      assert.equal(notice(entry, earlier), expected);
  });

  it("is shown between the messages, and separates their groups", () => {
    const found = rows(
      [
        said(1, "ben", NOON),
        { seq: 2, ts: NOON, from: "ben", ...updated, title: "A", open: false },
        { seq: 3, ts: NOON, from: "ben", ...updated, title: "B", open: false },
        said(4, "ben", NOON),
      ],
      { readUpTo: 1 },
    );
    assert.deepEqual(
      found.map(({ type, text }) => text ?? type),
      ["day", "message", "ben changed the group: “A”, private", "ben named the group “B”", "divider", "message"],
    );
    assert.deepEqual([found[1].last, found[5].first], [true, true]);
  });

  it("is hidden if only permissions, the moderation webhook or custom data changed", () => {
    const changes = [
      { check: "a" },
      { check: "b" },
      { right_overrides: { pin: true } },
      { data: {} },
      { check: "c", title: "B" },
    ];
    const found = rows(
      changes.map((change, i) => ({
        seq: i + 1,
        ts: NOON,
        from: "ben",
        ...updated,
        title: "A",
        open: false,
        ...change,
      })),
    );
    assert.deepEqual(
      found.map(({ type, text }) => text ?? type),
      ["day", "ben changed the settings", "ben named the group “B”"],
    );
  });
});

describe("receipt ticks", () => {
  const members = (...marks) =>
    new Map([
      ["anna", { delivered: 9, read: 9 }],
      ...marks.map(([delivered, read], i) => [`u${i}`, { delivered, read }]),
    ]);

  it("need the receipts of all other members", () => {
    assert.equal(tickOf(5, members([5, 5], [5, 5]), "anna"), "read");
    assert.equal(tickOf(5, members([5, 5], [5, 2]), "anna"), "delivered");
    assert.equal(tickOf(5, members([5, 5], [2, 2]), "anna"), "sent");
  });

  it("claim no delivery if the members are unknown", () => {
    assert.equal(tickOf(5, undefined, "anna"), "sent");
    assert.equal(tickOf(5, members(), "anna"), "sent");
  });
});

describe("text helpers", () => {
  it("link web addresses and nothing else", () => {
    const text = "see https://a.example/x?y=1, or javascript:alert(1).";
    assert.deepEqual(linkParts(text), [
      { text: "see " },
      { text: "https://a.example/x?y=1", href: "https://a.example/x?y=1" },
      { text: ", or javascript:alert(1)." },
    ]);
  });

  it("link a URL as users type it, without the text around it", () => {
    const wiki = "https://en.wikipedia.org/wiki/Mercury_(planet)";
    for (const [text, ...links] of [
      [wiki, wiki],
      [`(${wiki})`, wiki],
      [`See ${wiki}, (or ${wiki}).`, wiki, wiki],
      ["(see https://a.org/x.)", "https://a.org/x"],
      ["https://a.org/x?a[]=1&b={2}!", "https://a.org/x?a[]=1&b={2}"],
      ["[here](https://a.org/x)", "https://a.org/x"],
      ["<https://a.org/x>", "https://a.org/x"],
      ["“https://a.org/x”", "https://a.org/x"],
      ["'https://a.org/it's'", "https://a.org/it's"],
      ["HTTPS://A.org/x", "HTTPS://A.org/x"],
      ["http://[::1]:8080/x", "http://[::1]:8080/x"],
      ["请看https://a.org/x。谢谢", "https://a.org/x"],
      ["（https://a.org/x）、「https://b.org/y」", "https://a.org/x", "https://b.org/y"],
      ["https://a.org/x，https://b.org/y！", "https://a.org/x", "https://b.org/y"],
      ["https://ja.wikipedia.org/wiki/ジョン・レノン？", "https://ja.wikipedia.org/wiki/ジョン・レノン"],
      ["https://a.org/x\u202egnp.exe", "https://a.org/x"],
      ["http://"],
      ["http://."],
      ["http://["],
      ["ftp://a.org/"],
    ]) {
      const parts = linkParts(text);
      assert.deepEqual(
        parts.filter(({ href }) => href).map(({ href }) => href),
        links,
        text,
      );
      assert.equal(parts.map(({ text: part }) => part).join(""), text);
    }
  });

  it("are cut between characters", () => {
    assert.equal(beginningOf("abc", 3), "abc");
    assert.equal(beginningOf("abcd", 3), "abc…");
    assert.equal(beginningOf("ab😀d", 3), "ab…");
    assert.equal(beginningOf("a😀cd", 3), "a😀…");
  });

  it("say when a user was last online", () => {
    const seen = minutes => presenceText({ status: "offline", last_seen: NOON - minutes * MIN }, NOON);
    assert.equal(seen(0), "Last seen just now");
    assert.equal(seen(7), "Last seen 7 min ago");
    assert.match(seen(90), /^Last seen today at /);
    assert.match(seen(24 * 60), /^Last seen yesterday at /);
    assert.equal(presenceText({ status: "offline", last_seen: 0 }, NOON), "Offline");
    assert.equal(presenceText({ status: "online", last_seen: 0 }, NOON), "Online");
  });

  it("say that a message was deleted, or has no text", () => {
    assert.equal(textOf({ body: { text: "hi" } }), "hi");
    assert.equal(textOf({ deleted: 1 }), "Message deleted");
    assert.equal(textOf({ body: { poll: [] } }), "Unsupported message");
    assert.equal(textOf({ body: {}, edited: 1 }), "", "its only file was deleted");
  });

  it("list a few names, and count the others", () => {
    assert.equal(listNames(["a"]), "a");
    assert.equal(listNames(["a", "b", "c"]), "a, b and c");
    assert.equal(listNames(["a", "b", "c", "d"]), "a, b and 2 others");
  });

  it("lower-case a name only if the node does not know it as typed", async () => {
    const exists = name => ["Bob", "bob", "ann"].includes(name);
    const profiles = async names => ({ profiles: names.filter(exists).map(user => ({ user })) });
    const store = { may: () => true, client: { profiles } };
    const find = async names => {
      const unknown = names.find(name => !exists(name));
      if (unknown) throw Object.assign(new Error(`no such user: ${unknown}`), { code: "user_not_found" });
      return names;
    };
    assert.deepEqual(await withNames(store, ["Bob", "Ann"], find), ["Bob", "ann"]);
    await assert.rejects(withNames(store, ["Bob", "Eve"], find), /user: eve/);
    await assert.rejects(withNames(store, ["BOB"], find), /user: BOB/);
    store.may = () => false;
    assert.deepEqual(await withNames(store, ["Ann"], find), ["ann"]);
    await assert.rejects(withNames(store, ["Bob", "Ann"], find), /user: Ann/);
  });

  it("recognise names and links of groups", () => {
    assert.deepEqual(namesIn(" Ben, clara;d.e  Ünal _x"), { good: ["Ben", "clara", "d.e", "_x"], bad: ["Ünal"] });
    assert.deepEqual(namesIn("ann+1@example.org kJ8sF, .. a/b"), {
      good: ["ann+1@example.org", "kJ8sF"],
      bad: ["..", "a/b"],
    });
    const conv = "g:7/a b";
    assert.equal(convOf(linkOf(conv, "https://x.example")), conv);
    assert.equal(convOf(" abc123 "), "abc123");
    for (const noLink of ["", "two words", "https://x.example/", "#/c/%"]) assert.equal(convOf(noLink), null);
  });

  it("extract the user from a token", () => {
    const claims = Buffer.from('{"sub":"ann~~?"}').toString("base64url");
    assert.equal(userIn(`e30.${claims}.x`), "ann~~?");
    for (const text of ["", "x", "a.b.c", "e30.e30.x", `ck_${claims}`]) assert.equal(userIn(text), "");
  });

  it("name a few users who are typing, but not many", () => {
    assert.equal(typingText([], "group"), "");
    assert.equal(typingText(["ben"], "direct"), "typing");
    assert.equal(typingText(["ben", "eva"], "group"), "ben and eva are typing");
    assert.equal(typingText(["a", "b", "c"], "group"), "Several people are typing");
  });

  it("give each name the same colour and initials every time", () => {
    for (const name of ["anna", "ben", "clara", "frank.o", "Ünal", ""]) {
      assert.equal(hueOf(name), hueOf(name));
      assert.ok(hueOf(name) >= 0 && hueOf(name) < 10);
    }
    assert.equal(initialsOf("frank.o"), "FO");
    assert.equal(initialsOf("anna"), "A");
    assert.equal(initialsOf(""), "?");
  });
});
