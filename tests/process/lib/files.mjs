// Searches all files of a data folder or a backup for words: in their bytes, and
// in what RocksDB's own tools read from them. These undo the compression, and
// also show rows that were overwritten or deleted.
import { execFile } from "node:child_process";
import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const filesIn = dir =>
  readdirSync(dir, { withFileTypes: true }).flatMap(one =>
    one.isDirectory() ? filesIn(join(dir, one.name)) : [join(dir, one.name)],
  );

/// Differs after any file below `dir` was written, added or removed.
export const fileStates = dir => filesIn(dir).map(file => [file, statSync(file).mtimeMs]);

/// All keys and values in a table file or a write-ahead log, as hexadecimal text.
async function dump(file) {
  const [tool, ...args] = file.endsWith(".sst")
    ? ["sst_dump", `--file=${file}`, "--command=scan", "--output_hex"]
    : ["ldb", "dump_wal", `--walfile=${file}`, "--print_value"];
  return (await promisify(execFile)(tool, args, { maxBuffer: 1 << 30 })).stdout;
}

/// What the search index shows of a word with more than 16 letters and digits. It
/// keeps 24 bytes, without those that the word before it starts with too.
const asIndexed = word => (word.length > 16 ? word.toLowerCase().slice(6, 24) : word);

async function search(dir, words) {
  const found = new Set();
  const files = filesIn(dir);
  for (const file of files) {
    const bytes = readFileSync(file);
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

/// Returns those of the words that some file below `dir` has. Begins again if a
/// running node deletes a file in the meantime.
export async function wordsIn(dir, words) {
  for (let tries = 1; ; ++tries) {
    const found = await search(dir, words).catch(error => {
      if (tries >= 10) throw error;
    });
    if (found) return found;
  }
}
