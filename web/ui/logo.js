// The server's name and the logo.

import { h } from "./dom.js";

/** `server`: the answer to `hello`, or of `serverInfo`. */
export function serverName(server) {
  return server?.server_name ?? "Caucus";
}

/** It costs no request, because the bundler puts the page's icon inline. */
export function logo(size) {
  const { href } = document.querySelector("link[rel=icon]");
  return h("img", { src: href, alt: "", width: size, height: size });
}
