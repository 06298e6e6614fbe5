// The logo. It costs no request, because the bundler puts the page's icon inline.

import { h } from "./dom.js";

export function logo(size) {
  const { href } = document.querySelector("link[rel=icon]");
  return h("img", { src: href, alt: "", width: size, height: size });
}
