// Forwards browser events to the client and the store: network changes, focus, visibility and user inactivity.

/** Re-render interval, which keeps relative times such as "Last seen 5 min ago" and "Today" current. */
const REDRAW_MS = 30_000;
/** How often to look for unsent messages of tabs that were closed. */
const TAKE_OVER_MS = 3000;
/** The user counts as idle after this long without input. */
const IDLE_MS = 180_000;
const INPUTS = ["keydown", "input", "click", "pointerdown", "pointermove", "wheel"];

/** Connects the browser's events to the client and the store, until `signal`
 * aborts. */
export function followDevice(store, client, written, signal) {
  const listen = (target, name, handler) => target.addEventListener(name, handler, { signal });
  listen(window, "online", () => client.wake());
  // Probe the connection instead of trusting `offline`: a server on localhost is still reachable.
  listen(window, "offline", () => client.wake());
  const reportActivity = () => client.setActive(store.isLooking);
  function followLook() {
    reportActivity(); // immediately, because a hidden tab may never render again
    if (!store.isLooking) {
      client.flushMarks();
      client.cache.flush();
      store.drafts.upload();
      store.lookAway();
    }
    store.changed();
  }
  let inputAt = Date.now(); // unlike `performance.now()`, this clock advances during sleep
  function followInput(time = inputAt) {
    inputAt = time;
    const wasIdle = store.isIdle;
    store.isIdle = Date.now() - inputAt >= IDLE_MS;
    if (store.isIdle !== wasIdle) followLook();
  }
  for (const name of INPUTS)
    addEventListener(name, () => followInput(Date.now()), { signal, capture: true, passive: true });
  store.on("change", () => {
    followInput();
    reportActivity();
  });
  reportActivity();
  listen(window, "focus", () => followInput(Date.now()));
  listen(window, "focus", followLook);
  listen(window, "blur", followLook);
  listen(document, "visibilitychange", () => {
    if (!document.hidden) client.wake();
    followLook();
  });
  const timers = [
    setInterval(() => store.emit("change"), REDRAW_MS),
    setInterval(() => client.takeOver(written.leftBehind()), TAKE_OVER_MS),
  ];
  signal.addEventListener("abort", () => timers.forEach(clearInterval));
}
