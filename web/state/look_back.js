// Finds unread messages that mention the user, for a server whose rows do not
// name them. Loads the unread messages of the groups that were active last.

/** Other groups get their mark when they are opened, or at the next mention. */
const CONVERSATIONS_MAX = 20;

function mayName(one, me) {
  return one.kind === "group" && one.unread > 1 && one.log.hasOlder
    && one.read < one.log.base && !one.mentions(me);
}

/** Loads one group after the other, because nobody waits for the result. */
export async function lookBack(store) {
  const wanted = store.sorted().filter(one => mayName(one, store.me));
  for (const { conv } of wanted.slice(0, CONVERSATIONS_MAX)) {
    if (store.client.state !== "online")
      return;
    // The user may have left it in the meantime.
    if (store.client.conversations.has(conv))
      await store.loadNewest(conv);
  }
}
