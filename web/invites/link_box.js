// Displays a shareable link as a QR code and as copyable text.

import { t } from "../i18n/i18n.js";
import { copyText } from "../ui/clipboard.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

/** The white margin that QR scanners need, measured in the code's squares (modules). */
const QUIET_ZONE = 4;
const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;

function svgElement(tag, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}

export function qrCode(text) {
  const svg = svgElement("svg", { class: "qr-code", role: "img", "aria-label": t("QR code") });
  import("uqr")
    .then(({ encode }) => {
      const { size, data } = encode(text, { ecc: "M", border: QUIET_ZONE });
      const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
      svg.setAttribute("viewBox", `0 0 ${size} ${size}`);
      svg.append(svgElement("path", { d: squares.join("") }));
    })
    .catch(() => svg.remove()); // the link can still be copied as text
  return svg;
}

/** A button that copies the text of `input`. */
export function copyButton(label, input) {
  const button = textButton(
    label,
    async () => {
      if (await copyText(input.value)) button.textContent = t("Copied");
    },
    "primary",
  );
  return button;
}

export function linkBox(url) {
  const input = h("input", { readonly: true, value: url, "aria-label": t("Link"), onFocus: () => input.select() });
  return h(
    "div",
    { class: "field link-box" },
    qrCode(url),
    input,
    copyButton(t("Copy link"), input),
    LOOPBACK.test(new URL(url).hostname) &&
      h(
        "p",
        { class: "hint centered" },
        t("This URL works only on this computer. To share a link, open Caucus at a URL that others can reach."),
      ),
  );
}
