// Finds the operations that the web client's source writes with.

import { globSync, readFileSync } from "node:fs";

const ROOT = new URL("../../../../", import.meta.url);
const read = path => readFileSync(new URL(path, ROOT), "utf8");
const codeOf = path => read(path).replace(/^\s*(\/\/|\/?\*|import ).*$/gm, "");
const find = (text, pattern) => [...text.matchAll(pattern)].map(([, ...groups]) => groups);

/** Operation -> [method, path], for the writes that exist only over HTTP. */
export const ROUTES = new Map(
  read("docs/reference/operations.md")
    .split(/^## /m)
    .find(section => section.startsWith("Only over HTTP"))
    .split(/^### /m)
    .flatMap(text => find(text, /^(\S+)[^]*?^- HTTP: `(POST|PUT|DELETE) (\S+)`/gm).slice(0, 1))
    .map(([op, ...route]) => [op, route]),
);

export function findWrites() {
  const sources = globSync("web/**/*.js", { cwd: ROOT, exclude: ["**/node_modules", "web/bundler"] })
    .filter(path => !/^web\/(client\/|caucus)/.test(path))
    .map(codeOf);
  const source = [...sources, ...["ban", "buttons", "forward"].map(name => codeOf(`web/client/${name}.js`))].join("\n");
  const commands = find(read("web/client/commands.js"), /async (\w+)\([^]*?this\._(read|write)\("([\w.]+)"/g)
    .filter(([method, kind, op]) => {
      const call = new RegExp(String.raw`([cC]lient|caucus)\s*\.(${method}\(|(request|persist|_write)\(\s*"${op}")`);
      return kind === "write" && call.test(source);
    })
    .map(([, , op]) => op);
  // A path may be assembled from parts, so a route counts as used if one file has all of its fixed segments.
  sources.push(...["account", "sessions", "sso", "two_factor"].map(name => codeOf(`web/client/${name}.js`)));
  const isUsed = ([, [, path]]) => {
    const segments = path.split("/").filter((segment, i) => i > 2 && !segment.startsWith("{"));
    const patterns = segments.map(
      (segment, i) => new RegExp(`${i ? "/" : '(v1/|", ["`]|Email\\(["`])'}${segment}["\`/?]`),
    );
    return sources.some(text => patterns.every(pattern => pattern.test(text)));
  };
  return new Set([...commands, ...[...ROUTES].filter(isUsed).map(([op]) => op)]);
}
