// An AI assistant that streams answers to direct messages and mentions from any OpenAI-compatible API. See
// docs/guides/streams.md for how to run it.
import { CaucusClient, waitForDecision } from "caucus-chat";
import WebSocket from "ws";

const {
  CAUCUS_URL = "http://127.0.0.1:8080",
  CAUCUS_KEY,
  OPENAI_BASE_URL,
  OPENAI_API_KEY,
  MODEL,
  RESUME = "replace",
} = process.env;
/** The server deduplicates by `cid` for 7 days, so older questions are skipped to avoid answering them twice. */
const RECENT_MS = 6 * 24 * 60 * 60 * 1000;
const bot = new CaucusClient({ url: `${CAUCUS_URL.replace("http", "ws")}/ws`, token: CAUCUS_KEY, WebSocket });
/** Unlike `bot.history`, this waits for a reconnect. */
const history = (conv, range) => bot.persist("msg.history", { conv, ...range });

/** Streams the model's answer. `written` is the text that was already sent before a restart. */
async function* askModel(conv, seq, written) {
  const page = await history(conv, { before: seq + 1, limit: 20 });
  const messages = page.messages
    .filter(({ body }) => typeof body?.text === "string" && body.text)
    .map(({ from, body }) => ({ role: from === bot.me ? "assistant" : "user", content: body.text }));
  if (written) messages.push({ role: "assistant", content: written });
  const response = await fetch(`${OPENAI_BASE_URL}/chat/completions`, {
    method: "POST",
    body: JSON.stringify({ model: MODEL, messages, stream: true }),
    headers: { "Content-Type": "application/json", Authorization: `Bearer ${OPENAI_API_KEY}` },
  });
  if (!response.ok) throw new Error(await response.text());
  let rest = "";
  for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + text).split("\n");
    rest = lines.pop();
    for (const line of lines.filter(line => /^data: ?{/.test(line))) {
      const { choices, error } = JSON.parse(line.slice("data:".length));
      if (error) throw new Error(error.message);
      yield choices[0]?.delta?.content ?? "";
    }
  }
}

/**
 * Asks for approval, because deletion cannot be undone. After a restart, the idempotency key (`cid`) returns the same
 * approval message, including any decision made in the meantime.
 */
async function cleanUp(conv, { seq, from }) {
  const approval = await bot.send(conv, { text: "Delete my recent answers here?" }, [], {
    cid: `approval-${seq}`,
    once: true,
    for: [from],
    actions: [
      { id: "delete", label: "Delete them" },
      { id: "keep", label: "Keep them" },
    ],
  });
  if ((await waitForDecision(bot, approval)).action !== "delete") return;
  for (const message of (await history(conv, { before: seq })).messages)
    if (message.from === bot.me && message.stream) await bot.deleteMessage(conv, message.seq, { id: message.id });
}

// The `cid` is derived from the question's seq, so calling this twice never produces two answers.
async function answer(conv, question) {
  const { seq, body } = question;
  if (/^(@\S+ )?clean up$/i.test(body.text)) return cleanUp(conv, question);
  await bot.stream(conv, written => askModel(conv, seq, written), { cid: `answer-${seq}`, resume: RESUME });
}

function isQuestion({ conv, from, ts, body, stream, actions, mentions }) {
  if (from === bot.me || !body || stream || actions) return false; // streams and buttons come from other bots
  return ts > bot.nodeTime() - RECENT_MS && (conv.startsWith("d:") || mentions?.includes(bot.me));
}

/** Starts the answers to all new questions. The read receipt moves only past finished
 * answers, so a restart continues at the first unfinished one. */
async function startAnswers(conv, progress) {
  const { read, log } = await bot.known(conv);
  for (progress.started ??= read; progress.started < log.head; ) {
    const { messages, to_seq } = await history(conv, { after: progress.started, seen: log.head });
    const answers = messages.filter(isQuestion).map(question => answer(conv, question).catch(console.error));
    progress.started = to_seq;
    progress.finished = Promise.all([progress.finished, ...answers]).then(() => bot.markRead(conv, to_seq));
  }
}

const progressByLog = new WeakMap(); // keyed by log, because a restore from backup replaces the log
function serve({ conv, log }) {
  const progress = progressByLog.get(log) ?? { reading: Promise.resolve() };
  progressByLog.set(log, progress);
  progress.reading = progress.reading.then(() => startAnswers(conv, progress)).catch(console.error);
}

bot.on("messages", ({ conversation }) => serve(conversation));
bot.on("ready", () => bot.loadAllConversations().then(() => bot.conversations.forEach(serve), console.error));
bot.on("state", ({ state, error }) => console.log(state, error?.message ?? ""));
bot.connect();
