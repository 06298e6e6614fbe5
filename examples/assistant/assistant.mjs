// Answers direct messages and mentions word by word, with any OpenAI-compatible
// service. docs/guides/streams.md says how to start it.
import { CaucusClient, waitForDecision } from "caucus-chat";
import WebSocket from "ws";

const { CAUCUS_URL = "http://127.0.0.1:8080", CAUCUS_KEY, OPENAI_BASE_URL, OPENAI_API_KEY, MODEL,
        RESUME = "replace" } = process.env;
/** After a restart, older questions stay as they are. */
const RECENT_MS = 60 * 60 * 1000;
const bot = new CaucusClient({ url: `${CAUCUS_URL.replace("http", "ws")}/ws`, token: CAUCUS_KEY, WebSocket });

/** `written`: the beginning of the answer, from before a restart. */
async function* askModel(conv, seq, written) {
  const page = await bot.history(conv, { before: seq + 1, limit: 20 });
  const messages = page.messages.filter(({ body }) => typeof body?.text === "string" && body.text)
    .map(({ from, body }) => ({ role: from === bot.me ? "assistant" : "user", content: body.text }));
  if (written) messages.push({ role: "assistant", content: written });
  const response = await fetch(`${OPENAI_BASE_URL}/chat/completions`, {
    method: "POST", body: JSON.stringify({ model: MODEL, messages, stream: true }),
    headers: { "Content-Type": "application/json", Authorization: `Bearer ${OPENAI_API_KEY}` } });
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

/** A deletion cannot be undone, so it needs an approval. After a restart, the `cid` finds the
 * same buttons again, and their decision if somebody has clicked in the meantime. */
async function cleanUp(conv, { seq, from }) {
  const approval = await bot.send(conv, { text: "Delete my recent answers here?" }, [], {
    cid: `approval-${seq}`, once: true, for: [from],
    actions: [{ id: "delete", label: "Delete them" }, { id: "keep", label: "Keep them" }] });
  if ((await waitForDecision(bot, approval)).action !== "delete") return;
  for (const message of (await bot.history(conv, { before: seq })).messages)
    if (message.from === bot.me && message.stream) await bot.deleteMessage(conv, message.seq);
}

// The `cid` names the question, so a second call never makes a second answer.
async function answer(conv, question) {
  const { seq, body } = question;
  if (/^(@\S+ )?clean up$/i.test(body.text)) return cleanUp(conv, question);
  await bot.stream(conv, written => askModel(conv, seq, written), { cid: `answer-${seq}`, resume: RESUME });
}

function answerQuestions(conv, messages) {
  for (const message of messages) {
    const { from, body, stream, actions, mentions } = message;
    if (from === bot.me || !body || stream || actions) continue; // the last two: another assistant
    if (conv.startsWith("d:") || mentions?.includes(bot.me)) answer(conv, message).catch(console.error);
  }
}

async function answerRecentQuestions() {
  const since = bot.nodeTime() - RECENT_MS;
  const recent = [...bot.conversations.values()].filter(({ activeAt }) => activeAt > since);
  // Later messages come as events, so note the heads before the first wait.
  for (const [conv, head] of recent.map(({ conv, log }) => [conv, log.head])) {
    const { messages } = await bot.history(conv, { before: head + 1, limit: 20 });
    answerQuestions(conv, messages.filter(({ ts }) => ts > since));
  }
}

bot.on("messages", ({ conversation, messages }) => answerQuestions(conversation.conv, messages));
const stopListening = bot.on("ready", () => {
  stopListening(); // after a reconnect, our answers are still running
  answerRecentQuestions().catch(console.error);
});
bot.on("state", ({ state, error }) => console.log(state, error?.message ?? ""));
bot.connect();
