// Finds where an earlier call with the same `cid` has left its answer.
//
// A closed message cannot grow again, so a failed one is replaced by a new
// message. Its `cid` comes from the seq of the failed one. So each instance of a
// back end, in either package, finds the same replacement.

/** No message has this seq. */
const UNUSED_SEQ = Number.MAX_SAFE_INTEGER;

/** Returns {seq, text} of the open message to write to, or {seq, end} if the
 * answer is done or stopped. `message` has the commands of stream_writer.js. */
export async function resumeMessage(message, cid, resume) {
  for (let failedSeq = null; ; ) {
    const { seq } = await message.send({ cid });
    // Not before the send: a deleted message without a replacement stays deleted.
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
    // The answer to a repeated send does not say what has happened since.
    const { length } = await message.append(seq, { offset: 0, text: "" });
    if (length === 0) return { text: "" };
    if (resume === "continue") return { text: await message.readText(seq) };
  } catch (error) {
    if (error.code !== "closed") throw error;
  }
  // The first close wins, so this never undoes a reader's "Stop".
  return { end: await message.close(seq, "failed") };
}

/** Without the right `delete`, the reader should still get the new answer. */
async function deleteIfAllowed(message, seq) {
  try {
    await message.delete(seq);
  } catch (error) {
    if (error.code !== "forbidden") throw error;
  }
}

/** No command looks up a `cid`. But the node checks it before `reply_to`, so
 * the answer to a send that cannot be stored tells us. */
async function isCidUsed(message, cid) {
  try {
    await message.send({ cid, reply_to: UNUSED_SEQ });
    return true; // for a deleted message, any content is a retry
  } catch (error) {
    if (error.code !== "conflict" && error.code !== "message_not_found") throw error;
    return error.code === "conflict";
  }
}
