// The tasks of the CLI: each subcommand that `caucus --help` lists, and each command of the terminal client.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { readText } from "../../tests/process/lib/contract/contract_files.mjs";
import { binary } from "../../tests/process/lib/node.mjs";
import { NEEDS_BUCKET, NEEDS_CLUSTER } from "./operation_cases.mjs";
import { operationNamed, prepareRequest } from "./requests.mjs";
import { writeSlackExport } from "./slack_export.mjs";

/** @typedef {import("./dataset.mjs").Dataset} Dataset */
/** @typedef {import("./dataset.mjs").Fields} Fields */
/** @typedef {import("./floor.mjs").Need} Need */
/** @typedef {import("./meter.mjs").Task} Task */
/** @typedef {import("./meter.mjs").Trial} Trial */
/** A case prepares a trial, or is the reason why there is none. @typedef {string | ((data: Dataset, words: string[]) => Promise<Trial>)} Case */

const program = join(dirname(binary), "caucus");

/**
 * Returns the commands that begin with `words`, such as "admin key add".
 * @param {string[]} words
 * @returns {string[]}
 */
function listSubcommands(words) {
  const [usage, rest = ""] = `${execFileSync(program, [...words, "--help"])}`.split(/^Commands:$/m);
  const [section] = rest.split("\n\n");
  const inner = [...section.matchAll(/^ {2}([a-z][\w-]*)/gm)].flatMap(([, name]) => listSubcommands([...words, name]));
  return inner.length === 0 || usage.includes("[COMMAND]") ? [words.join(" "), ...inner] : inner;
}

