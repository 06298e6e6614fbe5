// Tests that meeting links are random, and that no other link passes for one.

import assert from "node:assert/strict";
import { it } from "node:test";

import { meetingUrlOf, newMeetingUrl } from "../../../clients/javascript/caucus.js";

const ROOM = "0123456789abcdef".repeat(2);
const clientOf = call_url => ({ on() {}, hello: { call_url } });
const find = (template, text) => meetingUrlOf(clientOf(template), { body: { text } });

it("a new room has 128 random bits, and is recognised in any part of the URL", () => {
  for (const template of ["https://meet.test/{room}", "https://{room}.meet.test", "https://meet.test/?r={room}&x=$&"]) {
    const url = newMeetingUrl(clientOf(template));
    assert.equal(url.replace(/[\da-f]{32}/, "{room}"), template);
    assert.notEqual(newMeetingUrl(clientOf(template)), url);
    assert.equal(find(template, `Join: ${url}\nat noon`), url);
  }
});

it("no other link is a meeting", () => {
  for (const text of [
    `https://meet.test.other.test/${ROOM}`,
    `https://meetxtest/${ROOM}`,
    `http://meet.test/${ROOM}`,
    `https://other.test/?https://meet.test/${ROOM}`,
    `https://meet.test/${ROOM}/../logout`,
    `https://meet.test/${ROOM}#config`,
    `[https://meet.test/${ROOM}](https://other.test)`,
    "https://meet.test/lobby",
    { text: 1 },
  ])
    assert.equal(find("https://meet.test/{room}", text), undefined, text);
  assert.equal(find("https://{room}.meet.test", `https://${"other.test/".padEnd(32, "0")}.meet.test`), undefined);
});

it("there are no meetings without `call-url`", () => {
  assert.equal(newMeetingUrl(clientOf()), undefined);
  assert.equal(find(undefined, `https://meet.test/${ROOM}`), undefined);
});
