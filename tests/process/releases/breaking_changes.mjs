// Finds breaking changes between two versions of the API contract. The check is conservative: it
// also reports a schema that was rewritten with the same meaning. Tools such as oasdiff do not read
// both OpenAPI and AsyncAPI.
import { isDeepStrictEqual } from "node:util";

/// Keys that the comparison ignores. They include `x-caucus`, which only our tests read, so a
/// route's rate-limit cost may change between releases.
const prose = new Set([
  "description",
  "summary",
  "title",
  "example",
  "examples",
  "tags",
  "deprecated",
  "means",
  "x-enum-descriptions",
  "x-caucus",
]);
/// Schema keywords whose lists may grow or be reordered without breaking clients.
const openLists = new Set(["enum", "oneOf", "anyOf", "parameters", "security", "x-close-codes"]);
/// Keywords that restrict a value.
const restricts = new RegExp(
  "^(type|const|enum|pattern|format|items|uniqueItems|multipleOf" +
    "|(min|max|exclusive|dependent).*|(all|any|one)Of|not|if|then|else|propertyNames" +
    "|additionalProperties|security)$",
);
/// Schema keywords whose child keys are arbitrary names, such as field names, rather than further keywords.
const maps = new Set(["properties", "paths", "channels", "messages", "mapping"]);
/// The messages that clients and backends send to a node.
const inputs = /^command\.|^check\.answer$/;

/// Replaces each $ref by its target.
function resolve(files, file, node) {
  if (Object(node) !== node) return node;
  if (Array.isArray(node)) return node.map(item => resolve(files, file, item));
  const { $ref, ...own } = node;
  for (const key in own) own[key] = resolve(files, file, own[key]);
  if (!$ref) return own;
  const [name, pointer] = $ref.split("#/");
  const target = pointer.split("/").reduce((parent, key) => parent[key], files[name || file]);
  return { ...resolve(files, name || file, target), ...own };
}

/// The parts of a contract that clients and backends rely on.
function surface(files) {
  return {
    channels: resolve(files, "asyncapi.yaml", files["asyncapi.yaml"].channels),
    securitySchemes: files["openapi.yaml"].components.securitySchemes,
    security: files["openapi.yaml"].security,
    paths: resolve(files, "openapi.yaml", files["openapi.yaml"].paths),
  };
}

const agrees = (...args) => compare(...args).next().done;
const requiredNames = value => [value || []].flat(); // `required` is a list of names or a boolean

/// Compares one schema keyword. If `isInput` is true, clients send the value, so its constraints
/// may only be relaxed.
function* compareKeyword(key, was, is, path, isInput) {
  if (key === "required") {
    const [all, part] = (isInput ? [was, is] : [is, was]).map(requiredNames);
    for (const name of part.filter(each => !all.includes(each)))
      yield `${path} has ${isInput ? "gained" : "lost"} ${name}`;
  } else if (
    key === "parameters" &&
    is?.some(({ name, required }) => required && !was?.some(old => old.name === name))
  ) {
    yield `${path} has a new required one`;
  } else if (was === undefined) {
    if (isInput && (restricts.test(key) || is.required === true)) yield `${path} is new`;
  } else if (is === undefined) {
    if (!isInput || !restricts.test(key)) yield `${path} is gone`;
  } else if (/^(min|max)/.test(key)) {
    if (isInput && (key.startsWith("min") ? is > was : is < was)) yield `${path} is stricter`;
  } else if (key === "type" && isInput) {
    if (![was].flat().every(type => [is].flat().includes(type))) yield `${path} has changed`;
  } else if (openLists.has(key)) {
    // In server output, a new object variant is compatible, because clients ignore unknown events. Any
    // other new type, such as null in place of a string, breaks clients.
    if (!isInput && key.endsWith("Of"))
      for (const { type } of is)
        if (type && type !== "object" && !was.some(old => isDeepStrictEqual(old.type, type)))
          yield `${path} may now be ${type}`;
    for (const [i, item] of was.entries())
      if (!is.some(other => agrees(item, other, path, isInput)))
        yield `${path}/${Object(item) === item ? i : item} is gone or has changed`;
  } else if (maps.has(key)) {
    for (const name in was) yield* compare(was[name], is[name], `${path}/${name}`, isInput || inputs.test(name));
  } else {
    yield* compare(was, is, path, isInput);
    // Compare `not` and `if` in both directions, because loosening them can make the whole schema stricter.
    if (isInput && (key === "not" || key === "if")) yield* compare(is, was, path, isInput);
  }
}

function* compare(was, is, path, isInput) {
  if (isDeepStrictEqual(was, is)) return;
  if (Object(was) !== was || Object(is) !== is || was.length !== is.length)
    return yield `${path} ${is === undefined ? "is gone" : "has changed"}`;
  for (const key of Object.keys({ ...was, ...is }))
    if (!prose.has(key) && was[key] !== is[key])
      yield* compareKeyword(
        key,
        was[key],
        is[key],
        `${path}/${key}`,
        isInput || ["requestBody", "parameters", "security"].includes(key),
      );
}

/// Returns one sentence for each change. Both arguments map "asyncapi.yaml" and
/// "openapi.yaml" to the parsed files.
export const breakingChanges = (released, current) => [...compare(surface(released), surface(current), "", false)];
