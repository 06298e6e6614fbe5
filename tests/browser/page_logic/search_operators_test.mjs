// The search operators `in:`, `has:` and the dates.

import assert from "node:assert/strict";
import { it } from "node:test";

import { MessageSearch } from "../../../web/search/message_search.js";
import { widen } from "../../../web/search/operators.js";

const NAMES = { cat: "Cat Diaz", kim: "Kim Lee", ann: "Ann Lee" };
const TITLES = { random: "#random", s1: "Sales", s2: "Sales", team: "Sales team", party: "🎉 Summer-party" };
const day = (...numbers) => +new Date(numbers[0], numbers[1] - 1, numbers[2]);

/** Searches `messages` on a fake server whose pages have two results, and reads all pages. */
async function search(text, { messages = [], conv } = {}) {
  const requests = [];
  const loaded = new Set();
  async function searchMessages(fields) {
    requests.push(fields);
    const found = messages.filter(
      one => (!fields.conv || one.conv === fields.conv) && one.body.text.includes(fields.text),
    );
    const start = Number(fields.before ?? 0);
    return { messages: found.slice(start, start + 2), next: start + 2 < found.length ? `${start + 2}` : undefined };
  }
  const store = {
    me: "ann",
    wantContacts() {},
    loadAllConversations() {},
    knownUsers: () => Object.keys(NAMES),
    sorted: () => [...Object.keys(TITLES).map(conv => ({ conv })), { conv: "dm", peer: "cat" }],
    titleOf: ({ conv, peer }) => TITLES[conv] ?? (loaded.has(peer) ? NAMES[peer] : peer),
    profiles: {
      load: users => users.forEach(user => loaded.add(user)),
      loadedNameOf: user => loaded.has(user) && NAMES[user],
      search: () => ({ profiles: [] }),
    },
    client: {
      hello: { directory: "off" },
      on() {},
      known() {},
      nodeTime: () => day(2026, 3, 1) + 1000,
      profiles: () => ({ profiles: [] }),
      searchMessages,
    },
  };
  const state = Object.assign(new MessageSearch(store, () => {}), { query: { text, conv } });
  do await state.loadMore();
  while (state.next && !state.problem);
  assert.equal(state.problem, "");
  return { requests, seqs: state.messages.map(({ seq }) => seq), ...state.resolved };
}

const message = (seq, conv, text, type) => ({ seq, ts: seq, conv, body: { text }, files: type && [{ type }] });

it("finds a conversation by the names that people type", async () => {
  for (const [typed, ...convs] of [
    ["zeppelin in:Cat Diaz", "dm"],
    ["in:cat diaz zeppelin", "dm"],
    ["in:@cat zeppelin", "dm"],
    ["in:diaz zeppelin", "dm"],
    ["in:#random zeppelin", "random"],
    ["IN: random zeppelin", "random"],
    ["in：Sales zeppelin", "s1", "s2"],
    ["in:sales team zeppelin", "team"],
    ["in:#sales-team zeppelin", "team"],
    ['in:"summer party" zeppelin', "party"],
    ["in:random zeppelin in:summer", "random", "party"],
  ]) {
    const { requests } = await search(typed);
    assert.deepEqual(
      requests.map(({ conv, text }) => [conv, text]),
      convs.map(conv => [conv, "zeppelin"]),
      typed,
    );
  }
});

it("lists each result from several conversations once, newest first", async () => {
  const convs = ["s1", "s1", "s1", "s1", "s1", "s2", "random", "s2", "s1", "s2", "s2", "party", "dm"];
  const messages = convs.map((conv, i) => message(100 - i, conv, "x"));
  const seqsIn = (...wanted) => messages.filter(({ conv }) => wanted.includes(conv)).map(({ seq }) => seq);
  assert.deepEqual((await search("x in:sales", { messages })).seqs, seqsIn("s1", "s2"));
  assert.deepEqual(
    (await search("x in:sales in:cat in:random", { messages })).seqs,
    seqsIn("s1", "s2", "dm", "random"),
  );
});

it("reads dates in the forms that people type", async () => {
  for (const [typed, since, until] of [
    ["after:2026-01-01", day(2026, 1, 2)],
    ["since:2026/1/1 until:31.1.2026", day(2026, 1, 1), day(2026, 2, 1)],
    ["Before: 2026-01", undefined, day(2026, 1, 1)],
    ["on:1/31/2026", day(2026, 1, 31), day(2026, 2, 1)],
    ["on:２０２６年1月5日", day(2026, 1, 5), day(2026, 1, 6)],
    ["on:yesterday", day(2026, 2, 28), day(2026, 3, 1)],
    ["during:2025 after:2025-06", day(2025, 7, 1), day(2026, 1, 1)],
  ]) {
    const [fields] = (await search(`invoice ${typed}`)).requests;
    assert.deepEqual([fields.text, fields.since, fields.until], ["invoice", since, until], typed);
  }
});

it("filters by links and by file type", async () => {
  const messages = [
    message(5, "s1", "[plan](https://a.org) or www.a.org"),
    message(4, "s1", "the http server", "application/pdf"),
    message(3, "s1", "www.b.org"),
    message(2, "s1", "", "image/png"),
  ];
  assert.deepEqual((await search("has:link", { messages })).seqs, [5, 3]);
  assert.deepEqual((await search("has:photos", { messages })).seqs, [2]);
  assert.equal((await search("has:attachment")).requests[0].has_files, true);
});

it("says what it did not understand, instead of searching", async () => {
  for (const typed of ["on:2026-02-30", "after:friday", "before:", "has:pin", "is:saved", "-in:sales", "to:me"]) {
    const { hint, requests } = await search(`invoice ${typed}`);
    assert.ok(hint?.includes(typed), typed);
    assert.deepEqual(requests, []);
  }
  assert.match((await search("x in:sales", { conv: "dm" })).hint, /not understand/);
  assert.match((await search("x in:sal")).hint, /Several/);
  assert.equal((await search('"is:saved" login:x')).requests[0].text, '"is:saved" login:x');
});

it("keeps the operators in the searches that it suggests", async () => {
  assert.equal((await search("has:file from:lee x in:sales")).choices[0].text, "from:@ann has:file x in:sales");
  assert.equal(widen("policies in:Big Marketing on:yesterday", "policies"), "polic in:Big Marketing on:yesterday");
});
