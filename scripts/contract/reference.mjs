// Writes docs/reference/operations.md and health_checks.md, and the tables of docs/reference/permissions.md.
import { joinGiven, nameOf, quote, ref, usedSchemas } from "./contract.mjs";

const CALLERS = {
  anybody: "anyone",
  visitor: "anyone",
  user: "an authenticated user",
  operators: "operators",
  admin_keys: "operators, and API keys with the `admin` role",
  service_keys: "operators, and API keys with the `service` role",
};

const code = text => `\`${text}\``;
const row = cells =>
  `|${cells.map(cell => `${cell && ` ${cell.replaceAll("|", "\\|").replaceAll("\n", " ")}`} |`).join("")}`;
const table = (head, rows) =>
  rows.length > 0 && [row(head), `|${"---|".repeat(head.length)}`, ...rows.map(row)].join("\n");
const paragraphs = (...parts) => joinGiven(parts.flat(), "\n\n");
/// GitHub would give `user.info` and `UserInfo` the same anchor.
const anchorOf = name => `type-${name.toLowerCase()}`;

function range(min, max, unit = "") {
  if (max === undefined) return min > 0 && `at least ${min}${unit}`;
  return min > 0 ? `${min} to ${max}${unit}` : `at most ${max}${unit}`;
}

function typeOf(schema) {
  if (schema.$ref) return `[${nameOf(schema)}](#${anchorOf(nameOf(schema))})`;
  if ("const" in schema) return code(schema.const);
  if (schema.enum || schema.oneOf) return `one of ${(schema.enum?.map(code) ?? schema.oneOf.map(typeOf)).join(", ")}`;
  if (schema.items) return joinGiven(["list of", range(schema.minItems, schema.maxItems), typeOf(schema.items)]);
  if (typeof schema.additionalProperties === "object") return `map to ${typeOf(schema.additionalProperties)}`;
  return joinGiven(
    [
      [schema.type ?? "any JSON"].flat().join(" or "),
      range(schema.minimum, schema.maximum),
      schema.maxLength && range(schema.minLength, schema.maxLength, " bytes"),
    ],
    ", ",
  );
}

const fieldTable = (contract, objectName) =>
  table(
    ["Field", "Type", "Description"],
    contract
      .fieldsOf(objectName)
      .map(({ name, schema, isRequired }) => [
        code(isRequired ? name : `${name}?`),
        typeOf(schema),
        joinGiven([schema.description, "default" in schema && `Default: ${code(quote(schema.default))}.`]),
      ]),
  );

function operationSection(contract, operation) {
  const facts = [
    `Response: ${typeOf(ref(operation.response))}`,
    ...operation.routes.map(({ method, path }) => `HTTP: ${code(`${method} ${path}`)}`),
    ...(operation.transport === "http" ? [`Caller: ${CALLERS[operation.sender]}`] : []),
    ...operation.methods.map(({ name }) => `SDK method: ${code(name)}`),
    ...operation.rights.map(({ right, when }) => joinGiven([`Permission: ${code(right)}`, when])),
    ...operation.errors.map(error => `Error ${code(error.code)}: ${error.when}`),
  ];
  return paragraphs(
    `### ${operation.name}`,
    joinGiven([operation.summary, operation.description]),
    fieldTable(contract, operation.request),
    facts.map(fact => `- ${fact}`).join("\n"),
  );
}

function typeSection(contract, name, title = name, text = contract.schemas[name].description) {
  return paragraphs(
    `<a id="${anchorOf(name)}"></a>`,
    `### ${title}`,
    text,
    fieldTable(contract, name) || `JSON: ${typeOf(contract.schemas[name])}`,
  );
}

export function operationsPage(contract) {
  const { operations, events, schemas } = contract;
  const sections = (title, transport) => [
    title,
    ...operations
      .filter(operation => operation.transport === transport)
      .sort((first, second) => (first.name < second.name ? -1 : 1))
      .map(operation => operationSection(contract, operation)),
  ];
  const types = usedSchemas(
    [
      events.map(({ schema }) => schemas[schema]),
      operations.map(({ request, response }) => [schemas[request], ref(response)]),
    ],
    schemas,
  )
    .filter(name => !events.some(({ schema }) => schema === name))
    .sort();
  return `${paragraphs(
    "# Operations, events and types",
    "[The protocol](protocol.md) explains how operations and events work together, and lists the errors that any operation\n" +
      "can return. [Permissions](permissions.md) lists who may call each operation. Fields marked `?` are optional.",
    sections("## Commands", "any"),
    sections("## Only over a WebSocket", "websocket"),
    sections("## Only over HTTP", "http"),
    "## Events",
    events.map(({ name, schema, summary, description }) =>
      typeSection(contract, schema, `Event ${name}`, joinGiven([summary, description])),
    ),
    "## Types",
    types.map(name => typeSection(contract, name)),
  )}\n`;
}

