// Tells the client and the store when the device wakes up, when the
// user looks away, and when time has passed.

/** How often to redraw: "Last seen 5 min ago" and "Today" become wrong with
 * time. */
const REDRAW_MS = 30_000;
/** How often to look for unsent messages of tabs that were closed. */
const TAKE_OVER_MS = 3000;
/** Without input for this time, the person has left. */
const IDLE_MS = 180_000;
const INPUTS = ["keydown", "input", "click", "pointerdown", "pointermove", "wheel"];

/** Connects the browser's events to the client and the store, until `signal`
 * aborts. */
export function followDevice(store, client, written, signal) {
  const listen = (target, name, handler) => target.addEventListener(name, handler, { signal });
  listen(window, "online", () => client.wake());
  // Do not trust this event: a node on this machine is still reachable. The
  // client checks whether the connection works.
  listen(window, "offline", () => client.wake());
  const reportActivity = () => client.setActive(store.isLooking);
  function followLook() {
    reportActivity(); // a hidden page may not draw again
    if (!store.isLooking) {
      client.flushMarks();
      client.cache.flush();
      store.drafts.upload();
      store.lookAway();
    }
    store.changed();
  }
  let inputAt = Date.now(); // unlike `performance`, it goes on while the device sleeps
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
