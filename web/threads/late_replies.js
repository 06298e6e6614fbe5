// A reply names at most 100 followers of its thread. The other followers learn of their first unread reply from a
// `conv.preferences` event, which can arrive after the reply.

const PARTICIPANTS_MAX = 100;
/** How many of the latest replies can still turn out to be followed. */
const WAITING_MAX = 20;

/**
 * Emits the store's `messages` event again for such a reply, so that it causes a notification.
 * @param {any} store
 */
export function reportLateReplies(store) {
  /** @type {{conversation: any, message: any}[]} */
  let waiting = [];
  store.client.on("messages", (/** @type {any} */ { conversation, messages }) => {
    for (const message of messages)
      if (
        message.participants?.length >= PARTICIPANTS_MAX &&
        !conversation.attentionOf(message, store.client.nodeTime())
      )
        waiting = [...waiting, { conversation, message }].slice(-WAITING_MAX);
  });
  store.client.on("conversation", () => {
    waiting = waiting.filter(({ conversation, message }) => {
      const isListed = conversation.unreadReplies.some((/** @type {any} */ { seq }) => seq === message.seq);
      if (isListed) store.emit("messages", { conversation, messages: [message] });
      return !isListed;
    });
  });
}
