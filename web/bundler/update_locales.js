// Writes the template locales/messages.pot, and gives each PO file the same messages.
//
// Usage: node update_locales.js [--check]. With --check, changes nothing, and fails if a file
// is out of date. `./dev generate` runs this.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { po } from "gettext-parser";

import { listPoFiles, parsePo } from "./catalogues.js";
import { extractMessages, placeholdersOf, WEB } from "./messages.js";

const TEMPLATE = "locales/messages.pot";
const TEMPLATE_HEADERS = { "Project-Id-Version": "Caucus", "Content-Type": "text/plain; charset=utf-8" };

const messages = extractMessages();
const read = path => readFileSync(join(WEB, path), "utf8");

/** `translations`: the entries to keep. References have no line numbers, which would change
 * with every edit. The flag makes Weblate check the placeholders. */
function formatPo(headers, translations) {
  const forms = Number(/nplurals=(\d+)/.exec(headers["Plural-Forms"])?.[1] ?? 2);
  const entries = [...messages].map(([key, { files, ...message }]) => {
    const known = translations?.get(key);
    const flag = placeholdersOf(message.msgid).length > 0 ? "python-brace-format" : "";
    return [
      key,
      known && known.msgid_plural === message.msgid_plural
        ? known
        : {
            ...message,
            msgstr: Array(message.msgid_plural ? forms : 1).fill(""),
            comments: { flag, reference: translations ? "" : [...files].join("\n") },
          },
    ];
  });
  const table = { headers, translations: { "": Object.fromEntries(entries) } };
  return `${po.compile(table, { foldLength: 0 })}\n`;
}

function update(path, text) {
  if (process.argv[2] !== "--check") return writeFileSync(join(WEB, path), text);
  console.error(`web/${path} is out of date; run: ./dev generate`);
  process.exitCode = 1;
}

const template = formatPo(TEMPLATE_HEADERS);
if (template !== read(TEMPLATE)) update(TEMPLATE, template);
for (const path of listPoFiles()) {
  const { headers, entries } = parsePo(read(path));
  // Each editor folds lines in its own way, so only the messages are compared.
  if (
    entries.size !== messages.size ||
    [...messages].some(([key, { msgid_plural }]) => !entries.has(key) || entries.get(key).msgid_plural !== msgid_plural)
  )
    update(path, formatPo(headers, entries));
}
