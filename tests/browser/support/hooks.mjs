// Imports the SDK's React hooks with the tests' copy of React, because React is not installed in the SDK's directory.

import { readFileSync } from "node:fs";

export function importHooks() {
  const url = new URL("../../../clients/javascript/react.js", import.meta.url);
  const code = readFileSync(url, "utf8")
    .replace('"react"', `"${import.meta.resolve("react")}"`)
    .replace(/\.\/[\w/]+\.js/g, path => new URL(path, url));
  return import(`data:text/javascript,${encodeURIComponent(code)}`);
}
