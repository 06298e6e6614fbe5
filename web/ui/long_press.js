// Detects a long press on a touch screen. A timer is needed, because iOS fires no `contextmenu` event.

/** Shorter than the 500 ms after which iOS starts its own gestures. */
const PRESS_MS = 450;
const MOVE_MAX_PX = 10;

/** Suppresses what the browser does when the current touch continues or ends: a click, a selection or its own menu. */
function ignoreRestOfTouch() {
  const done = new AbortController();
  const options = { capture: true, signal: done.signal };
  const ignore = event => {
    if (event.cancelable) event.preventDefault();
    event.stopPropagation();
  };
  for (const name of ["touchend", "mousedown", "click", "contextmenu", "selectstart"])
    addEventListener(name, ignore, options);
  // A screen reader can click without a `pointerdown` event, so the suppression must also end by itself.
  for (const name of ["pointerup", "pointercancel"])
    addEventListener(name, () => setTimeout(() => done.abort(), PRESS_MS), options);
  for (const name of ["pointerdown", "keydown"]) addEventListener(name, () => done.abort(), options);
}

/**
 * `actionAt(target)` is called when a touch starts in `element`, and returns the function to run after a long press, if
 * any. Moving, scrolling or a second finger cancels the press.
 */
export function onLongPress(element, actionAt) {
  element.addEventListener("pointerdown", ({ pointerType, isPrimary, target, clientX: x, clientY: y }) => {
    const action = pointerType !== "mouse" && isPrimary && actionAt(target);
    if (!action) return;
    const press = new AbortController();
    const listen = (name, handler) => addEventListener(name, handler, { capture: true, signal: press.signal });
    const timer = setTimeout(finish, PRESS_MS);
    function cancel() {
      clearTimeout(timer);
      press.abort();
    }
    function finish() {
      cancel();
      ignoreRestOfTouch();
      action();
    }
    for (const name of ["pointerup", "pointercancel", "pointerdown"]) listen(name, cancel);
    listen("pointermove", ({ clientX, clientY }) => Math.hypot(clientX - x, clientY - y) > MOVE_MAX_PX && cancel());
    listen("selectstart", event => event.preventDefault());
    // Android may detect the long press first.
    listen("contextmenu", event => {
      event.preventDefault();
      event.stopPropagation();
      finish();
    });
  });
}
