// The server's name and the logo.

import { h } from "./dom.js";

/** `server` is the `hello` response or the result of `serverInfo`. */
export function serverName(server) {
  return server?.server_name ?? "Caucus";
}

/** Sets the name that iOS suggests for the Home Screen. Other systems read the name from the web app manifest. */
export function nameApp(server) {
  const name = "apple-mobile-web-app-title";
  const meta = document.querySelector(`meta[name=${name}]`) ?? document.head.appendChild(h("meta", { name }));
  meta.content = serverName(server);
}

/** Reuses the favicon, which the bundler inlines, so the logo needs no extra request. */
export function logo(size) {
  const { href } = document.querySelector("link[rel=icon]");
  return h("img", { src: href, alt: "", width: size, height: size });
}
