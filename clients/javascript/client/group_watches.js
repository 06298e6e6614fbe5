// Renews the subscriptions of `watchGroup`, which the server ends at a disconnect or a `resync` event.

import { Loader } from "./loader.js";

export class GroupWatches {
  #client;
  #convs = new Set();

  constructor(client, timers) {
    this.#client = client;
    const load = ([conv]) => this.#convs.has(conv) && client.request("presence.watch", { conv });
    const loader = new Loader({ client, timers, load });
    const renew = () => this.#convs.forEach(conv => loader.request(conv));
    client.on("ready", renew);
    // The client reports a `resync` as an empty `heads` event.
    client.on("heads", ({ heads }) => Object.keys(heads).length === 0 && renew());
    client.on("removed", ({ conv }) => this.#convs.delete(conv));
  }

  async add(conv) {
    const isNew = !this.#convs.has(conv);
    this.#convs.add(conv); // before the response, so that a `remove` in the meantime takes effect
    try {
      return await this.#client.request("presence.watch", { conv });
    } catch (error) {
      if (isNew) this.#convs.delete(conv);
      throw error;
    }
  }

  remove(conv) {
    this.#convs.delete(conv);
    return this.#client.request("presence.unwatch", { conv });
  }
}
