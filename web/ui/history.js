// Browser history helpers. Overlays get their own history entry, so that the Back button closes only the overlay.

/** Serialises history changes, because `history.back()` is asynchronous and would undo a change made meanwhile. */
let goingBack = Promise.resolve();

/** Runs `change()` once all earlier history changes have completed. */
export function changeHistory(change) {
  goingBack = goingBack.then(change).catch(() => {}); // Safari throws if history changes too often
}

/** Goes back one entry. Return this promise from a `changeHistory` callback, so that later changes wait for it. */
export function goBack() {
  history.back();
  return new Promise(resolve => addEventListener("popstate", resolve, { once: true }));
}

export function closeOnBack(dialog) {
  if (parent !== window)
    // An iframe must not modify the host page's history.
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
