// A tab bar with one panel for each tab.

import { arrowKeys } from "./arrow_keys.js";
import { uniqueId } from "./dialog.js";
import { h } from "./dom.js";

/**
 * Each tab is {label, element, isShown?, onOpen?}. The first tab must always be shown. Returns {element, draw}. Call
 * `draw()` when the result of `isShown()` may have changed.
 */
export function tabbedPanels(tabs) {
  let open = tabs[0];
  const buttons = tabs.map(tab => {
    const onClick = () => select(tab);
    return h("button", { type: "button", role: "tab", id: uniqueId(), onClick, onFocus: onClick }, tab.label);
  });
  const panels = tabs.map(({ element }, i) =>
    h("div", { role: "tabpanel", "aria-labelledby": buttons[i].id }, element),
  );
  const bar = arrowKeys(h("div", { class: "tab-bar", role: "tablist" }, buttons));

  function select(tab) {
    if (tab === open) return;
    open = tab;
    draw();
    tab.onOpen?.();
  }

  function draw() {
    const shown = tabs.filter(tab => tab.isShown?.() ?? true);
    if (!shown.includes(open)) open = tabs[0];
    bar.hidden = shown.length === 1;
    for (const [i, tab] of tabs.entries()) {
      buttons[i].hidden = !shown.includes(tab);
      buttons[i].tabIndex = tab === open ? 0 : -1;
      buttons[i].setAttribute("aria-selected", tab === open);
      panels[i].hidden = tab !== open;
    }
  }

  draw();
  return { element: h("div", {}, bar, panels), draw };
}
