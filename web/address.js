// Keeps the address and the page in step. It names a conversation (`#/c/CONV`), a
// message (`#/c/CONV/SEQ`) or a thread (`#/c/CONV/thread/SEQ`).

import { changeHistory, goBack } from "./ui/history.js";
import { convOf, hashOf, seqOf, threadHashOf, threadOf } from "./ui/names.js";

/** In the history, a thread always follows its conversation, also after a link. */
function writeAddress({ openConv, reading: { thread } }) {
  if (openConv === null || convOf(location.hash) !== openConv) return;
  const isAtThread = history.state?.isThread;
  if (isAtThread && !thread) return goBack();
  if (!isAtThread) history.replaceState(history.state, "", hashOf(openConv));
  if (thread)
    history[isAtThread ? "replaceState" : "pushState"]({ isThread: true }, "", threadHashOf(openConv, thread));
}

/** Opens what the address names, until `signal` aborts. */
export function followAddress(store, signal) {
  const write = () => changeHistory(() => writeAddress(store));
  const open = () => {
    const { hash } = location;
    store.open(convOf(hash), seqOf(hash));
    if (threadOf(hash) !== store.reading.thread && !seqOf(hash)) store.reading.openThread(threadOf(hash));
  };
  addEventListener("hashchange", open, { signal });
  store.on("navigate", hash => {
    location.hash = hash;
  });
  store.on("thread", write);
  // Otherwise a second click on the same link would change nothing.
  store.on("reached", () => seqOf(location.hash) && write());
  open();
}
