// Writes the rows of the C++ array in net/outbound/mail/mail_writer.cpp: the translations of the server's emails.
//
// Usage: node mail_texts.js FILE

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { readCatalogues } from "./catalogues.js";
import { extractMailMessages, WEB } from "./messages.js";

const messages = extractMailMessages();
const rows = [...readCatalogues(messages, path => readFileSync(join(WEB, path), "utf8"))].flatMap(([tag, catalogue]) =>
  Object.entries(catalogue).map(([key, text]) => [tag, messages.get(key).msgid, text]),
);
writeFileSync(process.argv[2], rows.map(row => `{${row.map(text => JSON.stringify(text)).join(", ")}},\n`).join(""));
