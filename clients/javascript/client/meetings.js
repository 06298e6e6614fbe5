// Creates and recognises links to meeting rooms at the server's `call-url`. caucus.d.ts documents these functions, and
// clients/python/src/caucus_chat/meetings.py is their twin.

import { checkedClient } from "./checks.js";

/** @typedef {{hello: {call_url?: string}}} Client */

const ROOM_BYTES = 16;
/** Only hexadecimal digits are safe in every part of a URL, including the host. */
const ROOM = /^[\da-f]{32}$/;

/** @param {Client} client */
export function newMeetingUrl(client) {
  const template = checkedClient(client, "newMeetingUrl").hello.call_url;
  if (!template) return undefined;
  // The room is a secret, so the fallback of `randomId` to `Math.random` would not do.
  const bytes = [...crypto.getRandomValues(new Uint8Array(ROOM_BYTES))];
  return template.replace("{room}", bytes.map(byte => byte.toString(16).padStart(2, "0")).join(""));
}

/**
 * @param {Client} client
 * @param {{body?: {text?: unknown}}} message
 */
export function meetingUrlOf(client, { body }) {
  const [start, end] = checkedClient(client, "meetingUrlOf").hello.call_url?.split("{room}") ?? [];
  if (!start || typeof body?.text !== "string" || !body.text.includes(start)) return undefined;
  return body.text
    .split(/\s/)
    .find(
      word =>
        word.startsWith(start) && word.endsWith(end) && ROOM.test(word.slice(start.length, word.length - end.length)),
    );
}
