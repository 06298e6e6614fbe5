// Zoom for the image viewer, by buttons, keys, mouse wheel, double click or pinch.

import Panzoom from "@panzoom/panzoom";

import { t } from "../i18n/i18n.js";
import { iconButton } from "../ui/dom.js";

const SCALE_MAX = 12;
const DOUBLE_CLICK_SCALE = 3;
/** Disables animation, because Panzoom computes wrong pan limits during a transition. */
const AT_ONCE = { animate: false };
/** How far an arrow key pans the image, in CSS pixels. */
const PAN_PIXELS = 80;
const KEY_PANS = { ArrowLeft: [1, 0], ArrowRight: [-1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] };

export class Zoom {
  buttons = [
    iconButton("zoom-out", t("Zoom out"), () => this.#panzoom.zoomOut(AT_ONCE)),
    iconButton("zoom-in", t("Zoom in"), () => this.#panzoom.zoomIn(AT_ONCE)),
  ];
  #panzoom;

  /** `dialog` must be open, and `stage` must fill its parent. */
  constructor(stage, dialog) {
    const panzoom = (this.#panzoom = Panzoom(stage, {
      minScale: 1,
      maxScale: SCALE_MAX,
      step: 0.5,
      contain: "outside",
      cursor: "",
    }));
    stage.addEventListener("wheel", panzoom.zoomWithWheel);
    stage.addEventListener("dblclick", event =>
      this.isZoomed ? this.reset() : panzoom.zoomToPoint(DOUBLE_CLICK_SCALE, event),
    );
    stage.addEventListener("panzoomchange", () => stage.classList.toggle("zoomed", this.isZoomed));
    dialog.addEventListener("keydown", event => this.#onKey(event));
    dialog.addEventListener("close", panzoom.destroy);
  }

  get isZoomed() {
    return this.#panzoom.getScale() > 1.01; // tolerates rounding errors from zooming in and out
  }

  reset() {
    this.#panzoom.reset({ ...AT_ONCE, contain: undefined });
  }

  #onKey({ key, ctrlKey, metaKey }) {
    const panzoom = this.#panzoom;
    if (ctrlKey || metaKey) return;
    if (key === "+" || key === "=") panzoom.zoomIn(AT_ONCE);
    else if (key === "-") panzoom.zoomOut(AT_ONCE);
    else if (key in KEY_PANS)
      panzoom.pan(...KEY_PANS[key].map(sign => (sign * PAN_PIXELS) / panzoom.getScale()), { relative: true });
  }
}
