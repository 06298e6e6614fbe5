// Menus and popovers anchored to a button. Escape or a click outside closes them.

import { direction, t } from "../i18n/i18n.js";
import { arrowKeys } from "./arrow_keys.js";
import { h, icon } from "./dom.js";
import { closeDialogsOnBack } from "./history.js";

const GAP = 6;

function place(element, { top, left, right, bottom }) {
  const { offsetWidth: width, offsetHeight: height } = element;
  const fitsBelow = bottom + height + 2 * GAP < innerHeight;
  const end = Math.min(direction() === "rtl" ? left + width : right, innerWidth - GAP);
  element.style.right = "auto"; // in a right-to-left layout, `right` would override `left`
  element.style.left = `${Math.max(GAP, end - width)}px`;
  element.style.top = `${fitsBelow ? bottom + GAP : Math.max(GAP, top - height - GAP)}px`;
}

/** Shows `element` below `anchor`, or above it if there is no room. */
export function openPopover(anchor, element) {
  let edges = anchor.getBoundingClientRect();
  // Reposition when the content grows or the on-screen keyboard closes.
  const observer = new ResizeObserver(() => {
    if (anchor.offsetParent)
      // Measure only a visible anchor: a re-render may have replaced or hidden it.
      edges = anchor.getBoundingClientRect();
    place(element, edges);
  });
  element.popover = "auto";
  element.addEventListener("toggle", ({ newState }) => {
    if (newState !== "closed") return;
    observer.disconnect();
    element.remove();
  });
  // Append inside the anchor's dialog, if any, because everything outside a modal dialog is inert.
  (anchor.closest("dialog, main") ?? document.body).append(element);
  element.showPopover();
  place(element, edges);
  observer.observe(element);
  observer.observe(document.body);
}

function menuItem({ icon: name, label, checked, run }, close) {
  const isChoice = checked !== undefined;
  return h(
    "button",
    {
      type: "button",
      class: "menu-item",
      role: isChoice ? "menuitemradio" : "menuitem",
      "aria-checked": isChoice && String(checked),
      onClick: () => {
        close();
        run();
      },
    },
    typeof name === "string" ? icon(name) : name,
    label,
    isChoice && icon("check"),
  );
}

/** Opens a menu at `anchor`. Each item is {label, run, icon?, checked?}, "-" for a separator, or false to omit it. */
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
      items.map(item => (item === "-" ? h("hr") : item && menuItem(item, () => menu.hidePopover()))),
    ),
  );
  openPopover(anchor, menu);
  menu.querySelector("button").focus();
  return menu;
}

/**
 * Opens a menu at the bottom of the screen, below the elements in `header`, and returns its dialog. A popover would not
 * work after a long press, because lifting the finger would dismiss it.
 */
export function openSheet(label, header, items) {
  const close = () => sheet.close();
  const menu = h(
    "div",
    { role: "menu", "aria-label": label },
    items.map(item => item && menuItem(item, close)),
  );
  const sheet = h(
    "dialog",
    {
      class: "dialog sheet",
      "aria-label": label,
      onClose: () => sheet.remove(),
      onClick: ({ target }) => target === sheet && close(), // a tap on the backdrop
    },
    h(
      "div",
      { tabindex: -1, autofocus: true },
      header,
      arrowKeys(menu),
      h("button", { type: "button", class: "quiet", onClick: close }, t("Cancel")),
    ),
  );
  document.getElementById("app").append(sheet);
  sheet.showModal();
  closeDialogsOnBack();
  return sheet;
}
