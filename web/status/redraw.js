// Redraws the views when something ends for which the server sends no event.

/** A long timer would run late after the device has slept. Each redraw sets the next timer. */
const WAIT_MAX_MS = 60_000;

/** Store -> its next redraw. @type {WeakMap<object, {at: number, timer: ReturnType<typeof setTimeout>}>} */
const planned = new WeakMap();

/**
 * Returns whether the server time `at` is in the future, and if so, plans a redraw. Call it on each render.
 * @param {any} store
 * @param {number} at
 */
export function redrawAt(store, at) {
  const waitMs = at - store.client.nodeTime();
  const next = planned.get(store);
  if (waitMs > 0 && at < (next?.at ?? Infinity)) {
    clearTimeout(next?.timer);
    const redraw = () => {
      planned.delete(store);
      store.changed();
    };
    planned.set(store, { at, timer: setTimeout(redraw, Math.min(waitMs, WAIT_MAX_MS)) });
  }
  return waitMs > 0;
}
