// Serves fake websites for all hosts under .test, which appear public to the node. See
// faults/fake_internet.c.
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { preload } from "./faults/preload.mjs";

/// A one-pixel PNG image.
export const pixel = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==",
  "base64",
);

/// A PNG whose header claims a square of this size.
export function pngWithSide(side) {
  const bytes = Buffer.from(pixel);
  for (const offset of [16, 20]) bytes.writeUInt32BE(side, offset);
  return bytes;
}

export const html =
  (body, type = "text/html; charset=utf-8") =>
  response =>
    response.writeHead(200, { "content-type": type }).end(body);
export const redirect = location => response => response.writeHead(302, { location }).end();

/// Returns a handler for a typical news article with Open Graph tags.
export const article = ({ title, description = "", picture = "" }) =>
  html(`<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>${title} | The Daily Test</title>
<script>if (a < b) document.write("<title>No</title></div>")</script>
<meta name="description" content="For search engines">
<meta property="og:title" content="${title}" />
<meta property="og:description" content="${description}" />
<meta content='${picture}' property='og:image'>
</head><body><svg><title>Logo</title></svg><p>Text`);

export class WebSites {
  /// path => (response) => ..., for all hosts. Other paths get 404.
  pages = {};
  /// { host, url, headers } of all requests.
  requests = [];
  /// The environment variables for `library`, which the node preloads.
  variables = {};
  library = preload("fake_internet");

  /// Runs until the process ends. `tls`: { key, cert }, for https://.
  static async start(tls) {
    const sites = new WebSites();
    const serve = ({ url, headers }, response) => {
      sites.requests.push({ host: headers.host, url, headers });
      response.socket.unref();
      response.setHeader("connection", "close");
      (sites.pages[url] ?? (() => response.writeHead(404).end()))(response);
    };
    const servers = { HTTP_PORT: createServer(serve), ...(tls && { HTTPS_PORT: createTlsServer(tls, serve) }) };
    for (const [name, server] of Object.entries(servers)) {
      await once(server.listen(0, "127.0.0.1").unref(), "listening");
      sites.variables[name] = `${server.address().port}`;
    }
    return sites;
  }

  /// The command prefix that routes a node's requests to these sites. It must come last in the
  /// node's `wrap`.
  get wrap() {
    return [
      "env",
      ...Object.entries(this.variables).map(pair => pair.join("=")),
      "sh",
      "-c",
      'LD_PRELOAD="$0 $LD_PRELOAD" exec "$@"',
      this.library,
    ];
  }
}
