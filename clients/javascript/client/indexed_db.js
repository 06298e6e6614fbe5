// Implements `ClientStorage` (see caucus.d.ts) with IndexedDB.

import { checkType } from "./warnings.js";

const STORE = "records";

function openDatabase(name) {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

function writeDifference(store, before, after) {
  for (const key of before.keys()) if (!after.has(key)) store.delete(key);
  for (const [key, value] of after) if (value !== before.get(key)) store.put(value, key);
}

function runTransaction(database, change) {
  return new Promise((resolve, reject) => {
    const transaction = database.transaction(STORE, "readwrite");
    const store = transaction.objectStore(STORE);
    const [keys, values] = [store.getAllKeys(), store.getAll()];
    values.onsuccess = () => {
      const before = new Map(keys.result.map((key, i) => [key, values.result[i]]));
      try {
        const after = change(before);
        writeDifference(store, before, after);
        transaction.oncomplete = () => resolve(after);
      } catch (error) {
        // `put` throws if the browser cannot store a value's type.
        reject(error);
        transaction.abort();
      }
    };
    transaction.onabort = () => reject(transaction.error);
  });
}

/**
 * Opens a new IndexedDB connection per update: Safari closes idle ones, and a browser may delete the database at any
 * time.
 */
export function indexedDbStorage(name) {
  checkType({}, "name in indexedDbStorage(name)", name, "string");
  return {
    async update(change) {
      const database = await openDatabase(name);
      return runTransaction(database, change).finally(() => database.close());
    },
  };
}
