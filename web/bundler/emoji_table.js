// Makes the module "emoji-table" from the small part of emojibase-data that the
// page needs.

import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const MODULE = "emoji-table";
/** Many devices still show newer emoji as empty boxes. */
const VERSION_MAX = 15;
/** Skin tones and hair styles, which are only parts of emoji. */
const COMPONENTS = 2;

export const DATA = require("emojibase-data/en/data.json");
/** Slack's codes, then GitHub's. */
export const CODE_LISTS = ["iamcal", "github"].map(name => require(`emojibase-data/en/shortcodes/${name}.json`));

/** Keyboards send 👍 without this selector, and reactions compare bytes. */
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

/** A plugin for Rollup. */
export const emojiTable = {
  name: MODULE,
  resolveId: id => (id === MODULE ? id : null),
  // Chromium remembers a failed import. A new fragment makes it ask again.
  renderDynamicImport: ({ targetModuleId }) =>
    targetModuleId !== MODULE ? null : { left: "import(", right: ' + "#" + Math.random())' },
  load: id => (id !== MODULE ? null : `export default JSON.parse(${JSON.stringify(JSON.stringify(readEmoji()))});`),
};
