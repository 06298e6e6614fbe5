// A minimal event emitter.

export class Emitter {
  #handlers = new Map();

  /** Returns a function that removes the handler. */
  on(name, handler) {
    if (!this.#handlers.has(name)) this.#handlers.set(name, new Set());
    this.#handlers.get(name).add(handler);
    return () => this.#handlers.get(name).delete(handler);
  }

  hasHandler(name) {
    return this.#handlers.get(name)?.size > 0;
  }

  /** An exception in a handler is reported as an uncaught error. It affects neither other handlers nor the caller. */
  emit(name, detail) {
    for (const handler of this.#handlers.get(name) ?? [])
      try {
        handler(detail);
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
  }
}
