// Runs in the browser, where a step takes a fraction of the time of a Playwright action. It operates the controls by
// their names, and intercepts one kind of write on the WebSocket or over HTTP.

export function installDriver() {
  const WITHIN_MS = 20_000;
  const REFUSAL = { code: "forbidden", text: "You don't have permission to do that.", retry: false };
  const CONTROLS = "button, a, summary, input, select, textarea";
  const { WebSocket: RealSocket, fetch: realFetch } = window;
  const sockets = new Set();
  const all = (selector, within = document) => [...within.querySelectorAll(selector)];
  const isShown = element => element.checkVisibility({ visibilityProperty: true });
  const nextTask = () => new Promise(resolve => setTimeout(resolve));
  /** {op} or {route}, with `mode`: "cut", "reject", "hold" or "pass". */
  let target = {};
  let isCut = false;
  /** The intercepted writes, as {request, forward, isOk}. */
  let writes = [];
  let clicked;

  async function until(what, find) {
    for (const end = performance.now() + WITHIN_MS; performance.now() < end; await nextTask()) {
      const found = find();
      if (found) return found;
    }
    throw new Error(`timed out waiting for ${what}; the screen says: ${errors().join(" | ")}`);
  }

  function intercept(request, forward, refuse) {
    const write = { request, forward: () => forward(write) };
    writes.push(write);
    if (target.mode === "reject") refuse();
    else if (target.mode === "pass") write.forward();
  }

  window.WebSocket = class extends RealSocket {
    #awaited = new Map();

    constructor(url) {
      super(url);
      sockets.add(this);
      if (isCut) this.close();
      this.addEventListener("message", ({ data }) => {
        for (const { re, ok } of [JSON.parse(data)].flat())
          if (this.#awaited.has(re)) this.#awaited.get(re).isOk = ok !== undefined;
      });
    }

    send(frame) {
      for (const command of [JSON.parse(frame)].flat()) {
        const forward = write => {
          if (write) this.#awaited.set(command.rid, write);
          super.send(JSON.stringify(command));
        };
        const data = JSON.stringify({ re: command.rid, err: REFUSAL });
        const refuse = () => setTimeout(() => this.dispatchEvent(new MessageEvent("message", { data })));
        if (command.op === target.op) intercept(command, forward, refuse);
        else forward();
      }
    }
  };

  window.fetch = async (url, options = {}) => {
    if (target.mode === "cut" && target.route) throw new TypeError("Failed to fetch");
    if (!target.route || !new RegExp(target.route).test(`${options.method} ${new URL(url).pathname}`))
      return realFetch(url, options);
    return new Promise(resolve => {
      const forward = async write => {
        const response = await realFetch(url, options);
        write.isOk = response.ok;
        resolve(response);
      };
      const refuse = () => resolve(Response.json({ code: REFUSAL.code, detail: REFUSAL.text }, { status: 403 }));
      intercept({ url, method: options.method, headers: options.headers, body: options.body }, forward, refuse);
    });
  };

  const nameOf = control =>
    control.ariaLabel ?? (control.labels?.[0] ?? control).textContent.trim().replace(/\s+/g, " ");

  /** Finds a control in the topmost menu or dialog. A name that starts with "." or "#" is a selector. */
  function findControl(path) {
    const [name, row] = path.split(" › ").reverse();
    const top = all(":popover-open:not(.pending)").at(-1) ?? all("dialog[open]").at(-1) ?? document;
    const isSelector = /^[.#]/.test(name);
    return all(isSelector ? name : CONTROLS, top).find(
      control =>
        (isSelector || nameOf(control) === name || control.title === name) &&
        (!row || control.closest("li, form")?.textContent.includes(row)) &&
        !control.disabled &&
        (isShown(control) || control.matches(".row-options, input")), // shown on hover, or replaced by its label
    );
  }

  function operate(control, value) {
    const fire = (Type, name, fields) => control.dispatchEvent(new Type(name, { bubbles: true, ...fields }));
    control.focus();
    if (value === undefined) {
      for (const name of ["pointerover", "pointermove", "mouseover"])
        fire(PointerEvent, name, { pointerType: "mouse" });
      (clicked = control).click();
    } else if (value === "⏎") fire(KeyboardEvent, "keydown", { key: "Enter", cancelable: true });
    else {
      control.value = [...(control.options ?? [])].find(({ text }) => text === value)?.value ?? value;
      for (const name of ["input", "change"]) fire(Event, name);
    }
  }

  const errors = () =>
    all(".toast.shown, .problem, .failure")
      .filter(element => element.matches(".toast") || isShown(element))
      .map(({ textContent }) => textContent)
      .filter(Boolean);
  const inState = state => until(state, () => document.querySelector(`.banner[data-state="${state}"]`));

  window.driver = {
    /** A step is "Name" to click, "Name = value" to enter, or "Name = ⏎". "Text › Name" looks in the row with that text. */
    async run(steps) {
      for (const [path, value] of steps.map(step => step.split(" = "))) {
        operate(await until(`"${path}"`, () => findControl(path)), value);
        await nextTask();
      }
    },

    /** Clicks again, and then repeats the steps as far as the screen allows. A second click on a checkbox means the opposite. */
    async repeat(steps) {
      if (clicked?.type === "checkbox") return;
      if (clicked?.isConnected && isShown(clicked)) clicked.click();
      for (const [path, value] of steps.map(step => step.split(" = "))) {
        const control = findControl(path);
        if (!control) return;
        operate(control, value);
        await until("a confirmation to take effect", () => !document.querySelector("dialog:not([open])"));
        await nextTask();
      }
    },

    /** Removes what an earlier action has left on the screen, and goes to a URL hash. */
    async reset(hash) {
      for (const element of all("dialog[open]")) element.close();
      for (const element of all(":popover-open")) element.hidePopover();
      for (const element of all("[data-unsaved]")) element.removeAttribute("data-unsaved");
      await until("the dialogs to close", () => !document.querySelector("dialog"));
      if (location.hash === hash) dispatchEvent(new HashChangeEvent("hashchange"));
      else
        await new Promise(resolve => (addEventListener("hashchange", resolve, { once: true }), location.assign(hash)));
    },

    async intercept(wanted) {
      [target, writes, clicked] = [wanted, [], null];
      for (const element of all(".toast, .problem")) element.replaceChildren();
      if (wanted.mode !== "cut" || wanted.route) return;
      isCut = true;
      for (const socket of sockets) socket.close();
      sockets.clear();
      await inState("waiting");
    },

    async restore() {
      target.mode = "pass";
      if (!isCut) return;
      isCut = false;
      dispatchEvent(new Event("online"));
      await inState("online");
    },

    held: async () => (await until("the write", () => writes[0])).request,

    /** Lets the writes through. Returns whether the server has accepted the first. */
    async release() {
      if (target.mode === "hold") for (const write of writes) write.forward();
      target.mode = "pass";
      await until("the response", () => writes[0]?.isOk !== undefined);
      return writes[0].isOk;
    },

    count: () => writes.length,
    errors,
    offers: path => Boolean(findControl(path)),
    seesError: (pattern, except) =>
      until(`the error ${pattern}`, () => errors().some(text => pattern.test(text) && !text.includes(except))),
    seesText: text => until(`"${text}"`, () => document.body.textContent.includes(text)),
    sees: selector => until(selector, () => Boolean(document.querySelector(selector))),
    lacks: selector => until(`no ${selector}`, () => !document.querySelector(selector)),
  };
}
