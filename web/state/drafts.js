// The user's drafts on all devices. The node has one object for each conversation:
// {text?, reply_to?, threads?: {SEQ: {text, reply_to?}}}. `Written` keeps the changes
// that the node lacks, and these count first. A key is "CONV", or "CONV/SEQ" for a thread.

/** A message that is typed without such a pause costs no further command. */
const PAUSE_MS = 5000;
/** The node's limit. A longer draft stays in this browser. */
const BYTES_MAX = 8192;

const convIn = key => key.split("/")[0];
const isChange = ({ text, replyTo, mayBeStored }) => Boolean(text || replyTo || mayBeStored);
const fitsNode = draft => new TextEncoder().encode(JSON.stringify(draft)).length <= BYTES_MAX;
const versionOf = ({ text = "", replyTo = 0 } = {}) => `${replyTo} ${text}`;

/** Returns key -> {text, replyTo}. Another program may have stored anything. */
function unpack(conv, draft) {
  const threads = Object.entries(draft?.threads ?? {}).map(([seq, part]) => [`${conv}/${seq}`, part]);
  return new Map(
    [[conv, draft], ...threads]
      .filter(([, part]) => typeof part?.text === "string")
      .map(([key, { text, reply_to }]) => [
        key,
        { text, replyTo: Number.isInteger(reply_to) && reply_to > 0 ? reply_to : undefined },
      ]),
  );
}

function pack(parts) {
  let draft;
  for (const [key, { text, replyTo }] of parts) {
    const [, thread] = key.split("/");
    const part = { text, reply_to: replyTo };
    if (text || replyTo) draft = { ...draft, ...(thread ? { threads: { ...draft?.threads, [thread]: part } } : part) };
  }
  return draft;
}

export class Drafts {
  #client;
  #written;
  #onChange;
  #timer = null;
  #uploading = new Set();
  /** conv -> the node's object, as `onChange` has reported it. */
  #reported = new Map();

  /** `onChange(key)`: another device has changed a draft. */
  constructor(client, written, onChange) {
    this.#client = client;
    this.#written = written;
    this.#onChange = onChange;
    client.on("conversation", one => this.#report(one));
    client.on("state", () => clearTimeout(this.#timer));
    client.on("ready", () => {
      this.#dropOvertaken();
      this.upload();
    });
  }

  /** As `Written.draft`. */
  get(key) {
    const local = this.#written.draft(key);
    return isChange(local) ? local : { ...local, ...this.#storedPart(key) };
  }

  /** The drafts of a conversation and its threads that have a text: [{text, thread?}]. */
  allIn(conv) {
    return [...new Set([conv, ...this.#storedParts(conv).keys(), ...this.#written.draftKeys(`${conv}/`)])]
      .map(key => ({ text: this.get(key).text.trim(), thread: Number(key.split("/")[1]) || undefined }))
      .filter(({ text }) => text);
  }

  keep(key, { text, replyTo, edited }) {
    const mayBeStored = Boolean(this.#storedPart(key) || this.#written.draft(key).mayBeStored);
    this.#written.keepDraft(key, { text, replyTo, edited, mayBeStored });
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.upload(), text ? PAUSE_MS : 0);
  }

  /** Sends all changes now. Call this when the user turns to something else. */
  upload() {
    clearTimeout(this.#timer);
    if (this.#client.state !== "online" || !this.#client.knows("conv.draft")) return;
    for (const conv of new Set(this.#changes().map(([key]) => convIn(key))))
      if (this.#client.conversations.get(conv)?.unknown === false && !this.#uploading.has(conv)) this.#uploadOne(conv);
  }

  async #uploadOne(conv) {
    const packWith = parts => pack(new Map([...this.#storedParts(conv), ...parts]));
    const all = this.#changes().filter(([key]) => convIn(key) === conv);
    // Other devices must still stop offering what was sent.
    const changes = fitsNode(packWith(all)) ? all : all.filter(([, { text }]) => !text);
    if (changes.length === 0) return;
    const draft = packWith(changes);
    for (const [key, change] of changes)
      this.#written.keepDraft(key, { ...change, mayBeStored: true, sentOver: versionOf(this.#storedPart(key)) });
    this.#uploading.add(conv);
    const isDone = await this.#client.setDraft(conv, draft).then(
      () => true,
      () => false,
    );
    this.#uploading.delete(conv);
    if (!isDone) {
      // the next `upload` tries again, whatever the node has by then
      for (const [key] of changes) this.#written.keepDraft(key, { ...this.#written.draft(key), sentOver: undefined });
      return;
    }
    for (const [key, change] of changes)
      if (versionOf(this.#written.draft(key)) === versionOf(change)) this.#dropChange(key);
    if (this.#changes().some(([key]) => convIn(key) === conv)) {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.upload(), PAUSE_MS);
    }
  }

  /** A tab that closes sends its changes, but gets no answer. Later they must not replace
   * what the user has made of them on another device. */
  #dropOvertaken() {
    for (const [key, { sentOver }] of this.#changes())
      if (
        sentOver &&
        this.#client.conversations.get(convIn(key))?.unknown === false &&
        sentOver !== versionOf(this.#storedPart(key))
      ) {
        this.#dropChange(key);
        this.#onChange(key);
      }
  }

  #dropChange(key) {
    this.#written.keepDraft(key, { text: "", edited: this.#written.draft(key).edited });
  }

  #report({ conv, draft }) {
    if (!draft && !this.#reported.has(conv)) return;
    const [before, now] = [unpack(conv, this.#reported.get(conv)), unpack(conv, draft)];
    this.#reported.set(conv, draft);
    for (const key of new Set([...before.keys(), ...now.keys()]))
      if (versionOf(before.get(key)) !== versionOf(now.get(key)) && !isChange(this.#written.draft(key)))
        this.#onChange(key);
  }

  #changes() {
    return this.#written
      .draftKeys()
      .map(key => [key, this.#written.draft(key)])
      .filter(([, draft]) => isChange(draft));
  }

  #storedParts(conv) {
    return unpack(conv, this.#client.conversations.get(conv)?.draft);
  }

  #storedPart(key) {
    return this.#storedParts(convIn(key)).get(key);
  }
}
