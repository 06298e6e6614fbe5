// Searches all files in a data directory or a backup for words, both in the raw bytes and in the
// output of RocksDB's dump tools. The tools decompress the data, and also show overwritten and
// deleted rows.
import { execFile, execFileSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const filesIn = dir =>
  readdirSync(dir, { withFileTypes: true }).flatMap(one =>
    one.isDirectory() ? filesIn(join(dir, one.name)) : [join(dir, one.name)],
  );

/// Returns a fingerprint that changes when any file under `dir` is written, added or removed.
export const fileStates = dir => filesIn(dir).map(file => [file, statSync(file).mtimeMs]);

/// All keys and values in a table file or a write-ahead log, as hexadecimal text.
async function dump(file) {
  const [tool, ...args] = file.endsWith(".sst")
    ? ["sst_dump", `--file=${file}`, "--command=scan", "--output_hex"]
    : ["ldb", "dump_wal", `--walfile=${file}`, "--print_value"];
  return (await promisify(execFile)(tool, args, { maxBuffer: 1 << 30 })).stdout;
}

/// Returns the part of a long word that appears verbatim in the search index. The index truncates
/// terms to 24 bytes, and omits the prefix that a term shares with the previous term.
const asIndexed = word => (word.length > 16 ? word.toLowerCase().slice(6, 24) : word);

/// Returns the content of a compressed backup object, which is a checksum and a Zstandard frame.
/// Returns other data unchanged.
function decompress(bytes) {
  const input = bytes.subarray(32);
  return input.toString("hex", 0, 4) === "28b52ffd"
    ? execFileSync("zstd", ["-dc"], { input, maxBuffer: 1 << 26 })
    : bytes;
}

async function search(dir, words) {
  const found = new Set();
  const files = filesIn(dir);
  for (const file of files) {
    const bytes = decompress(readFileSync(file));
    const rows = /\d\.(sst|log)$/.test(file) ? await dump(file) : "";
    for (const word of words)
      if (
        bytes.includes(file.includes(".sqlite") ? asIndexed(word) : word) ||
        rows.includes(Buffer.from(word).toString("hex").toUpperCase())
      )
        found.add(word);
  }
  return files.every(existsSync) && words.filter(word => found.has(word));
}

/// Returns the words that occur in any file under `dir`. Restarts the search if a running node
/// deletes a file in the meantime.
export async function wordsIn(dir, words) {
  for (let tries = 1; ; ++tries) {
    const found = await search(dir, words).catch(error => {
      if (tries >= 10) throw error;
    });
    if (found) return found;
  }
}
