// An HTTP proxy in front of an S3 server, which injects the errors that real buckets have.
import { once } from "node:events";
import { Agent, createServer, request as send } from "node:http";
import { buffer } from "node:stream/consumers";
import { errorXml } from "./fake_s3.mjs";

const reject = (status, body) => response => response.writeHead(status).end(body);

/// Each fault handles one request. `forward()` passes it on, and returns the server's response.
export const faults = {
  slowDown: reject(503, errorXml("SlowDown")),
  internalError: reject(500, errorXml("InternalError")),
  badGateway: reject(502, "<html><hr></html>"),
  requestTimeout: reject(400, errorXml("RequestTimeout")),
  denied: reject(403, errorXml("AccessDenied")),
  reset: response => response.socket.resetAndDestroy(),
  hang: () => {},
  async lostResponse(response, forward) {
    await forward();
    response.destroy();
  },
  async cutResponse(response, forward) {
    const { status, headers, body } = await forward();
    if (body.length === 0) return response.destroy();
    response.writeHead(status, headers).write(body.subarray(0, body.length >> 1), () => response.destroy());
  },
};

export class S3Proxy {
  /// Returns the fault for a request such as `GET /bucket/key?query`, or nothing.
  chooseFault = () => null;
  injected = 0;
  #agent = new Agent({ keepAlive: true });
  #server;

  async start(port) {
    this.#server = createServer((request, response) =>
      this.#serve(port, request, response).catch(() => response.destroy()),
    );
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.endpoint = `http://127.0.0.1:${this.#server.address().port}`;
  }

  async #serve(port, request, response) {
    const { method, url: path, headers } = request;
    const bytes = await buffer(request);
    const forward = async () => {
      const options = { host: "127.0.0.1", port, method, path, headers, agent: this.#agent };
      const [answer] = await once(send(options).end(bytes), "response");
      return { status: answer.statusCode, headers: answer.headers, body: await buffer(answer) };
    };
    const fault = this.chooseFault(`${method} ${path}`);
    if (fault) {
      ++this.injected;
      return fault(response, forward);
    }
    const answer = await forward();
    response.writeHead(answer.status, answer.headers).end(answer.body);
  }

  remove() {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#agent.destroy();
  }
}
