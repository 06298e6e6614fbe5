// Extracts the translatable strings that the web client passes to `t`, `tc` and `tn`, and that the server's setting
// declarations pass to `tr`.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { parseAst } from "rollup/parseAst";

export const WEB = fileURLToPath(new URL("..", import.meta.url));
/** The gettext field that each leading argument of a translation function provides. */
const ARGUMENTS = new Map([
  ["t", ["msgid"]],
  ["tc", ["msgctxt", "msgid"]],
  ["tn", ["msgid", "msgid_plural"]],
]);

const DECLARATIONS = "../apps/caucusd/settings";
const MAIL_TEXTS = "../net/outbound/mail/mail_writer.cpp";
const CPP_STRING = /"(?:[^"\\]|\\.)*"/g;
const CPP_TRANSLATION = new RegExp(`(?<![:\\w])tr\\(((?:\\s*${CPP_STRING.source})*)(\\s*\\))?`, "g");
/** The scripts that are loaded only through admin/tabs.js. */
const ADMIN_TABS = /^admin\/(activity|groups|keys|reports|settings|tabs|users|webhooks)\b/;

export const isAdminOnly = ({ files }) =>
  [...files].every(file => file.startsWith(DECLARATIONS) || ADMIN_TABS.test(file));

/** Returns a UI string's key in a translation catalogue. */
export const keyOf = ({ msgctxt, msgid }) => (msgctxt ? `${msgctxt}\x04${msgid}` : msgid);

export const placeholdersOf = text => text.match(/\{\w+\}/g) ?? [];

export const isTranslation = node => node.type === "CallExpression" && ARGUMENTS.has(node.callee.name);

/** Lists the web client's scripts, excluding the symbolic links to the SDK. */
function listScripts(directory = "") {
  return readdirSync(join(WEB, directory), { withFileTypes: true })
    .flatMap(entry => {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) return ["node_modules", "bundler"].includes(path) ? [] : listScripts(path);
      return entry.isFile() && path.endsWith(".js") ? path : [];
    })
    .sort();
}

function walk(node, ancestors, visit) {
  visit(node, ancestors);
  ancestors.push(node);
  for (const child of Object.values(node).flat()) if (child?.type) walk(child, ancestors, visit);
  ancestors.pop();
}

/** Calls `visit(node, ancestors, file)` for each node of each script's syntax tree. */
export function visitScripts(visit) {
  for (const file of listScripts())
    walk(parseAst(readFileSync(join(WEB, file), "utf8")), [], (node, ancestors) => visit(node, ancestors, file));
}

function readLiteral(node, file) {
  if (node?.operator === "+") return readLiteral(node.left, file) + readLiteral(node.right, file);
  if (typeof node?.value !== "string") throw new Error(`${file}: a text to translate must be a string literal`);
  return node.value;
}

function checkValues(call, { msgid, msgid_plural = "" }, file) {
  const values = call.arguments[call.callee.name === "tn" ? 3 : ARGUMENTS.get(call.callee.name).length];
  if (values && !values.properties) return; // only object literals can be checked
  const given = (values?.properties ?? []).map(({ key }) => `{${key?.name}}`);
  const missing = placeholdersOf(msgid + msgid_plural).find(
    name => !given.includes(name) && !(msgid_plural && name === "{count}"),
  );
  if (missing) throw new Error(`${file}: "${msgid}" gets no value for ${missing}`);
}

export function listDeclarations() {
  const names = readdirSync(join(WEB, DECLARATIONS)).filter(name => name.endsWith(".cpp"));
  return names.sort().map(name => join(DECLARATIONS, name));
}

function readDeclaredTexts(file) {
  return [...readFileSync(join(WEB, file), "utf8").matchAll(CPP_TRANSLATION)].map(([, literals, end]) => {
    if (!end) throw new Error(`${file}: a text to translate must be a string literal`);
    return literals
      .match(CPP_STRING)
      .map(literal => JSON.parse(literal))
      .join("");
  });
}

/** Returns the texts of the server's emails, like `extractMessages`. The web client does not load them. */
export function extractMailMessages() {
  const messages = readDeclaredTexts(MAIL_TEXTS).map(msgid => ({
    msgctxt: "email",
    msgid,
    files: new Set([MAIL_TEXTS]),
  }));
  return new Map(messages.map(message => [keyOf(message), message]));
}

/** Returns all translatable strings as a Map: key -> {msgctxt, msgid, msgid_plural, files}. */
export function extractMessages() {
  const messages = new Map();
  visitScripts((node, ancestors, file) => {
    if (!isTranslation(node)) return;
    const message = Object.fromEntries(
      ARGUMENTS.get(node.callee.name).map((name, index) => [name, readLiteral(node.arguments[index], file)]),
    );
    if (!ancestors.some(one => /Function/.test(one.type) || one.static === false))
      throw new Error(`${file}: "${message.msgid}" is translated at import, before the language is known`);
    checkValues(node, message, file);
    const known = messages.get(keyOf(message)) ?? { ...message, files: new Set() };
    if (known.msgid_plural !== message.msgid_plural)
      throw new Error(`${file}: "${message.msgid}" has another plural elsewhere`);
    known.files.add(file);
    messages.set(keyOf(message), known);
  });
  for (const file of listDeclarations())
    for (const msgid of readDeclaredTexts(file)) {
      const message = { msgctxt: "setting", msgid, files: new Set([file]) };
      messages.set(keyOf(message), message);
    }
  return messages;
}
