// Reports which types of database rows are missing from a data directory. Reads the rows with RocksDB's
// ldb tool, and decodes them according to docs/reference/storage_format.md.
import { execFileSync } from "node:child_process";

/// Row types that new test data cannot contain. These jobs extend the indexes of earlier releases.
const unreachable = ["job_row directory_job", "job_row index_mentions_job"];

const ldb = (data, family, ...words) =>
  execFileSync("ldb", [`--db=${data}/db`, `--column_family=${family}`, "--try_load_options=false", "--hex", ...words], {
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });

/// Deletes the state machine's data, so that the node replays its Raft logs from the start.
export const dropTables = data => ldb(data, "data", "deleterange", "0x00", "0xFF");

/// Returns [key, value] for each row of a column family.
export function scan(data, family) {
  return [...ldb(data, family, "scan").matchAll(/^0x(\w+) \S+ 0x(\w*)$/gm)].map(row =>
    row.slice(1).map(hex => Buffer.from(hex, "hex")),
  );
}

/// Returns the keys of the rows that belong to `name` in the data tables with the given ids.
export const keysOf = (data, name, ...tables) =>
  scan(data, "data")
    .map(([key]) => key)
    .filter(key => tables.includes(key[6]) && key.subarray(7).toString() === name);

export const deleteRow = (data, key) => ldb(data, "data", "delete", `0x${key.toString("hex")}`);

const afterNumber = (value, at) => (value[at] < 128 ? at + 1 : afterNumber(value, at + 1));
const afterName = (value, at) => at + 1 + value[at];
const entryKind = value => `entry_content ${value[afterName(value, afterNumber(value, 1))]}`;

/// For each id of a table whose values are variants, a function that reads the type tag (`wire_id`)
/// from a value.
const variants = {
  4: entryKind,
  6: value => `outbox_row ${value[afterName(value, 1)]}`,
  27: value => `job_row ${value[1]}`,
  32: entryKind,
};

/// Returns { kind, id } for each type of database row in `formats`, the text of a release's formats.txt.
export function kindsOfRows(formats) {
  const lines = /^(?:storage::)?(\w+_table|entry_content|outbox_row|job_row) [=#](\d+) (\S+)$/gm;
  return [...formats.matchAll(lines)]
    .map(([, family, number, name]) => ({ kind: `${family} ${name}`, id: `${family} ${Number(number)}` }))
    .filter(({ kind }) => !unreachable.includes(kind));
}

/// Returns the row types in `formats` that the database lacks, such as "data_table hook" or
/// "entry_content pin_entry".
export function missingRows(data, formats) {
  const found = new Set([
    ...scan(data, "node").map(([key]) => `node_table ${key[0]}`),
    ...scan(data, "raft").map(([key]) => `raft_table ${key[2]}`),
    ...scan(data, "data").flatMap(([key, value]) => [`data_table ${key[6]}`, variants[key[6]]?.(value)]),
  ]);
  return kindsOfRows(formats)
    .filter(({ id }) => !found.has(id))
    .map(({ kind }) => kind);
}

/// Whether rows of this kind record in-flight work. Such rows exist for milliseconds, so only a
/// crash preserves them.
export const isTransient = kind =>
  /^(outbox_row .*|job_row .*|data_table (outbox|unpushed|job|released_file|sweep))$/.test(kind);
