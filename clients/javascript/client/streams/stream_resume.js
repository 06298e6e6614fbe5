// Finds where to resume a streamed message that an earlier call with the same `cid` started.
//
// A closed stream cannot be reopened, so a failed message is replaced by a new one. The replacement's `cid` is derived
// from the failed message's seq, so every backend instance finds the same replacement, whether it uses the JavaScript
// or the Python SDK.

/** A seq that no message has. `isCidUsed` passes it as an invalid `reply_to`. */
const UNUSED_SEQ = Number.MAX_SAFE_INTEGER;

/**
 * Returns {seq, text} for the open stream to continue, or {seq, end} if the stream is already done or cancelled.
 * `message` is the result of `commandsFor` in stream_writer.js.
 */
export async function resumeMessage(message, cid, resume) {
  for (let failedSeq = null; ; ) {
    const { seq } = await message.send({ cid });
    // Delete the failed message only once its replacement exists. Otherwise a crash here would look like a deliberate
    // deletion, which is never resumed.
    if (failedSeq) await deleteIfAllowed(message, failedSeq);
    cid = `replaces-${seq}`;
    try {
      const found = await continueOrClose(message, seq, resume);
      if (found.end?.status !== "failed") return { seq, ...found };
      failedSeq = seq;
    } catch (error) {
      if (error.code !== "message_not_found" || !(await isCidUsed(message, cid))) throw error;
      failedSeq = null;
    }
  }
}

async function continueOrClose(message, seq, resume) {
  try {
    // Resending the message only returns the original ack, so append an empty string to learn the current length.
    const { length } = await message.append(seq, { offset: 0, text: "" });
    if (length === 0) return { text: "" };
    if (resume === "continue") return { text: await message.readText(seq) };
  } catch (error) {
    if (error.code !== "closed") throw error;
  }
  // The server keeps the status of the first close, so a stream that a reader has cancelled stays cancelled.
  return { end: await message.close(seq, "failed") };
}

/** Deletes a failed message. Ignores a missing `delete` permission, so that its replacement is still streamed. */
async function deleteIfAllowed(message, seq) {
  try {
    await message.delete(seq);
  } catch (error) {
    if (error.code !== "forbidden") throw error;
  }
}

/**
 * Checks whether an idempotency key (`cid`) has been used. There is no lookup command, so this sends a message with an
 * invalid `reply_to`. The server checks the `cid` first, so the error code gives the answer and nothing is stored.
 */
async function isCidUsed(message, cid) {
  try {
    await message.send({ cid, reply_to: UNUSED_SEQ });
    return true; // the `cid` of a deleted message may be accepted as a duplicate despite other content
  } catch (error) {
    if (error.code !== "conflict" && error.code !== "message_not_found") throw error;
    return error.code === "conflict";
  }
}
