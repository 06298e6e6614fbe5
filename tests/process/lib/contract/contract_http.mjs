// Checks HTTP requests and responses against docs/reference/openapi.yaml.
import assert from "node:assert/strict";
import { Agent, request } from "node:http";
import { globalAgent as tlsAgent } from "node:https";
import { openapi } from "./contract_files.mjs";

const routes = Object.entries(openapi.doc.paths).map(([path, methods]) => ({
  path,
  methods,
  fits: new RegExp(`^${path.replace(/\{\w+\}/g, "[^/]+")}$`),
}));

const pointer = (...keys) => `#/${keys.map(key => key.replaceAll("~", "~0").replaceAll("/", "~1")).join("/")}`;

const problem = "#/components/responses/Problem";

/// Returns the JSON pointer for an OpenAPI object: its $ref if it has one, or else the given path.
const place = (node, ...keys) => node.$ref ?? pointer(...keys);

function headerFault(headers, told) {
  for (const [name, header] of Object.entries(headers ?? {})) {
    const { required, schema } = openapi.whole(header);
    const text = told.get(name);
    if (text === null) {
      if (required) return `${name} is missing`;
      continue;
    }
    const where = `${place(header, "none")}/schema`;
    const value = schema.type === "integer" ? Number(text) : text;
    const fault = openapi.fault(where, value);
    if (fault) return `${name}: ${fault}`;
  }
  return null;
}

function contentFault(content, where, told, text) {
  if (content ? content["*/*"] : text === "") return null;
  const type = (told.get("content-type") ?? "").split(";")[0];
  if (!content?.[type]) return `a body of type '${type}'`;
  if (!type.endsWith("json")) return null;
  return openapi.fault(`${where}/content/${type.replace("/", "~1")}/schema`, JSON.parse(text));
}

/// Checks the body of a request that the node accepted.
function requestFault(asked, where, body) {
  if (body === undefined) return asked.required ? "the body is missing" : null;
  return openapi.fault(`${where}/content/application~1json/schema`, JSON.parse(body));
}

/// Returns the contract violation in a request or its response, or null. The last argument is the
/// response.
export function httpFault(method, path, body, { status, headers, text }) {
  const route = routes.find(({ fits }) => fits.test(path));
  const verb = method.toLowerCase();
  const operation = route?.methods[verb];
  if (!operation) {
    const isApi = path.startsWith("/api/");
    if (!route && !isApi) return null; // a static file of the web client
    const right = route ? 405 : 404;
    if (status !== right || (route && !headers.get("allow")))
      return `${method} answered ${status} and not ${right}, 405 with Allow`;
    return isApi ? contentFault(openapi.at(problem).content, problem, headers, text) : null;
  }
  const told = operation.responses[status];
  if (!told) return `status ${status} is not written down: ${text}`;
  const here = ["paths", route.path, verb];
  const response = openapi.whole(told);
  return (
    headerFault(response.headers, headers) ??
    contentFault(response.content, place(told, ...here, "responses", `${status}`), headers, text) ??
    (status >= 300 || !operation.requestBody
      ? null
      : requestFault(openapi.whole(operation.requestBody), place(operation.requestBody, ...here, "requestBody"), body))
  );
}

const plainAgent = new Agent({ keepAlive: true, timeout: 4000 }); // closes only idle connections

/// Sends a request without contract validation. Returns { status, headers, text }.
export function exchange(url, { method, body, headers, signal } = {}) {
  const agent = `${url}`.startsWith("https:") ? tlsAgent : plainAgent;
  const bytes = body && Buffer.from(body); // with a string, Node would send the headers as UTF-8
  const content = bytes && { "content-type": "text/plain", "content-length": bytes.length };
  return new Promise((resolve, reject) =>
    request(url, { method, signal, agent, headers: { ...content, ...headers } }, reply => {
      let text = "";
      reply
        .setEncoding("utf8")
        .on("data", piece => (text += piece))
        .on("error", reject)
        .on("end", () =>
          resolve({
            status: reply.statusCode,
            text,
            headers: { get: name => reply.headers[name.toLowerCase()] ?? null },
          }),
        );
    })
      .on("error", reject)
      .end(bytes),
  );
}

/// Like the global `fetch`, but only for text bodies, and with a third of the CPU time. Throws if
/// the response, or a request that the node accepted, violates docs/reference/openapi.yaml.
export async function fetch(url, { method = "GET", body, ...options } = {}) {
  const reply = await exchange(url, { method, body, ...options });
  const path = new URL(url).pathname;
  const fault = httpFault(method, path, body, reply);
  assert(!fault, `${method} ${path}: ${fault}`);
  const { status, headers, text } = reply;
  return { status, headers, ok: status < 300, text: async () => text, json: async () => JSON.parse(text) };
}
