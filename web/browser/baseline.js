// Detects browsers that cannot run the web client. Every feature that is newer than this baseline needs a fallback.

/** The oldest supported browsers. The bundler names them in the message for older browsers. */
export const BASELINE = { Chrome: 120, Firefox: 125, Safari: 17 };

/** The features that set the baseline, and those that a browser build or a policy can remove. */
const requiredFeatures = () => [
  URL.canParse,
  HTMLElement.prototype.showPopover,
  HTMLDialogElement.prototype.showModal,
  AbortSignal.timeout,
  Array.prototype.findLast,
  document.adoptedStyleSheets.push,
  ResizeObserver,
  IntersectionObserver,
  WebSocket,
  crypto.getRandomValues,
  Intl.DisplayNames,
  Intl.ListFormat,
  Intl.PluralRules,
  Intl.RelativeTimeFormat,
  Intl.supportedValuesOf,
];

function isSupported() {
  try {
    return requiredFeatures().every(Boolean);
  } catch {
    return false;
  }
}

/** Calls `start`, or shows the page's message for unsupported browsers. */
export function startIfSupported(start) {
  if (!isSupported()) return document.body.classList.add("unsupported");
  document.getElementById("cannot-start").remove();
  start();
}
