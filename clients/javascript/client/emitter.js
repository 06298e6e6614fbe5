// Named events with plain callbacks.

export class Emitter {
  #handlers = new Map();

  /** Returns a function that removes the handler. */
  on(name, handler) {
    if (!this.#handlers.has(name)) this.#handlers.set(name, new Set());
    this.#handlers.get(name).add(handler);
    return () => this.#handlers.get(name).delete(handler);
  }

  /** The error of a handler is reported like any uncaught error. It affects
   * neither the other handlers nor the caller. */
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
