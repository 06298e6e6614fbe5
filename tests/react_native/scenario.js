// What a mobile app does with the SDK. phone.mjs runs this scenario and checks its result.

import { CaucusClient, keyValueStores } from "caucus-chat";

/** Large enough for several chunks. */
const CONTENT = "0123456789茶".repeat(30_000);

function makeAsyncStorage() {
  const items = new Map();
  return {
    getItem: async key => items.get(key) ?? null,
    setItem: async (key, value) => items.set(key, value),
    removeItem: async key => items.delete(key),
  };
}

async function* generateText() {
  yield "茶🎉";
  yield " streamed";
}

async function sendFile(client, conv) {
  const blob = new Blob([CONTENT], { type: "text/plain" });
  const aborter = new AbortController();
  const options = { name: "茶.txt", signal: aborter.signal };
  const file = await client.upload(conv, blob, options);
  await client.send(conv, { text: "file" }, { files: [file] });
  const { links } = await client.fileLinks([file.id]);
  aborter.abort();
  return {
    isFileIntact: (await (await fetch(links[0].url)).text()) === CONTENT,
    abortError: await client.upload(conv, blob, options).catch(error => error.name),
  };
}

/** `watch(client, conv, onChange)` must call `onChange` with each snapshot of the conversation. */
export async function runScenario({ url, token, clients }, watch) {
  const [items, errors] = [makeAsyncStorage(), []];
  const stores = keyValueStores(items, "chat");
  const start = options => {
    const client = new CaucusClient({ url, token, ...stores, ...options });
    client.on("error", ({ code, message }) => code === "storage_failed" && errors.push(message));
    clients.push(client);
    return client;
  };
  const waitForText = (client, conv, text) =>
    new Promise(resolve =>
      watch(client, conv, snapshot => {
        const texts = snapshot?.messages.map(({ body }) => body.text);
        if (texts?.includes(text)) resolve(texts);
      }),
    );

  const first = start();
  await first.connect();
  const { conv } = await first.create({ kind: "direct", members: ["bob"] });
  const upload = await sendFile(first, conv);
  await waitForText(first, conv, "file");
  await first.cache.flush();
  first.close();
  first.send(conv, { text: "offline" });
  await stores.storage.update(records => records); // waits for the writes in flight

  const second = start({ storage: keyValueStores(items, "chat").storage });
  const early = second.send(conv, { text: "early" });
  const cached = await waitForText(second, conv, "file");
  second.connect();
  await early;
  await second.stream(conv, generateText());
  return { errors, cached, texts: await waitForText(second, conv, "茶🎉 streamed"), ...upload };
}