// -- permissions.md -----------------------------------------------------------------

const SENDERS = { member: "all users", admin: "admins, services", service: "services" };
const PRIVILEGED = {
  operators: "operators",
  admin_keys: "operators, admin API keys",
  service_keys: "operators, service API keys",
};
const WORDS = {
  nothing: "",
  never: "",
  session: "connection",
  own_user: "caller's shard",
  named_user: "target user's shard",
  open_group: "none if public",
  admin_unless_open: "admin, or member if public",
  signals: "minor update",
  stores: "writes",
  takes_away: "removes",
  not_even_marks: "none (also waits for receipts)",
  always: "logged",
  unless_service: "counted",
  everyone: "logged for everyone",
  service_grant: "grant, with `as`",
};
const words = name => WORDS[name] ?? name.replace(/^with_/, "").replaceAll("_", " ");

/// Regenerates the command and HTTP operation tables in permissions.md, and the column that lists which
/// commands need each permission.
export function rightsPage({ declarations, commands }, page) {
  const ofCommands = declarations.filter(({ transport }) => transport !== "http");
  const rows = ofCommands.map(({ name, runs_at, sender, needs, effect, paged, overlap, audit }) => [
    code(name),
    ...[runs_at, SENDERS[sender], needs, effect, paged ? "yes" : "", overlap, audit].map(words),
  ]);
  const usesOf = wanted =>
    commands.flatMap(({ name, rights }) =>
      rights.filter(({ right }) => right === wanted).map(({ when }) => joinGiven([code(name), when])),
    );
  const requests = Object.entries(PRIVILEGED).map(([access, senders]) => [
    senders,
    declarations
      .filter(({ sender }) => sender === access)
      .map(({ name }) => code(name))
      .join(", "),
  ]);
  return page
    .replace(/^\| Callers \|.*(\n\|.*)*/m, table(["Callers", "[Operations](operations.md)"], requests))
    .replace(
      /^\| Command \|.*(\n\|.*)*/m,
      table(
        [
          "Command",
          "Handled by",
          "Callers",
          "Conversation role",
          "Effect",
          "Paginated",
          "Runs concurrently with",
          "Audit log",
        ],
        rows,
      ),
    )
    .replace(/^(\| \*\*(\w+)\*\* \|[^|]*\|).*/gm, (_, start, right) => `${start} ${usesOf(right).join(", ")} |`);
}

/// Shows a placeholder such as `{file}` as FILE, and links to a guide that the text names.
function checkText(text) {
  return text
    .replace(/\{(\w+)\}/g, (_, name) => name.toUpperCase())
    .replace(/docs\/(guides\/[\w.#-]*\w)/g, "[$1](../$1)");
}

function duration(seconds) {
  if (seconds % 3600 === 0) return `${seconds / 3600} h`;
  return seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`;
}

function checkSection(check) {
  return paragraphs(
    `### ${check.name}`,
    joinGiven([
      `Cause: ${checkText(check.cause)}.`,
      check.delay_s > 0 && `Reported after ${duration(check.delay_s)}.`,
      check.discounts_replicas && "The node does not count towards the fault tolerance.",
      check.forbids_stop && "`upgrade check` allows no node to stop.",
    ]),
    check.advice
      .split("\n")
      .map(step => `- To do: ${checkText(step)}.`)
      .join("\n"),
  );
}

export function healthChecksPage(checks) {
  const headings = { critical: "Critical", warning: "Warning", ok: "Advice only" };
  return `${paragraphs(
    "# Health checks",
    "[`caucus admin status`](administration.md#health-checks) reports these checks. Their names appear in its JSON " +
      "output, in the metric `caucus_health_check` and in [alerts](../guides/monitor.md#alerts). " +
      "Words in capitals, such as NODE, stand for a value.",
    Object.entries(headings).flatMap(([severity, heading]) => [
      `## ${heading}`,
      ...checks.filter(check => check.severity === severity).map(checkSection),
    ]),
  )}\n`;
}
