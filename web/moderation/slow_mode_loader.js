// Connects a composer to slow mode, whose code loads when the user first opens a group that has it.

import { h } from "../ui/dom.js";

/**
 * Call `draw` on each render. Before sending, call `admits`: if it returns false, the notice explains why.
 * @param {any} store
 */
export function slowModeBar(store) {
  const element = h("div", { hidden: true });
  /** @type {import("./slow_mode.js").SlowModeNotice | undefined} */
  let notice;
  function draw() {
    if (notice) notice.draw();
    else if (store.current?.slowModeS)
      import("./slow_mode.js").then(
        ({ SlowModeNotice }) => {
          notice ??= new SlowModeNotice(store, element);
          store.changed();
        },
        () => {}, // retried on the next render
      );
  }
  return { element, draw, admits: () => notice?.admits() ?? true };
}
