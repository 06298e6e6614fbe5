// A page object for the web client in any browser engine. It observes the page through a driver, and
// acts through the Desktop's keyboard and mouse.

import { until } from "../../process/lib/wait.mjs";

/** Runs in the browser before the web client's script. The record of errors survives reloads. */
export function instrumentPage() {
  const record = error => sessionStorage.setItem("errors", `${sessionStorage.errors ?? ""}${error}\n${error?.stack}\n`);
  addEventListener("error", ({ error, message }) => record(error ?? message));
  addEventListener("unhandledrejection", ({ reason }) => record(reason));
  addEventListener("securitypolicyviolation", event =>
    record(`${event.violatedDirective} blocked ${event.blockedURI}`),
  );
  console.error = record;
  addEventListener("mousemove", ({ screenX, screenY, clientX, clientY }) => {
    window.viewportOrigin = { x: screenX - clientX, y: screenY - clientY };
  });
  window.findElement = (selector, text = "") =>
    [...document.querySelectorAll(selector)].findLast(
      node => node.getClientRects().length > 0 && `${node.textContent} ${node.ariaLabel}`.includes(text),
    );
}

export class Tab {
  #driver;
  #desktop;
  /** The screen position of the viewport's top left corner. */
  #origin;

  constructor(driver, desktop) {
    this.#driver = driver;
    this.#desktop = desktop;
  }

  async open(url) {
    await this.#driver.open(url);
    let moves = 0;
    this.#origin = await until("a mouse event", async () => {
      await this.#desktop.moveMouse({ x: 400 + (++moves % 2), y: 400 });
      return this.run(() => window.viewportOrigin);
    });
  }

  async reload() {
    await this.run(() => (window.isStale = true));
    await this.#desktop.press("F5");
    // A script fails if its page unloads.
    await until("the reload", () => this.run(() => !window.isStale && "findElement" in window).catch(() => false));
  }

  /** Calls `script` in the page. The arguments and the result must be JSON values. */
  async run(script, ...args) {
    const call = `(${script})(...${JSON.stringify(args)})`;
    return JSON.parse(await this.#driver.evaluate(`Promise.resolve(${call}).then(v => JSON.stringify(v ?? null))`));
  }

  waitFor(script, ...args) {
    return until(args.join(" ") || String(script), () => this.run(script, ...args), { pause: 100 });
  }

  /** Waits until an element is in view, uncovered and at rest. Returns its centre in the viewport. */
  sees(selector, text = "") {
    return this.waitFor(
      async (selector, text) => {
        const node = window.findElement(selector, text);
        if (!node) return null;
        const before = node.getBoundingClientRect();
        for (let frame = 0; frame < 3; ++frame) await new Promise(requestAnimationFrame);
        const { left, top, width, height } = node.getBoundingClientRect();
        const [x, y] = [left + width / 2, top + height / 2];
        return left === before.left && top === before.top && node.contains(document.elementFromPoint(x, y)) && { x, y };
      },
      selector,
      text,
    );
  }

  /** Waits until the focused field contains exactly `text`. */
  hasTyped(text) {
    return this.waitFor(text => document.activeElement.value === text, text);
  }

  async hover(selector, text) {
    const { x, y } = await this.sees(selector, text);
    await this.#desktop.moveMouse({ x: this.#origin.x + x, y: this.#origin.y + y });
  }

  async click(selector, text) {
    await this.hover(selector, text);
    await this.#desktop.click();
  }

  async typeInto(selector, text) {
    await this.click(selector);
    await this.waitFor(selector => document.activeElement.matches(selector), selector);
    await this.#desktop.type(text);
  }

  attach(path) {
    return this.#driver.chooseFile(".chat input[type=file]", path);
  }

  /** Returns the uncaught errors since the last call, or "". */
  takeErrors() {
    return this.run(() => {
      const { errors = "" } = sessionStorage;
      sessionStorage.removeItem("errors");
      return errors;
    });
  }
}
