// The rules that every write command of the web client follows, whichever view sends it. Messages (the SDK's outbox)
// and changes to messages (changes.js) are queued on top of this.

import { CaucusError } from "../client/errors.js";
import { t } from "../i18n/i18n.js";

export const offlineError = () =>
  new CaucusError("disconnected", t("The server cannot be reached. Check your connection."), { retry: true });

/**
 * Makes the client's write commands fail at once while it is offline. The SDK would retry them invisibly, and closing
 * the tab would lose them. Also sends a command only once if it is repeated while in flight, as by a double click.
 * @param {any} client
 */
export function guardWrites(client) {
  let isOffline = false;
  /** @type {{key: string, response: Promise<unknown>} | null} */
  let latest = null;
  client.on("state", (/** @type {{state: string}} */ { state }) => {
    if (state !== "connecting") isOffline = state === "waiting";
  });
  for (const method of ["_write", "join", "leave"]) {
    const send = client[method].bind(client);
    client[method] = (/** @type {unknown[]} */ ...request) => {
      if (isOffline) return Promise.reject(offlineError());
      // Only the latest command can be repeated: in "on, off, on", the third must be sent. Each call has a new `cid`.
      const key = JSON.stringify([method, request], (name, value) => (name === "cid" ? undefined : value));
      if (latest?.key === key) return latest.response;
      const response = send(...request).finally(() => {
        if (latest?.response === response) latest = null;
      });
      latest = { key, response };
      return response;
    };
  }
}
