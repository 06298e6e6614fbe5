// Hash-based routing. Keeps the URL in sync with the open conversation (`#/c/CONV`), message (`#/c/CONV/SEQ`) or thread
// (`#/c/CONV/thread/SEQ`).

import { changeHistory, goBack } from "./ui/history.js";
import { convOf, hashOf, seqOf, threadHashOf } from "./ui/names.js";

/** Pushes a thread's history entry on top of its conversation's, so Back closes the thread even after a deep link. */
function writeAddress({ openConv, reading: { thread, isFromThreadsView } }) {
  if (openConv === null || convOf(location.hash) !== openConv) return;
  // Back returns to the Threads view instead, if the thread was opened there.
  if (isFromThreadsView && location.hash === threadHashOf(openConv, thread)) return;
  const isAtThread = history.state?.isThread;
  if (isAtThread && !thread) return goBack();
  if (!isAtThread) history.replaceState(history.state, "", hashOf(openConv));
  if (thread && isAtThread) history.replaceState(history.state, "", threadHashOf(openConv, thread));
  else if (thread) history.pushState({ isThread: true }, "", threadHashOf(openConv, thread));
}

/** Opens the view that the URL refers to, and follows URL changes until `signal` aborts. */
export function followAddress(store, signal) {
  const write = () => changeHistory(() => writeAddress(store));
  const open = () => store.openHash(location.hash);
  addEventListener("hashchange", open, { signal });
  store.on("navigate", hash => {
    location.hash = hash;
  });
  store.on("thread", write);
  // Remove the seq from the URL after scrolling to the linked message, so that clicking the same message link again
  // still fires `hashchange`.
  store.on("reached", () => seqOf(location.hash) && write());
  open();
}
