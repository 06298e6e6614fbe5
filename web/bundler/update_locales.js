// Regenerates the template locales/messages.pot, and updates each PO file to match it.
//
// Usage: node update_locales.js [--check]. With --check, changes nothing, and fails if a file is out of date.
// `./dev generate` runs this script.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { po } from "gettext-parser";

import { listPoFiles, parsePo } from "./catalogues.js";
import { extractMailMessages, extractMessages, placeholdersOf, WEB } from "./messages.js";

const TEMPLATE = "locales/messages.pot";
const TEMPLATE_HEADERS = { "Project-Id-Version": "Caucus", "Content-Type": "text/plain; charset=utf-8" };

const messages = new Map([...extractMessages(), ...extractMailMessages()]);
const read = path => readFileSync(join(WEB, path), "utf8");

/** Formats a PO file, keeping the existing entries in `translations`. Source references omit line
 * numbers, which would change with every edit. The python-brace-format flag makes Weblate validate
 * placeholders. */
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
  // PO editors wrap lines differently, so compare the messages and not the file contents.
  if (
    entries.size !== messages.size ||
    [...messages].some(([key, { msgid_plural }]) => !entries.has(key) || entries.get(key).msgid_plural !== msgid_plural)
  )
    update(path, formatPo(headers, entries));
}
