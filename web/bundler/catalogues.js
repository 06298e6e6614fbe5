// Compiles each PO file in locales/ into a JavaScript module, and generates their index, i18n/catalogues.js.

import { readdirSync } from "node:fs";
import { basename, join } from "node:path";

import { po } from "gettext-parser";

import { keyOf, placeholdersOf, WEB } from "./messages.js";

const PREFIX = "catalogue.";
const ADMIN_PREFIX = `${PREFIX}admin.`;
/** Sample counts that cover every plural category that an integer can have. */
const SAMPLES = [...Array(200).keys(), 1_000_000];

export function listPoFiles() {
  return readdirSync(join(WEB, "locales"))
    .filter(name => name.endsWith(".po"))
    .sort()
    .map(name => `locales/${name}`);
}

/** Returns {headers, entries}. `entries` is a Map from message key (see `keyOf`) to PO entry. */
export function parsePo(text) {
  const { headers, translations } = po.parse(text);
  const entries = Object.values(translations)
    .flatMap(Object.values)
    .filter(({ msgid }) => msgid);
  return { headers, entries: new Map(entries.map(entry => [keyOf(entry), entry])) };
}

/** Maps the plural categories of Intl ("one", "few") to gettext's plural form indexes. Returns [[category, index]]. */
function matchPluralForms(tag, header) {
  const [, formula] = /\bplural=([n\d\s%<>=!&|?:()]+);?\s*$/.exec(header) ?? [];
  if (!formula) throw new Error(`the catalogue ${tag} has no valid Plural-Forms`);
  const numberOf = new Function("n", `return Number(${formula});`);
  const rules = new Intl.PluralRules(tag);
  return [...new Map(SAMPLES.map(count => [rules.select(count), numberOf(count)]))];
}

/** Throws if a translation has different placeholders than its source. A plural form may omit {count},
 * because Arabic, for example, has dedicated word forms for one and two. */
function checkPlaceholders({ msgid, msgid_plural }, translation, tag) {
  const list = text => [...new Set(placeholdersOf(msgid_plural ? `${text}{count}` : text))].sort().join();
  if (list(translation) !== list(msgid_plural ?? msgid))
    throw new Error(`the catalogue ${tag} has other placeholders for "${msgid}": "${translation}"`);
}

/** Returns {key: string or {category: string}}. Omits missing, fuzzy and unused translations. */
export function compileCatalogue(tag, text, messages) {
  const { headers, entries } = parsePo(text);
  const forms = matchPluralForms(tag, headers["Plural-Forms"]);
  const catalogue = {};
  for (const [key, message] of messages) {
    const { msgstr = [], msgid_plural, comments } = entries.get(key) ?? {};
    const numbers = msgid_plural ? forms.map(([, number]) => number) : [0];
    if (
      msgid_plural !== message.msgid_plural ||
      comments?.flag?.includes("fuzzy") ||
      !numbers.every(number => msgstr[number])
    )
      continue;
    numbers.forEach(number => checkPlaceholders(message, msgstr[number], tag));
    catalogue[key] = !msgid_plural
      ? msgstr[0]
      : Object.fromEntries(forms.map(([name, number]) => [name, msgstr[number]]));
  }
  return catalogue;
}

/** Returns a Map: language tag -> catalogue. Weblate's file names use underscores, such as zh_Hans for zh-Hans. */
export function readCatalogues(messages, read) {
  return new Map(
    listPoFiles().map(path => {
      const tag = basename(path, ".po").replaceAll("_", "-");
      return [tag, compileCatalogue(tag, read(path), messages)];
    }),
  );
}

/** A Rollup plugin that provides two modules per language: the messages in `keys`, and those in `adminKeys`. */
export function cataloguesPlugin(catalogues, keys, adminKeys = []) {
  const indexOf = prefix => `{${[...catalogues.keys()].map(tag => `"${tag}": () => import("${prefix}${tag}")`)}}`;
  return {
    name: "catalogues",
    resolveId: id => (id.startsWith(PREFIX) ? `${id}.js` : null),
    load(id) {
      if (id === join(WEB, "i18n/catalogues.js"))
        return `export const CATALOGUES = ${indexOf(PREFIX)}, ADMIN_CATALOGUES = ${indexOf(ADMIN_PREFIX)};`;
      if (!id.startsWith(PREFIX)) return null;
      const catalogue = catalogues.get(id.split(".").at(-2));
      const entries = (id.startsWith(ADMIN_PREFIX) ? adminKeys : keys).map(key => [key, catalogue[key]]);
      return `export default ${JSON.stringify(Object.fromEntries(entries))};`;
    },
  };
}
