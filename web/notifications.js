// Notifications while the person is away, by Web Push. The browser's
// push service wakes `push_worker.js`.

import { fetchJson } from "./client/http.js";
import { BASE, keyOf } from "./base_url.js";
import { t } from "./i18n/i18n.js";
import { nodes } from "./nodes.js";

const DEVICE_KEY = keyOf("device");
const WORKER = `${BASE}/push_worker.js`;

/** This browser's name among the user's devices. The first call creates it. */
function deviceName(storage) {
  const known = storage.getItem(DEVICE_KEY);
  if (known) return known;
  const fresh = `web-${crypto.randomUUID()}`;
  storage.setItem(DEVICE_KEY, fresh);
  return fresh;
}

async function nodeKey() {
  const { key } = await fetchJson(nodes.repeating(fetch), "/api/v1/push/key");
  return key;
}

export class Notifications {
  #client;
  #workers;
  #ask;
  #key;
  #storage;

  /** The options replace parts of the browser in tests. */
  constructor(
    client,
    {
      workers = navigator.serviceWorker,
      ask = () => Notification.requestPermission(),
      key = nodeKey,
      storage = localStorage,
    } = {},
  ) {
    this.#client = client;
    this.#workers = workers;
    this.#ask = ask;
    this.#key = key;
    this.#storage = storage;
  }

  async #subscription() {
    const worker = await this.#workers?.getRegistration(WORKER);
    return (await worker?.pushManager?.getSubscription()) ?? null;
  }

  /** Resolves to those that the worker shows now. */
  async listShown() {
    const worker = await this.#workers?.getRegistration(WORKER);
    return (await worker?.getNotifications?.()) ?? [];
  }

  async sendTest() {
    await this.keepOn();
    await this.#client.request("push.test", { device: deviceName(this.#storage) }).catch(error => {
      throw error.code !== "refused"
        ? error
        : new Error(t("The test notification failed: {reason}", { reason: error.message }));
    });
  }

  async isOn() {
    return (await this.#subscription()) !== null;
  }

  /** Turns notifications on if they are off, and off if they are on. Returns
   * whether they are on now. Errors have a text for people. */
  async toggle() {
    if (await this.isOn()) {
      await this.turnOff();
      return false;
    }
    await this.turnOn();
    return true;
  }

  async turnOn() {
    // Browsers have service workers only over HTTPS and on localhost.
    if (!this.#workers) throw new Error(t("This browser cannot show notifications for this page."));
    if ((await this.#ask()) !== "granted")
      throw new Error(t("Your browser does not allow notifications from this page."));
    await this.#workers.register(WORKER);
    const { pushManager } = await this.#workers.ready;
    const subscription = await pushManager.subscribe({
      userVisibleOnly: true,
      applicationServerKey: await this.#key(),
    });
    try {
      await this.#register(subscription);
    } catch (error) {
      await subscription.unsubscribe(); // else `toggle` would take it for on
      throw error;
    }
  }

  async #register(subscription) {
    const {
      endpoint,
      keys: { p256dh, auth },
    } = subscription.toJSON();
    await this.#client.request("push.register", {
      device: deviceName(this.#storage),
      kind: "webpush",
      url: endpoint,
      p256dh,
      auth,
      // Only Chromium keeps a subscription after pushes that show nothing.
      ...(globalThis.navigator?.userAgentData && { clears: true }),
    });
  }

  /** Registers this device again, if notifications are on. A new password makes
   * the node forget all devices, and the browser may have got another push
   * address while no page was open. */
  async keepOn() {
    const subscription = await this.#subscription();
    if (subscription) await this.#register(subscription);
  }

  /** Works without a connection too: then the node learns from the push service
   * at its next push. */
  async turnOff() {
    const subscription = await this.#subscription();
    if (!subscription) return;
    await subscription.unsubscribe();
    await this.#client.request("push.unregister", { device: deviceName(this.#storage) }).catch(() => {});
  }
}
