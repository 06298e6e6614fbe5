// Writes and reads streamed messages as
// docs/reference/protocol/streams_and_buttons.md describes it.
import assert from "node:assert/strict";

/// Returns the `msg.append` fields { offset, text } that stream these words one at a time.
export function appendsOf(words) {
  let end = 0;
  return words.map(text => {
    const offset = end;
    end += Buffer.byteLength(text);
    return { offset, text };
  });
}

/// The `msg.appended` events that the client has got for the message.
export const appendedTo = (client, { conv, seq }) =>
  client.events.filter(event => event.ev === "msg.appended" && event.conv === conv && event.seq === seq);

/// Concatenates the text of `msg.appended` events. Fails on a gap or an overlap.
export const joined = events =>
  events.reduce((text, event) => {
    assert.equal(event.offset, Buffer.byteLength(text));
    return text + event.text;
  }, "");

export const storedMessage = async (client, { conv, seq }) =>
  (await client.ask("msg.get", { conv, seqs: [seq] })).messages[0];

export const closeOf = (client, { conv, seq }) =>
  client.event("the close", event => event.ev === "message.closed" && event.conv === conv && event.target === seq);
