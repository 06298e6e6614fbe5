// Synchronises drafts between the user's devices. The server stores one object per conversation: {text?, reply_to?,
// threads?: {SEQ: {text, reply_to?}}}. Local changes that are not uploaded yet are kept in localStorage (written.js),
// and take precedence. A draft's key is "CONV", or "CONV/SEQ" for a thread.

/** A draft is uploaded after this pause in typing, so a message typed in one go causes no upload. */
const PAUSE_MS = 5000;
/** The server's size limit for a draft. A larger draft is stored only in this browser. */
const BYTES_MAX = 8192;

const convIn = key => key.split("/")[0];
const isChange = ({ text, replyTo, mayBeStored }) => Boolean(text || replyTo || mayBeStored);
const fitsNode = draft => new TextEncoder().encode(JSON.stringify(draft)).length <= BYTES_MAX;
const versionOf = ({ text = "", replyTo = 0 } = {}) => `${replyTo} ${text}`;

/** Whether a message begins with a draft's text. Sending replaces the names in mentions, so those are not compared. */
function isSentAs({ text }, { body, mentions }) {
  const sent = String(body?.text);
  const draft = text.trim();
  if (!mentions?.length) return sent.startsWith(draft);
  return sent.startsWith(draft.split("@")[0]) && sent.includes(draft.split(/\s/).at(-1));
}

/** Returns a Map: key -> {text, replyTo}. Validates the draft, because a third-party client can store any JSON. */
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
  /** conv -> the server's draft as last seen, to detect changes for `onChange`. */
  #reported = new Map();
  /** The conversations that `#dropOvertaken` has skipped because they were not loaded yet. */
  #unchecked = new Set();

  /** `onChange(key)` is called when another device has changed a draft. */
  constructor(client, written, onChange) {
    this.#client = client;
    this.#written = written;
    this.#onChange = onChange;
    client.on("conversation", one => {
      this.#report(one);
      if (one.unknown || !this.#unchecked.delete(one.conv)) return;
      this.#dropOvertaken(one.conv);
      this.upload();
    });
    client.on("state", () => clearTimeout(this.#timer));
    client.on("ready", () => {
      this.#dropOvertaken();
      this.upload();
    });
  }

  /** Returns the local draft if it has changes, otherwise the server's, in the format of `Written.draft`. */
  get(key) {
    const local = this.#written.draft(key);
    return isChange(local) ? local : { ...local, ...this.#storedPart(key) };
  }

  /** Returns the non-empty drafts of a conversation and its threads: [{text, thread?}]. */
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

  /** Deletes the drafts and edits of a conversation that the user cannot open, and returns [{draftKey, text}]. */
  takeAll({ conv, draft }) {
    const stored = unpack(conv, draft);
    return [...new Set([conv, ...stored.keys(), ...this.#written.draftKeys(`${conv}/`)])].flatMap(key => {
      const local = this.#written.draft(key);
      const text = [local.edited?.text, (isChange(local) ? local : stored.get(key))?.text].filter(Boolean).join("\n");
      this.#written.keepDraft(key, { text: "" });
      this.#onChange(key);
      return text.trim() ? [{ draftKey: key, text }] : [];
    });
  }

  /** Uploads all local changes now, for example when the user switches conversations. */
  upload() {
    clearTimeout(this.#timer);
    if (this.#client.state !== "online" || !this.#client.knows("conv.draft")) return;
    for (const conv of new Set(this.#changes().map(([key]) => convIn(key))))
      if (this.#client.conversations.get(conv)?.unknown === false && !this.#uploading.has(conv)) this.#uploadOne(conv);
  }

  async #uploadOne(conv) {
    const packWith = parts => pack(new Map([...this.#storedParts(conv), ...parts]));
    const all = this.#changes().filter(([key]) => convIn(key) === conv);
    // If the conversation's drafts exceed the server's size limit, still upload the deletions, so that other devices
    // drop drafts that were sent.
    const changes = fitsNode(packWith(all)) ? all : all.filter(([, { text }]) => !text);
    if (changes.length === 0) return;
    const draft = packWith(changes);
    const sentAfter = this.#client.conversations.get(conv).log?.head;
    for (const [key, change] of changes) {
      const sentOver = versionOf(this.#storedPart(key));
      this.#written.keepDraft(key, { ...change, mayBeStored: true, sentOver, sentAfter });
    }
    this.#uploading.add(conv);
    const isDone = await this.#client.setDraft(conv, draft).then(
      () => true,
      () => false,
    );
    this.#uploading.delete(conv);
    if (!isDone) {
      // The upload failed. Clear `sentOver`, the server version that it was meant to replace, so that the next `upload`
      // retries even if the server's draft changes meanwhile.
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

  /**
   * Drops local draft changes whose upload was never acknowledged, for example because the tab closed, if the server's
   * draft has changed since. Uploading them again could overwrite newer edits from another device.
   */
  #dropOvertaken(onlyConv) {
    for (const [key, change] of this.#changes()) {
      const conv = convIn(key);
      const one = this.#client.conversations.get(conv);
      if (!change.sentOver || conv !== (onlyConv ?? conv)) continue;
      if (one?.unknown !== false) this.#unchecked.add(conv);
      else if (change.sentOver !== versionOf(this.#storedPart(key))) {
        this.#dropChange(key);
        this.#onChange(key);
      } else if (change.text && change.sentAfter < one.log?.head) this.#dropIfSent(key, change);
    }
  }

  /** The server's draft also looks unchanged if it arrived, and another device has sent it. Only the history shows that. */
  async #dropIfSent(key, change) {
    const conv = convIn(key);
    this.#uploading.add(conv);
    const page = await this.#client.history(conv, { after: change.sentAfter, limit: 100 }).catch(() => null);
    this.#uploading.delete(conv);
    const isSent = page?.messages.some(message => message.from === this.#client.me && isSentAs(change, message));
    if (isSent && versionOf(this.#written.draft(key)) === versionOf(change)) {
      this.#dropChange(key);
      this.#onChange(key);
    }
    this.upload();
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