/** Returns the names of everything that the CLI offers. */
export const listCliCommands = () => [
  ...listSubcommands([]),
  ...[...readText("apps/caucus/chat/line_command.cpp").matchAll(/\{"(\w+)", verb::/g)].map(
    ([, name]) => `chat /${name}`,
  ),
];

/**
 * @param {string[]} args
 * @param {Need} need
 * @param {{ input?: string, codes?: number[] }} [options] `codes` are the exit codes that also mean success
 * @returns {Trial}
 */
function trialOf(args, need, { input = "", codes = [] } = {}) {
  /** @type {number[]} */
  const pids = [];
  const abort = new AbortController();
  const run = () => {
    const ending = promisify(execFile)(program, args, { maxBuffer: 2 ** 28, signal: abort.signal });
    pids.push(Number(ending.child.pid));
    ending.child.stdin?.on("error", () => {}).end(input);
    return ending.catch(({ code, stdout, stderr }) => assert(codes.includes(code), `${stdout}${stderr}`.slice(-400)));
  };
  return { need, pids, run, interrupt: () => abort.abort() };
}

/**
 * The case of an admin command that calls the operation `op`.
 * @param {string} op
 * @param {(request: Fields, data: Dataset) => unknown[]} [argsOf]
 * @param {{ codes?: number[], need?: (data: Dataset) => Need }} [options]
 * @returns {Case}
 */
const admin =
  (op, argsOf = () => [], { codes, need } = {}) =>
  async (data, words) => {
    const prepared = await prepareRequest(data, operationNamed(op));
    const args = [...words, ...argsOf(prepared.request, data).map(String), "--url", data.url, "--data", data.node.data];
    return { ...trialOf(args, { trips: 2, ...prepared.need, ...need?.(data) }, { codes }), cleanUp: prepared.cleanUp };
  };

const byName = (/** @type {Fields} */ { name }) => [name];
const byUser = (/** @type {Fields} */ { user }) => [user];

/** A request holds about this many messages, within the limit on a body. */
const MESSAGES_PER_REQUEST = 500;

/** @type {(data: Dataset) => string[]} */
const asBackend = data => ["--url", data.url, "--key", data.accounts.backend.token];

/** @type {(hasThreads: boolean) => Case} */
const importSlack = hasThreads => async data => {
  const items = data.counts.imported;
  const zip = writeSlackExport(data, { dir: data.server.dir, count: items, hasThreads });
  const args = ["import", "slack", zip, "--allow-open-registration", ...asBackend(data)];
  return trialOf(args, { trips: 6 + Math.ceil(items / MESSAGES_PER_REQUEST), items });
};

/**
 * The case of a line in the terminal client, which olga types in the large group. It includes the client's start: TCP,
 * the WebSocket handshake, `hello`, the conversations, and the group's messages.
 * @param {(data: Dataset) => string | Promise<string>} argumentsOf
 * @param {string} [user]
 * @returns {Case}
 */
const chat =
  (argumentsOf, user = "olga") =>
  async (data, [, command = ""]) => {
    const file = join(data.server.dir, "token");
    writeFileSync(file, data.accounts[user].token, { mode: 0o600 });
    const args = ["chat", "--url", data.url, "--token-file", file, "--open", data.team];
    const input = `${`${command} ${await argumentsOf(data)}`.trim()}\n`;
    return trialOf(args, { trips: 6, items: 100 }, { input });
  };

const nothing = () => "";
const newSeq = async (/** @type {Dataset} */ data) => `${await data.post("friend")}`;

/**
 * Runs `op` as olga on a new message, and returns its seq.
 * @type {(data: Dataset, op: string, fields?: Fields) => Promise<number>}
 */
async function seqAfter(data, op, fields) {
  const seq = await data.post("friend");
  await data.run(op, { conv: data.team, seq, ...fields }, "olga");
  return seq;
}

const LOCAL = "sends no request to a node";
const SAME_IMPORTER = "only its parser differs from `import slack`";

/** @type {Record<string, Case>} */
export const cliCases = {
  "admin status": admin("cluster.status", undefined, { codes: [1] }),
  "admin health": admin("http.healthz"),
  "admin explain": admin("msg.explain", ({ conv, seq }) => [conv, seq], {
    need: data => ({ items: data.counts.members }),
  }),
  "admin audit": admin("audit.list", () => ["--user", "olga"]),
  "admin settings": admin("setting.list"),
  "admin upgrade check": admin("upgrade.check", undefined, { codes: [1] }),
  "admin upgrade finish": admin("upgrade.finish"),
  "admin invite-all": admin("activation.create", undefined, { need: data => ({ items: 2 * data.counts.members }) }),
  "admin test-email": admin("email.test", ({ address }) => [address]),
  "admin reset-link": admin("reset.create", byUser),
  "admin list-second-factors": admin("second_factor.list", undefined, {
    need: data => ({ items: 2 * data.counts.members }),
  }),
  "admin remove-second-factor": admin("second_factor.remove", byUser),
  "admin token-key rotate": admin("token_key.rotate"),
  "admin sso link": admin("sso.link", ({ user, sub }) => [user, "--sub", sub]),
  "admin sso unlink": admin("sso.unlink", ({ user }) => [user, "--remove-password"]),
  "admin key add": admin("key.add", ({ name }) => [name, "--role", "member"]),
  "admin key list": admin("key.list"),
  "admin key remove": admin("key.remove", byName),
  "admin key trace": admin("key.trace", byName),
  "admin key revoke": admin("key.revoke", ({ name }) => [name, "--yes"]),
  "admin key rotate": admin("key.rotate", byName),
  "admin key retire": admin("key.retire", byName),
  "admin webhook add": admin("webhook.put", ({ name, url }) => [name, url, "--conversations", "a:none"]),
  "admin webhook list": admin("webhook.list"),
  "admin webhook rotate": admin("webhook.rotate", byName),
  "admin webhook retire": admin("webhook.retire", byName),
  "admin webhook remove": admin("webhook.remove", byName),
  "admin webhook rewind": admin("webhook.rewind", ({ name, to }) => [
    name,
    "--to",
    new Date(to).toISOString().slice(0, 16),
  ]),
  "admin erasures": admin("erasure.list"),
  "admin backup": admin("backup", ({ dir }) => ["--dir", dir]),
  "admin purge": admin("purge"),
  "admin scrub": admin("scrub.status", undefined, { need: data => ({ stored: data.records }) }),
  "admin drain": NEEDS_CLUSTER,
  "admin undrain": NEEDS_CLUSTER,
  "admin remove": NEEDS_CLUSTER,
  "admin files move": NEEDS_BUCKET,
  "admin token": LOCAL,
  "admin invite": LOCAL,
  "admin setup-link": LOCAL,
  "admin secret": LOCAL,
  "admin backup list": LOCAL,
  "admin backup verify": LOCAL,
  "admin restore": `${LOCAL}; scripts/bench/restore.sh times it`,
  "admin recover": LOCAL,
  "admin convert": LOCAL,
  load: "is itself a benchmark",
  "probe disk": LOCAL,
  "probe sockets": LOCAL,

  "import slack": importSlack(false),
  "import slack with threads": importSlack(true),
  "import mattermost": SAME_IMPORTER,
  "import redis": SAME_IMPORTER,
  "import caucus": "needs a second server",
  export: async data =>
    trialOf(["export", "--user", "olga", join(data.server.dir, data.newId()), ...asBackend(data)], {
      trips: 10,
      stored: data.records,
    }),

  chat: chat(data => data.newText()),
  "chat /list": chat(nothing, "ann"),
  "chat /open": chat(data => data.team),
  "chat /history": chat(nothing),
  "chat /who": chat(nothing),
  "chat /pins": chat(nothing),
  "chat /reply": chat(async data => `${await newSeq(data)} ${data.newText()}`),
  "chat /edit": chat(async data => `${await data.post("olga")} ${data.newText()}`),
  "chat /delete": chat(newSeq),
  "chat /stop": chat(async data => `${await data.post("friend", { stream: true })}`),
  "chat /react": chat(async data => `${await newSeq(data)} 👍`),
  "chat /unreact": chat(async data => `${await seqAfter(data, "msg.react", { reaction: "👍" })} 👍`),
  "chat /pin": chat(newSeq),
  "chat /unpin": chat(async data => `${await seqAfter(data, "msg.pin")}`),
  "chat /dm": chat(data => data.newUser()),
  "chat /new": chat(data => `group ${data.newId()} friend`),
  "chat /add": chat(data => data.newUser()),
  "chat /remove": chat(data => data.newUser(data.team)),
  "chat /role": chat(async data => `${await data.newUser(data.team)} admin`),
  "chat /title": chat(() => "Team"),
  "chat /access": chat(() => "open"),
  "chat /status": chat(() => "away"),
  "chat /join": chat(data => data.lobby),
  // Like olga, this user has no long conversation list, whose first read would hide the command's cost.
  async "chat /leave"(data, words) {
    await data.run("conv.add", { conv: data.team, members: ["outsider"] });
    return /** @type {Exclude<Case, string>} */ (chat(nothing, "outsider"))(data, words);
  },
  "chat /help": LOCAL,
  "chat /quit": LOCAL,
};

/** @returns {Task[]} */
export const cliTasks = () =>
  Object.entries(cliCases).flatMap(([name, one]) =>
    typeof one === "string" ? [] : [{ name, via: "cli", prepare: data => one(data, name.split(" ")) }],
  );
