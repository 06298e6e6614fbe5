// Clients must handle server errors by `code` and `reason`, because the wording may change.
// This is a heuristic scan of the sources: it finds the usual ways to match an error message.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const ROOT = new URL("../../../", import.meta.url);
const ERROR = String.raw`\b(e|err|error|refusal|rejection|failure|problem)`;
const TEXT = String.raw`(${ERROR}("\])?(\??\.(message|text|what\(\))|\["text"\])|\bdetail("\])?|str\(${ERROR}\))(\.text\(\))?`;
const MATCHES_WORDING = new RegExp(
  [
    String.raw`${TEXT}\}?\??\.(includes|contains|r?find|indexOf|match|search|(starts|ends)_?with)\(`,
    `${TEXT} [!=]==? "[^"]`,
    String.raw`(\.(test|exec)\(|" (not )?in |re\.\w+\(.*)${TEXT}`,
  ].join("|"),
  "i",
);

const sourcesIn = directory =>
  readdirSync(new URL(directory, ROOT), { withFileTypes: true }).flatMap(entry => {
    if (/^(\..*|node_modules|dist|tests)$/.test(entry.name)) return [];
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return sourcesIn(path);
    return /\.(m?js|jsx|tsx?|html|py|[ch]pp)$/.test(path) ? [path] : [];
  });

test("the scan recognises matches on an error message", () => {
  for (const line of [
    'detail.includes("you are muted")',
    "error.message.endsWith(name)",
    "/muted/.test(error?.message)",
    'if "muted" in str(error):',
    'answer["err"]["text"].text() == "muted"',
    'std::string{error.what()}.find("muted")',
  ])
    assert.match(line, MATCHES_WORDING);
});

test("no client depends on the wording of an error", () => {
  for (const path of ["web", "clients", "examples", "apps/caucus"].flatMap(sourcesIn)) {
    const found = readFileSync(new URL(path, ROOT), "utf8").match(MATCHES_WORDING)?.[0];
    assert(!found, `${path} has "${found}": use the error's code, or add a reason in model/error.hpp`);
  }
});
