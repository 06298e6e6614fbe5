// Checks docs/reference/asyncapi.yaml and docs/reference/openapi.yaml, and above all
// their hand-written parts. Needs no node.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { asyncapi, nodes, openapi, readText } from "../lib/contract/contract_files.mjs";
import { httpFault } from "../lib/contract/contract_http.mjs";

test("asyncapi.yaml has the close codes of the node", () => {
  assert.deepEqual(
    asyncapi.doc.channels.client["x-close-codes"].map(({ code }) => `${code}`),
    readText("net/protocol/close_code.hpp")
      .match(/(?<=^ {2}\w+ = )\d{4}/gm)
      .toSorted(),
  );
});

describe("docs/reference/openapi.yaml", () => {
  test("accepts valid responses and reports invalid ones", () => {
    const fault = (method, path, status, json, { body, ...headers } = {}) =>
      httpFault(method, path, body, {
        status,
        headers: new Headers({
          "content-type": `application/${status < 400 ? "" : "problem+"}json`,
          ...headers,
        }),
        text: JSON.stringify(json),
      });
    const body = JSON.stringify({ user: "ann", password: "12345678" });
    assert.equal(fault("POST", "/api/v1/register", 201, { user: "ann" }, { body }), null);
    assert.match(fault("POST", "/api/v1/register", 201, { user: 1 }, { body }), /^\/user /);
    assert.match(fault("POST", "/api/v1/register", 201, { user: "ann" }, { body: "{}" }), /'user'/);
    assert.match(fault("POST", "/api/v1/register", 418, {}), /418/);
    const problem = {
      type: "about:blank",
      title: "Service Unavailable",
      status: 503,
      detail: "x",
      code: "unavailable",
    };
    assert.equal(fault("GET", "/api/v1/route", 503, problem, { "retry-after": "1" }), null);
    assert.match(fault("GET", "/api/v1/route", 503, problem), /Retry-After/);
    assert.match(fault("GET", "/api/v1/route", 400, { ...problem, code: "?" }), /^\/code /);
    assert.equal(fault("POST", "/api/v1/logout", 200, { user: "ann" }), null);
    assert.match(fault("POST", "/api/v1/logout", 200, { user: "ann" }, { body: `{"everywhere":1}` }), /^\/everywhere /);
    assert.match(fault("GET", "/api/v1/nothing", 200, {}), /not 404/);
    assert.match(fault("PUT", "/api/v1/login", 200, {}), /405/);
    assert.equal(fault("PUT", "/api/v1/login", 405, { ...problem, status: 405 }, { allow: "POST" }), null);
    assert.match(fault("PUT", "/api/v1/login", 405, {}, { allow: "POST" }), /required/);
  });
});

for (const contract of [asyncapi, openapi])
  describe(`each part of ${contract.name}`, () => {
    const all = [...nodes(contract.doc)];

    test("that a $ref names is in the same file", () => {
      for (const [{ $ref }] of all) assert(!$ref || ($ref.startsWith("#") && contract.at($ref)), $ref);
    });

    test("is a schema that compiles", () => {
      let count = 0;
      for (const [, path] of all)
        if (/\/(payload|schema|schemas\/\w+)$/.test(path)) {
          contract.fault(path, null);
          ++count;
        }
      assert(count > 40, `only ${count}`);
    });

    test("allows new fields, and defines the required ones", () => {
      assert.doesNotMatch(readText(`docs/reference/${contract.name}`), /additionalProperties: false/);
      for (const [node, path] of all)
        for (const name of (node.properties && node.required) || [])
          assert(Object.hasOwn(node.properties, name), `${path}: ${name}`);
    });
  });
