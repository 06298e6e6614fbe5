// A push service on loopback. The nodes need --push-private.
import { once } from "node:events";
import http from "node:http";
import https from "node:https";

/// Accepts every push, and passes its path to `onPush`. `tls` has the options of an HTTPS server, if any. Returns the
/// service's URL.
export async function startPushService(onPush, { tls, delayMs = 0 } = {}) {
  const server = (tls ? https : http).createServer({ ...tls, keepAliveTimeout: 0 }, (request, response) => {
    onPush(request.url);
    const accept = () => response.writeHead(201, { "content-length": 0 }).end();
    request.resume().on("end", () => (delayMs > 0 ? setTimeout(accept, delayMs) : accept()));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `${tls ? "https" : "http"}://127.0.0.1:${server.address().port}`;
}
