// Validates WebSocket messages against docs/reference/asyncapi.yaml.
import { asyncapi } from "./contract_files.mjs";

const messages = asyncapi.doc.components.messages;

/// The sorted names of all AsyncAPI messages of a kind: command, reply or event.
export const named = kind =>
  Object.keys(messages)
    .filter(name => name.startsWith(`${kind}.`))
    .map(name => name.slice(kind.length + 1))
    .toSorted();

const okReplies = named("reply")
  .filter(op => op !== "error")
  .map(op => `reply.${op}`);
const closeCodes = new Set(asyncapi.doc.channels.client["x-close-codes"].map(({ code }) => code));

/// Codes that `ws` reports if the node sent no close frame or no code.
const silentEnds = new Set([1005, 1006]);

function messageFault(name, value) {
  if (!Object.hasOwn(messages, name)) return `${name} is not written down`;
  const fault = asyncapi.fault(`#/components/messages/${name}/payload`, value);
  return fault && `${name}: ${fault}`;
}

/// Any command may get these errors without declaring them.
const commonErrors = new Set([
  "bad_request",
  "unknown_op",
  "hello_required",
  "bad_token",
  "token_expired",
  "forbidden",
  "user_not_found",
  "conv_not_found",
  "too_large",
  "rate_limited",
  "quota_exceeded",
  "too_many_in_flight",
  "timeout",
  "unavailable",
  "shutting_down",
  "internal",
  "upgrade_pending",
]);

function errorFault(code, op) {
  const declared = asyncapi.doc.operations[op]?.["x-errors"];
  return !declared || declared.includes(code) || commonErrors.has(code)
    ? null
    : `${op} got ${code}, but its describe has no d.error for it`;
}

/// Returns what is wrong with a client's command, or null.
export const commandFault = command => messageFault(`command.${command?.op}`, command);

/// Returns the contract violation in a server response or event, or null. `op` is the command that
/// the response belongs to. If `op` is undefined, any command's response schema may match.
export function serverFault(item, op) {
  if (item === null || typeof item !== "object") return `neither answer nor event: ${JSON.stringify(item)}`;
  if (item.ev !== undefined) return messageFault(`event.${item.ev}`, item);
  if (item.err !== undefined) return messageFault("reply.error", item) ?? errorFault(item.err.code, op);
  if (op !== undefined) return messageFault(`reply.${op}`, item);
  return okReplies.some(name => messageFault(name, item) === null)
    ? null
    : `no command has this answer: ${JSON.stringify(item)}`;
}

/// Returns what is wrong with a close code of the node, or null.
export const closeFault = code =>
  closeCodes.has(code) || silentEnds.has(code) ? null : `close code ${code} is not written down`;

/// Thrown when a WebSocket message violates docs/reference/asyncapi.yaml.
export class Broken extends Error {}

const reported = [];

/// Creates the error for a contract violation. Also makes the test process fail on exit, in case no
/// test is still waiting on the affected client.
export function broken(fault) {
  if (reported.length === 0)
    process.on("exit", () => {
      console.error(`the contract was broken:\n${reported.join("\n")}`);
      process.exitCode = 1;
    });
  if (reported.length < 20) reported.push(fault);
  return new Broken(fault);
}

/// Throws if the node's request to a webhook, a moderation webhook or a push endpoint violates the
/// schema `name`, such as `check.request`. Omit `headers` for Web Push.
export function checkOutbound(name, content, headers) {
  const fault = messageFault(name, content) ?? (headers && asyncapi.fault(messages[name].headers.$ref, headers));
  if (fault) throw broken(fault);
}
