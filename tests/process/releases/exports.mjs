// Writes and reads the exports of a release's test data.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { caucus } from "../lib/caucus.mjs";
import { nodes, readText } from "../lib/contract/contract_files.mjs";
import { knownPart } from "./exchanges.mjs";

/// The name of each export's folder, and its options.
export const exportKinds = { export: ["--all"], export_of_ann: ["--user", "ann"] };

export async function writeExports(node, key, directory) {
  for (const [name, options] of Object.entries(exportKinds)) {
    const { code, text } = await caucus("export", join(directory, name), ...options, "--url", node.http, "--key", key);
    assert.equal(code, 0, text);
  }
}

/// Maps the path of each file to its rows, or for an upload to its bytes in hex.
export function readExport(directory) {
  const read = path =>
    path.startsWith("files/")
      ? readFileSync(join(directory, path), "hex")
      : readFileSync(join(directory, path), "utf8")
          .split("\n")
          .filter(Boolean)
          .map(line => JSON.parse(line));
  return Object.fromEntries(
    readdirSync(directory, { recursive: true })
      .filter(path => statSync(join(directory, path)).isFile())
      .map(path => [path, read(path)]),
  );
}

/// Checks that the export in `directory` contains everything in the `released` export. Extra fields and
/// files are allowed.
export const expectExport = (directory, released) =>
  assert.deepEqual(knownPart(readExport(directory), released), released);

/// Checks that the export contains every field that export_format.md documents for a full server export.
export function checkFields(files) {
  const reference = readText("docs/reference/export_format.md");
  const lines = {
    "users.jsonl": "| `users",
    "conversations.jsonl": "| `conv",
    "messages/": "| `messages",
    "": "- A `file` is",
  };
  const missing = Object.entries(lines).flatMap(([prefix, start]) => {
    const used = Object.entries(files)
      .filter(([path]) => path.startsWith(prefix))
      .flatMap(([, rows]) => [...nodes(rows)].flatMap(([node]) => Object.keys(node)));
    return reference
      .split("\n")
      .find(line => line.startsWith(start))
      .match(/(?<=\{|, )[a-z_]+(?=[?,:}])/g)
      .filter(name => !used.includes(name));
  });
  assert.deepEqual(missing, [], `story.mjs must set these fields of the export: ${missing}`);
}

/// Checks that a single-user export contains every field that export_format.md adds for `caucus export --user`.
export function checkUserFields(files) {
  const used = Object.values(files).flat().flatMap(Object.keys);
  const missing = readText("docs/reference/export_format.md")
    .match(/^\| (User|Conversation|Message) \|.*/gm)
    .flatMap(row => row.split("|")[2].match(/\w+/g))
    .filter(name => !used.includes(name));
  assert.deepEqual(missing, [], `story.mjs must set these fields of ann's export: ${missing}`);
}
