// Collapses a long message behind "Show more".

import { isOpen } from "../client/entries.js";
import { t } from "../i18n/i18n.js";
import { findHit } from "../search/hits.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { textOf } from "../ui/format.js";

/** Well above the height of a collapsed message, so that the button never hides only a line or two. */
const LINES_MAX = 40;
const LENGTH_MAX = 4000;
/** The rest of a collapsed message fades out (css/formatting.css). */
const UNFADED_SHARE = 0.85;

/** The seqs of the expanded messages of the open conversation, so that a redrawn row stays expanded. */
const expandedIn = new WeakMap();

/** Returns the message's `text` element, and its button if it is long. An approval request is always shown whole. */
export function withShowMore(text, message, { reading }) {
  const source = textOf(message);
  if (message.once || (source.length <= LENGTH_MAX && source.split("\n").length <= LINES_MAX)) return text;
  if (!expandedIn.has(reading)) expandedIn.set(reading, new Set());
  const expanded = expandedIn.get(reading);
  if (isOpen(message)) expanded.add(message.seq); // the user is reading along
  const button = textButton(
    "",
    () => {
      if (!expanded.delete(message.seq)) expanded.add(message.seq);
      draw();
      if (!expanded.has(message.seq)) button.scrollIntoView({ block: "nearest" });
    },
    "show-more",
  );
  function draw() {
    const isExpanded = expanded.has(message.seq);
    text.classList.toggle("collapsed", !isExpanded);
    button.textContent = isExpanded ? t("Show less") : t("Show more");
    button.ariaExpanded = String(isExpanded);
  }
  draw();
  return [text, button];
}

/**
 * After a jump to a long message, marks its search hit. If that, or else a mention of the user, is not in its first
 * lines, expands the message and returns the element to scroll to.
 */
export function revealInLongText(row, store) {
  const button = row.querySelector(".show-more");
  const text = button?.previousElementSibling;
  if (!text) return;
  const hit = findHit(text, Number(row.dataset.seq), store);
  if (hit && !hit.startContainer.parentElement.matches("mark")) hit.surroundContents(h("mark"));
  const target = hit ? text.querySelector("mark") : text.querySelector(".mention.mine");
  if (!target) return;
  const bottom = target.getBoundingClientRect().bottom - text.getBoundingClientRect().top;
  if (bottom < text.offsetHeight * UNFADED_SHARE && text.matches(".collapsed")) return;
  if (text.matches(".collapsed")) button.click();
  return target;
}
