// The columns of the table "When access ends": each way in which content leaves the server.
import assert from "node:assert/strict";
import { call } from "../lib/back_end.mjs";
import { Client, Gone } from "../lib/client.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { WebhookReceiver } from "../lib/webhook.mjs";
import { conv } from "./scene.mjs";

const contains = (received, text) => JSON.stringify(received).includes(text);

/// Starts a long poll, and waits until the node has authenticated it. Its response goes to `responses`.
async function startLongPoll(scene, responses, ...request) {
  const hellos = () => scene.metric('command_duration_seconds_count{command="hello"}');
  const before = await hellos();
  // A poll that nothing wakes fails when the node stops.
  call(scene.node, ...request).then(
    response => responses.push(response),
    () => {},
  );
  await until("the long poll to wait", async () => responses.length > 0 || (await hellos()) > before);
}

async function webSocket(scene, account) {
  const client = await Client.open(scene.node, account, { active: false }); // an active user gets no pushes
  scene.defer(() => client.terminate());
  return {
    async delivers(text) {
      const history = await client
        .ask("msg.history", { conv })
        .catch(error => assert(error.code || error instanceof Gone, error));
      return contains([client.events, history], text);
    },
  };
}

async function http(scene, { token }) {
  let polled = [];
  return {
    prepare() {
      polled = [];
      return startLongPoll(scene, polled, token, "POST", "sync", { since: { [conv]: scene.seq }, wait_s: 30 });
    },
    confirm: () => contains(polled, conv), // a membership change may have ended the poll
    async delivers(text) {
      const reads = [{ op: "msg.history", conv }, { op: "conv.list" }, { op: "msg.search", text: "secret" }];
      return contains([polled, await call(scene.node, token, "POST", "commands", reads)], text);
    },
  };
}

async function eventFeed(scene, { token }) {
  const path = "events?types=message&after=";
  const readAll = () => call(scene.node, token, "GET", `${path}@0`);
  if ((await readAll()).status === 403) return null;
  let polled = [];
  return {
    async prepare() {
      polled = [];
      await startLongPoll(scene, polled, token, "GET", `${path}${(await readAll()).body.next}&wait_s=30`);
    },
    confirm: text => contains(polled, text),
    delivers: async text => contains([polled, await readAll()], text),
  };
}

/// The push service stalls the first secret message, and fails it after the event. The node therefore
/// has one push to retry, and later messages queued behind it.
async function push(scene, account) {
  const receiver = await Receiver.start();
  scene.defer(() => receiver.stop());
  receiver.now = scene.now;
  let respond;
  const stalled = new Promise(resolve => (respond = resolve));
  receiver.respond = () => (contains(receiver.got, "secret") ? stalled : 201);
  await scene.command(account, "push.register", receiver.browser());
  return {
    resume() {
      receiver.got = [];
      receiver.respond = () => 201;
      respond(503);
    },
    settle: () => until("all pushes to end", async () => (await scene.metric("pushes_waiting")) === 0),
    confirm: text => contains(receiver.got, text),
    // Even the conversation's id is content. A notification that the receiver cannot read might have some.
    delivers: () => receiver.got.some(({ notification }) => notification.conv || notification.fault),
  };
}

async function webhooks(scene, { user, token }) {
  const receiver = await WebhookReceiver.start();
  scene.defer(() => receiver.stop());
  const { status } = await call(scene.node, token, "PUT", `webhooks/${user}`, { url: receiver.url });
  return [401, 403].includes(status) ? null : { delivers: text => contains(receiver.events, text) };
}

/// Gets a new URL whenever the server allows it, and otherwise uses the last one.
async function fileUrls(scene, { token }) {
  const id = await upload(scene.node, scene.author.token, "a secret file", { conv });
  await scene.publish({ body: { text: "a file" }, files: [{ id }] });
  let path;
  async function prepare() {
    const { body } = await call(scene.node, token, "POST", "commands", { op: "file.link", ids: [id] });
    path = body.ok?.links[0]?.path ?? path;
  }
  return {
    prepare,
    async delivers() {
      await prepare();
      return (await (await fetch(scene.node.http + path)).text()) === "a secret file";
    },
  };
}

/// Each function opens its channel with an account's credential. It returns null if the server
/// forbids that, and otherwise a probe. Only `delivers` is required:
///
///   prepare()       runs just before an event or a deadline
///   resume()        runs just after it
///   settle()        waits until the node has nothing left to send
///   delivers(text)  whether any part of the channel yields content; `text` is the newest message
///   confirm(text)   a stricter condition, which an open channel must also meet
export const channels = {
  WebSocket: webSocket,
  HTTP: http,
  Push: push,
  "Event feed": eventFeed,
  Webhooks: webhooks,
  "File URLs": fileUrls,
};
