// Keeps the outbox and the offline cache in a key-value store, such as React Native's AsyncStorage.

/** Reads a JSON item. A corrupt item is removed, so that it causes only one error. */
async function readJson(items, key) {
  const text = await items.getItem(key);
  try {
    return JSON.parse(text ?? null);
  } catch (error) {
    await items.removeItem(key);
    throw error;
  }
}

/**
 * Implements `ClientStorage`. Each record is a separate item, because Android limits the size of an item. The store has
 * no transactions, so an index item lists the records and states whether the last update was completed.
 */
class KeyValueCache {
  #items;
  #index;
  /** A copy of the stored records, or null if they must be read. */
  #records = null;
  #queue = Promise.resolve();

  constructor(items, index) {
    this.#items = items;
    this.#index = index;
  }

  update(change) {
    const result = this.#queue.then(async () => {
      const before = this.#records ?? (await this.#read());
      const after = change(before);
      this.#records = null;
      if (after !== before) await this.#write(before, after);
      this.#records = after;
      return after;
    });
    this.#queue = result.catch(() => {});
    return result;
  }

  #keyOf(record) {
    return `${this.#index}/${record}`;
  }

  async #read() {
    const { keys = [], isComplete } = (await readJson(this.#items, this.#index)) ?? {};
    const results = await Promise.allSettled(keys.map(async key => this.#items.getItem(this.#keyOf(key))));
    if (isComplete && results.every(({ value }) => typeof value === "string"))
      return new Map(keys.map((key, i) => [key, results[i].value]));
    for (const key of keys) await this.#items.removeItem(this.#keyOf(key));
    return new Map();
  }

  async #write(before, after) {
    const keys = [...new Set([...before.keys(), ...after.keys()])];
    await this.#items.setItem(this.#index, JSON.stringify({ keys }));
    for (const key of keys)
      if (!after.has(key)) await this.#items.removeItem(this.#keyOf(key));
      else if (after.get(key) !== before.get(key)) await this.#items.setItem(this.#keyOf(key), after.get(key));
    await this.#items.setItem(this.#index, JSON.stringify({ keys: [...after.keys()], isComplete: true }));
  }
}

export function keyValueStores(items, name) {
  const hasMethods = ["getItem", "setItem", "removeItem"].every(method => typeof items?.[method] === "function");
  if (!hasMethods || typeof name !== "string")
    throw new TypeError("keyValueStores needs an object with getItem, setItem and removeItem, and a name");
  const outbox = `${name}/outbox`;
  return {
    storage: new KeyValueCache(items, `${name}/cache`),
    outboxStore: {
      load: () => readJson(items, outbox),
      save: messages => items.setItem(outbox, JSON.stringify(messages)),
    },
  };
}
