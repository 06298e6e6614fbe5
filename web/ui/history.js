// Gives a part that covers the conversation an entry in the browser's history, so
// that Back closes only that part.

/** The browser goes back a moment later, and would undo a change made until then. */
let goingBack = Promise.resolve();

/** Calls `change()` as soon as the history stands still. */
export function changeHistory(change) {
  goingBack = goingBack.then(change).catch(() => {}); // Safari limits the rate of changes
}

/** Return this from a `change`. */
export function goBack() {
  history.back();
  return new Promise(resolve => addEventListener("popstate", resolve, { once: true }));
}

export function closeOnBack(dialog) {
  if (parent !== window)
    // the history belongs to the page around the frame
    return;
  const close = () => dialog.close();
  changeHistory(() => {
    history.pushState({ ...history.state, hasDialog: true }, "");
    addEventListener("popstate", close);
  });
  dialog.addEventListener("close", () =>
    changeHistory(() => {
      removeEventListener("popstate", close);
      return history.state?.hasDialog && goBack();
    }),
  );
}
