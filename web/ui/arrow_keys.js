// Keyboard navigation for toolbars and menus: the arrow keys, Home and End move the focus between their buttons.

import { logicalKey } from "./keys.js";

const STEPS = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };

/** Adds arrow key navigation to `element`. `selector` matches the descendants that can receive the focus. */
export function arrowKeys(element, selector = "button") {
  element.addEventListener("keydown", event => {
    const all = [...element.querySelectorAll(selector)].filter(node => !node.hidden && !node.disabled);
    const at = all.indexOf(document.activeElement);
    const step = STEPS[logicalKey(event)];
    const next =
      event.key === "Home"
        ? 0
        : event.key === "End"
          ? all.length - 1
          : step === undefined || at < 0
            ? -1
            : (at + step + all.length) % all.length;
    if (next < 0) return;
    event.preventDefault();
    event.stopPropagation();
    all[next]?.focus();
  });
  return element;
}
