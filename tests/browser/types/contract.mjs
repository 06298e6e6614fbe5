// Writes a program that compiles only if the package's types say what
// asyncapi.yaml and openapi.yaml say.

import { readFileSync } from "node:fs";

import { parse } from "yaml";

const componentsOf = name => parse(readFileSync(
  new URL(`../../../docs/reference/${name}.yaml`, import.meta.url), "utf8")).components;

/** `Leaves<{a: {b?: "x" | number}[]}>` is ".a[].b = x" | ".a[].b: number". The compiler's
 * error then names each leaf that only one side has. */
const PRELUDE = `
import type * as Caucus from "caucus-chat";
type Leaves<T, Path extends string = ""> =
  T extends undefined ? never
  : T extends readonly (infer Item)[] ? Leaves<Item, \`\${Path}[]\`>
  : T extends string ? string extends T ? \`\${Path}: string\` : \`\${Path} = \${T}\`
  : T extends number ? \`\${Path}: number\`
  : T extends boolean | null ? \`\${Path} = \${T}\`
  : string extends keyof T ? \`\${Path}: object\`
  : { [Key in keyof T & string]-?: Leaves<T[Key], \`\${Path}.\${Key}\`> }[keyof T & string];
type Missing<Contract, Types> = Exclude<Leaves<Contract>, Leaves<Types>>;
type None<Names extends never> = Names;
`;
/** All commands have the first three. Only some places fill the others in, but the
 * schemas do not say which. */
const IGNORED = ["op", "rid", "as", "cursor", "matches"];

function typeOf(schema) {
  const { $ref, type, properties, items, propertyNames, additionalProperties } = schema;
  if ($ref)
    return $ref.split("/").at(-1);
  if ("const" in schema || schema.enum)
    return (schema.enum ?? [schema.const]).map(value => JSON.stringify(value)).join(" | ");
  if (properties)
    return `{ ${Object.keys(properties).filter(name => !IGNORED.includes(name))
      .map(name => `${name}: ${typeOf(properties[name])}`).join("; ")} }`;
  if (items)
    return `(${typeOf(items)})[]`;
  if (propertyNames)
    return `Record<${typeOf({ type: "string", ...propertyNames })}, ${
      typeOf(additionalProperties)}>`;
  if (type)
    return [type].flat().map(name => ({ integer: "number", array: "never[]",
      object: "Record<string, unknown>" })[name] ?? name).join(" | ");
  return (schema.oneOf ?? schema.anyOf ?? schema.allOf)?.map(typeOf).join(" | ") ?? "never";
}

export function contractProgram() {
  const { schemas, messages } = componentsOf("asyncapi");
  const ops = Object.keys(messages).flatMap(name => /^command\.(.*)/.exec(name)?.[1] ?? []);
  const payload = name => typeOf(messages[name].payload);
  const checks = [
    `Exclude<Caucus.Op, ${typeOf({ enum: ops })}>`,
    `Missing<ErrorCode | ${typeOf(componentsOf("openapi").schemas.Code)}, Caucus.ErrorCode>`,
    "Missing<Extract<Event, { ev: Caucus.StoredEvent['ev'] }>, Caucus.StoredEvent>",
    ...ops.flatMap(op => [
      `Missing<${payload(`command.${op}`)}, Caucus.Fields<"${op}">>`,
      `Missing<Caucus.Fields<"${op}">, ${payload(`command.${op}`)}>`]),
    // The schema of `event.list` also allows the events that only clients get.
    ...ops.filter(op => op !== "event.list").map(
      op => `Missing<${payload(`reply.${op}`)}["ok"], Caucus.Answer<"${op}">>`)];
  return [PRELUDE,
    ...Object.entries({ ...schemas, Limits: { type: "object" } })
      .map(([name, schema]) => `type ${name} = ${typeOf(schema)};`),
    ...checks.map((check, index) => `type Check${index} = None<${check}>;`)].join("\n");
}
