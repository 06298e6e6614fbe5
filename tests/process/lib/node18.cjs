// Adds the features of Node 20 that the tests and the JavaScript SDK use. Debian 12 has Node 18,
// and scripts/deps/node.sh loads this file there.
globalThis.crypto ??= require("node:crypto").webcrypto;

Object.defineProperty(Array.prototype, "toSorted", {
  value(compare) {
    return [...this].sort(compare);
  },
});

// Split the joined Set-Cookie header only at commas followed by `name=`, because expiry dates contain
// commas too.
Headers.prototype.getSetCookie ??= function () {
  return this.get("set-cookie")?.split(/, (?=[^\s;,]+=)/) ?? [];
};
