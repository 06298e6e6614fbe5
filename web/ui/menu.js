// Menus and other small boxes that open beside a button. Escape, or a click
// elsewhere, closes them.

import { direction } from "../i18n/i18n.js";
import { arrowKeys } from "./arrow_keys.js";
import { h, icon } from "./dom.js";

const GAP = 6;

function place(element, { top, left, right, bottom }) {
  const { offsetWidth: width, offsetHeight: height } = element;
  const fitsBelow = bottom + height + 2 * GAP < innerHeight;
  const end = Math.min(direction() === "rtl" ? left + width : right, innerWidth - GAP);
  element.style.right = "auto"; // in a mirrored layout, it would win over `left`
  element.style.left = `${Math.max(GAP, end - width)}px`;
  element.style.top = `${fitsBelow ? bottom + GAP : Math.max(GAP, top - height - GAP)}px`;
}

/** Shows `element` below `anchor`, or above it if there is no room. */
export function openPopover(anchor, element) {
  let edges = anchor.getBoundingClientRect();
  // The content may grow, and a phone's keyboard may close.
  const observer = new ResizeObserver(() => {
    if (anchor.offsetParent)
      // a redraw may have replaced or hidden it
      edges = anchor.getBoundingClientRect();
    place(element, edges);
  });
  element.popover = "auto";
  element.addEventListener("toggle", ({ newState }) => {
    if (newState !== "closed") return;
    observer.disconnect();
    element.remove();
  });
  // Everything outside of a modal dialog ignores clicks.
  (anchor.closest("dialog, main") ?? document.body).append(element);
  element.showPopover();
  place(element, edges);
  observer.observe(element);
  observer.observe(document.body);
}

function menuItem({ icon: name, label, checked, run }) {
  const isChoice = checked !== undefined;
  return h(
    "button",
    {
      type: "button",
      class: "menu-item",
      role: isChoice ? "menuitemradio" : "menuitem",
      "aria-checked": isChoice && String(checked),
      onClick: ({ currentTarget }) => {
        currentTarget.parentElement.hidePopover();
        run();
      },
    },
    name && icon(name),
    label,
    isChoice && icon("check"),
  );
}

/** Opens a menu at the button `anchor`. An item is {label, run, icon?,
 * checked?}, "-" for a line, or false to leave it out. */
export function openMenu(anchor, label, items) {
  const menu = arrowKeys(
    h(
      "div",
      {
        class: "menu",
        role: "menu",
        "aria-label": label,
        onBeforetoggle: ({ newState }) => {
          anchor.ariaExpanded = String(newState === "open");
        },
        onKeydown: ({ key }) => key === "Tab" && menu.hidePopover(),
      },
      items.map(item => (item === "-" ? h("hr") : item && menuItem(item))),
    ),
  );
  openPopover(anchor, menu);
  menu.querySelector("button").focus();
}
