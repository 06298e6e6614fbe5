// Emoji :shortcode: autocomplete. A source for views/suggestion_box.js.

import { t, tn } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";
import { codeAt, searchEmoji } from "./search.js";
import { loadEmoji, rememberEmoji } from "./table.js";

const SUGGESTIONS_MAX = 6;

function optionOf({ emoji, label, codes }, typed) {
  const code = codes.find(known => known.startsWith(typed)) ?? codes[0];
  return {
    text: emoji,
    onPick: () => rememberEmoji(emoji),
    label: [h("span", { class: "suggested-emoji" }, emoji), h("span", {}, code ? `:${code}:` : label)],
  };
}

/** `onChange()` is called once the emoji table has loaded. */
export function emojiSource(onChange) {
  let table = [];
  // biome-ignore lint/correctness/noUnusedVariables: ??= reads it
  let loading = null;
  return (text, caret) => {
    const { start, code, isClosed } = codeAt(text, caret) ?? {};
    if (!code) return null;
    loading ??= loadEmoji().then(loaded => {
      table = loaded;
      if (table.length > 0) onChange();
      else loading = null; // retried on the next keystroke
    });
    const found = isClosed
      ? table.filter(({ codes }) => codes.includes(code))
      : searchEmoji(table, code).slice(0, SUGGESTIONS_MAX);
    return {
      start,
      options: found.map(entry => optionOf(entry, code)),
      title: t("Suggested emoji"),
      summary: tn("{count} emoji", "{count} emoji", found.length),
      isComplete: isClosed,
    };
  };
}
