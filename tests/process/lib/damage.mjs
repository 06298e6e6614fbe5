// Damages files as a failing disk or a careless operator would.
import assert from "node:assert/strict";
import { closeSync, openSync, readSync, readdirSync, rmSync, statSync, truncateSync, writeSync } from "node:fs";
import { join } from "node:path";

function listFiles(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap(entry =>
    entry.isDirectory() ? listFiles(join(directory, entry.name)) : [join(directory, entry.name)],
  );
}

/// Flips one bit in place, so that a process that has the file open sees the change.
export function flipBit(file, offset, bit = 0) {
  const descriptor = openSync(file, "r+");
  const byte = Buffer.alloc(1);
  assert.equal(readSync(descriptor, byte, 0, 1, offset), 1);
  byte[0] ^= 1 << bit;
  writeSync(descriptor, byte, 0, 1, offset);
  closeSync(descriptor);
}

/// Flips a bit in, truncates or deletes one non-empty file in `directory` or its subdirectories.
/// `random` is a Random from traffic/random.mjs. Returns { file, kind, text }: `kind` is "flip",
/// "truncate" or "delete", and `text` describes the damage for an assertion's message.
export function damageRandomFile(directory, random) {
  const files = listFiles(directory).filter(file => statSync(file).size > 0);
  assert(files.length > 0, `${directory} has no file to damage`);
  const file = random.pick(files.sort());
  const { size } = statSync(file);
  const offset = random.below(size);
  const kind = random.pick(["flip", "truncate", "delete"]);
  if (kind === "flip") flipBit(file, offset, random.below(8));
  else if (kind === "truncate") truncateSync(file, offset);
  else rmSync(file);
  return { file, kind, text: `${kind} ${file} (${size} bytes)${kind === "delete" ? "" : ` at byte ${offset}`}` };
}
