// Generates the virtual module "emoji-table" with the subset of emojibase-data that the web client uses.

import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const MODULE = "emoji-table";
/** The newest Emoji version to include. Many devices still show newer emoji as empty boxes. */
const VERSION_MAX = 15;
/** The emojibase group of skin tones and hair styles, which are modifiers and not standalone emoji. */
const COMPONENTS = 2;

export const DATA = require("emojibase-data/en/data.json");
/** Emoji shortcodes in order of precedence: Slack's, then GitHub's. */
export const CODE_LISTS = ["iamcal", "github"].map(name => require(`emojibase-data/en/shortcodes/${name}.json`));

/** Strips a redundant variation selector (U+FE0F). Keyboards send 👍 without it, and reactions are compared bytewise. */
export const typedForm = emoji => emoji.replace(/^(\p{Emoji_Presentation})\ufe0f$/u, "$1");

/** Returns [{emoji, label, group, codes, tags}], in Unicode's order. */
export function readEmoji() {
  return DATA.filter(({ group = COMPONENTS, version }) => group !== COMPONENTS && version <= VERSION_MAX)
    .sort((a, b) => a.order - b.order)
    .map(({ emoji, label, group, hexcode, tags = [] }) => ({
      emoji: typedForm(emoji),
      label,
      group,
      codes: [...new Set(CODE_LISTS.flatMap(list => list[hexcode] ?? []))],
      tags: tags.filter(tag => !label.split(" ").includes(tag)).join(" "),
    }));
}

const moduleOf = json => `export default JSON.parse(${JSON.stringify(json)});`;

/** The Rollup plugin that provides the module. */
export const emojiTable = {
  name: MODULE,
  resolveId: id => (id === MODULE ? id : null),
  // Chromium caches a failed dynamic import. A random URL fragment forces a retry.
  renderDynamicImport: ({ targetModuleId }) =>
    targetModuleId !== MODULE ? null : { left: "import(", right: ' + "#" + Math.random())' },
  load: id => (id !== MODULE ? null : moduleOf(JSON.stringify(readEmoji()))),
};

/** Provides the module to the service worker, which needs only the shortcodes. */
export const emojiCodes = {
  name: MODULE,
  resolveId: emojiTable.resolveId,
  load: id => (id !== MODULE ? null : moduleOf(JSON.stringify(readEmoji(), ["emoji", "codes"]))),
};
