// Reads asyncapi.yaml and openapi.yaml, and validates values with them.
//
// Each test file is a process of its own, and would need over a second to parse
// them and to compile their schemas. So the results are kept in node_modules/.cache.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

const require = createRequire(import.meta.url);
const root = new URL("../../../../", import.meta.url);

/// Returns a file of the repository as text.
export const readText = path => readFileSync(new URL(path, root), "utf8");

/// Returns the cache key for a repository file. The key changes when that file or this module changes.
const cacheOf = path =>
  createHash("sha256")
    .update(readFileSync(new URL(path, root)))
    .update(readFileSync(new URL(import.meta.url)))
    .digest("hex");

/// Loads a module from the cache. On a cache miss, `makeText` generates the module's source.
function loadCached(name, makeText) {
  const file = fileURLToPath(new URL("../../node_modules/.cache/", import.meta.url)) + name;
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, makeText());
    renameSync(`${file}.${process.pid}`, file);
  }
  return require(file);
}

/// Reads a YAML file.
export const parsed = path =>
  loadCached(`${cacheOf(path)}/doc.json`, () => JSON.stringify(require("yaml").parse(readText(path))));

/// Returns a function that compiles a schema in `doc` to the source of a validator module.
function makeCompiler(doc) {
  const Ajv = require("ajv/dist/2020.js");
  const ajv = new Ajv({
    strict: true,
    strictTypes: false,
    strictRequired: false,
    formats: { binary: true, int64: true },
    validateSchema: false,
    inlineRefs: false,
    code: { optimize: false, source: true },
  });
  // Declare the non-schema keys, which Ajv would otherwise reject as unknown keywords.
  ajv.addVocabulary([
    "asyncapi",
    "openapi",
    "info",
    "defaultContentType",
    "servers",
    "tags",
    "channels",
    "operations",
    "paths",
    "components",
    "discriminator",
    "x-omitempty",
  ]);
  ajv.addSchema(strict(structuredClone(doc)), "doc");
  return pointer => {
    const check = ajv.getSchema(`doc${pointer}`);
    if (!check) throw new Error(`no schema at ${pointer}`);
    return require("ajv/dist/standalone")(ajv, check);
  };
}

/// Forbids unknown fields in all schemas, so that tests detect undocumented fields. The published
/// schemas allow unknown fields for forward compatibility.
function strict(doc) {
  for (const [node, path] of nodes(doc))
    if (node.type === "object" && node.properties && !path.endsWith("Request")) node.additionalProperties ??= false;
  return doc;
}

class Contract {
  #cache;
  #compile;
  #compiled = new Map();

  constructor(name) {
    this.name = name;
    this.doc = parsed(`docs/reference/${name}`);
    this.#cache = cacheOf(`docs/reference/${name}`);
  }

  /// Returns the value at a JSON pointer such as `#/components/schemas/User`.
  at(pointer) {
    return pointer
      .split("/")
      .slice(1)
      .reduce((node, key) => node?.[key.replaceAll("~1", "/").replaceAll("~0", "~")], this.doc);
  }

  /// Returns `node`, or the object that it refers to.
  whole(node) {
    return node?.$ref ? this.at(node.$ref) : node;
  }

  /// Returns the payload schema of the AsyncAPI message `name`.
  payload(name) {
    return this.whole(this.doc.components.messages[name].payload);
  }

  /// Returns what is wrong with `value`, or null. Compiles a schema at its
  /// first use.
  fault(pointer, value) {
    let check = this.#compiled.get(pointer);
    if (!check) {
      check = loadCached(`${this.#cache}/${encodeURIComponent(pointer)}.cjs`, () =>
        (this.#compile ??= makeCompiler(this.doc))(pointer),
      );
      this.#compiled.set(pointer, check);
    }
    return check(value) ? null : words(check.errors, value);
  }
}

/// Describes the innermost validation error. The outer errors add no information.
function words(errors, value) {
  const found = errors.reduce((best, one) => (one.instancePath.length > best.instancePath.length ? one : best));
  const { instancePath, message, params } = found;
  const text = JSON.stringify(value) ?? "nothing";
  return `${instancePath || "/"} ${message} ${JSON.stringify(params)} in ${
    text.length > 300 ? `${text.slice(0, 300)}...` : text
  }`;
}

export const asyncapi = new Contract("asyncapi.yaml");
export const openapi = new Contract("openapi.yaml");

/// Yields every object and array inside `node`, each with its JSON pointer.
export function* nodes(node, path = "#") {
  if (node === null || typeof node !== "object") return;
  yield [node, path];
  for (const [key, value] of Object.entries(node))
    yield* nodes(value, `${path}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`);
}
