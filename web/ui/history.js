// Browser history helpers. Overlays get their own history entry, so that the Back button closes only the overlay.
//
// All dialogs over a view share one entry, a copy of the view's own. Its state has `dialog: ID`, and that of the view's
// entry has `dialog: -ID`. Closing a dialog leaves the entry in place, because going back is asynchronous and would
// race with the navigation that often follows. Back and Forward skip the entry instead while no dialog is open.

/** Serialises history changes, because `history.back()` is asynchronous and would undo a change made meanwhile. */
let goingBack = Promise.resolve();

/** Runs `change()` once all earlier history changes have completed. */
export function changeHistory(change) {
  goingBack = goingBack.then(change).catch(() => {}); // Safari throws if history changes too often
}

const currentMark = () => globalThis.history?.state?.dialog;
const openDialogs = () => document.querySelectorAll("dialog[open]");

/** The mark of the entry that the next `popstate` event leaves. */
let lastMark = currentMark();
/** The URL at which the latest dialog was opened. It can be newer than the URL of the view's own entry. */
let dialogUrl;

/** Goes back one view. Return this promise from a `changeHistory` callback, so that later changes wait for it. */
export function goBack() {
  history.go(currentMark() > 0 ? -2 : -1);
  return new Promise(resolve => addEventListener("popstate", resolve, { once: true }));
}

function followTraversal() {
  const [from, to] = [lastMark, currentMark()];
  lastMark = to;
  if (from !== -to) return;
  const top = [...openDialogs()].at(-1);
  if (!top) return history.go(Math.sign(to));
  if (to > 0) return;
  history.replaceState(history.state, "", dialogUrl);
  top.close();
  // Pushing an entry without a click would make Chrome's Back button skip this whole page.
  if (openDialogs().length > 0) history.forward();
}

globalThis.addEventListener?.("popstate", followTraversal);

/** Makes the Back button close the topmost dialog. Call it after opening one. */
export function closeDialogsOnBack() {
  if (parent !== window) return; // an iframe must not modify the host page's history
  if (document.querySelector("main.login")) return; // a second entry would keep an invite or reset link
  changeHistory(() => {
    dialogUrl = location.href;
    if (currentMark() > 0) return;
    const mark = 1 + Math.random(); // positive, and unlike any mark from before a reload
    history.replaceState({ ...history.state, dialog: -mark }, "");
    history.pushState({ ...history.state, dialog: mark }, "");
    lastMark = mark;
  });
}
