// What the client knows about one conversation.

import { changed, isMessage } from "./entries.js";
import { MessageLog } from "./message_log.js";

const ROW_FIELDS = ["kind", "title", "peer", "creator", "created", "open",
                    "role", "members", "data"];

export class Conversation {
  log;
  kind = "group";
  title = "";
  peer = null;
  creator = null;
  /** For groups: whether everyone may join, and the user's own role. */
  open = false;
  role = "member";
  members = 0;
  created = 0;
  /** The product's own object; null if there is none. */
  data = null;
  /** How far the user has read and received. These marks only rise. */
  read = 0;
  delivered = 0;
  /** Set until the node has sent the row. Entries may arrive before it. */
  unknown = true;
  #early = []; // notices that came while it was unknown
  filling = false;
  /** The newest message according to a row. The run may not have it. */
  #listed = null;
  /** Unread messages up to `head`, as the node has counted them. */
  #counted = { unread: 0, head: 0 };
  /** Only a part of `#counted` was read, so the node must count again. */
  #unsure = false;
  /** The seq up to which the fields of the row are up to date. */
  #asOf = 0;

  constructor(conv, start) {
    this.conv = conv;
    this.log = new MessageLog(start);
  }

  /** How many messages are above the user's read mark. Deleted messages and
   * other entries do not count. */
  get unread() {
    if (this.#readIsHeld)
      return this.#messagesAbove(this.read);
    return this.#counted.unread + this.#messagesAbove(this.#counted.head);
  }

  /** Whether `unread` may be wrong until the node sends a new row. */
  get wantsRow() {
    return this.#unsure && !this.#readIsHeld;
  }

  /** Whether a loaded unread message mentions the user. */
  mentions(user) {
    const names = ({ seq, mentions, imported }) =>
      seq > this.read && !imported && (mentions?.includes(user) ?? false);
    const { lines } = this.log;
    for (let i = lines.length - 1; i >= 0 && lines[i].seq > this.read; --i)
      if (names(lines[i]))
        return true;
    return this.#listed !== null && names(this.#listed);
  }

  /** The newest known message, or null. */
  get last() {
    const held = this.log.last;
    return (held?.seq ?? 0) >= (this.#listed?.seq ?? 0) ? held : this.#listed;
  }

  /** Lists are sorted by this time, in ms since 1970. */
  get activeAt() {
    return this.last?.ts ?? this.created;
  }

  /** Takes over a row of `conv.list`, `conv.info` or `sync`. */
  absorb(row) {
    if (row.head >= this.#asOf || this.unknown) {
      for (const field of ROW_FIELDS)
        if (row[field] !== undefined)
          this[field] = row[field];
      this.#asOf = row.head;
    }
    if (row.last && row.last.seq >= (this.#listed?.seq ?? 0))
      this.#listed = row.last;
    this.unknown = false;
    // Notices may have overtaken the first row.
    for (const [notice, me] of this.#early.splice(0))
      this.follow(notice, me);
    this.#count(row);
    this.#raise(row);
  }

  #count({ unread, head, read }) {
    // A node that does not know the newest read mark counts too many.
    if (read < this.read)
      return;
    this.#counted = { unread, head };
    this.#unsure = false;
  }

  /** Updates the fields after an entry has joined the run. */
  follow(entry, me) {
    if (this.#listed && this.#listed.seq === entry.target)
      this.#listed = changed(this.#listed, entry);
    if (entry.seq <= this.#asOf)
      return;
    if (entry.ev?.startsWith("conv.")) {
      this.#asOf = entry.seq;
      if (this.unknown)
        this.#early.push([entry, me]);
    }
    switch (entry.ev) {
      case "message.deleted":
        if (entry.target > this.read && entry.target <= this.#counted.head)
          this.#counted.unread = Math.max(0, this.#counted.unread - 1);
        break;
      case "conv.member_added":
        this.members += entry.members.length;
        break;
      case "conv.member_removed":
        this.members -= entry.members.length;
        break;
      case "conv.updated":
        if (entry.role === undefined)
          Object.assign(this, { title: entry.title, open: entry.open,
                                data: entry.data ?? this.data });
        else if (entry.members.includes(me))
          this.role = entry.role;
        break;
    }
  }

  /** Updates the fields after a page has joined the run. It has the outcome of
   * edits and deletions, but not these entries themselves. */
  followPage({ messages, changed: older = [], to_seq }) {
    const { head } = this.#counted;
    for (const message of [...older, ...messages]) {
      if (message.seq === this.#listed?.seq)
        this.#listed = changed(this.#listed, message);
      // Only the node knows whether it counted before or after the deletion.
      this.#unsure ||= message.deleted !== undefined && to_seq > head
        && message.seq > this.read && message.seq <= head;
    }
  }

  /** Forgets the messages that the node no longer has. */
  dropBefore(firstSeq) {
    this.log.dropBefore(firstSeq);
    if (this.#listed?.seq < firstSeq)
      this.#listed = null;
    this.#unsure = true;
  }

  /** Raises the user's marks. Returns whether one of them rose. */
  raiseMarks(marks) {
    const { read } = this;
    const rose = this.#raise(marks);
    if (this.read > read && this.read >= this.#counted.head)
      this.#counted.unread = 0;
    else if (this.read > read)
      this.#unsure = true;
    return rose;
  }

  /** Empties the run. The node must then count the unread messages again. */
  restart(start) {
    this.#unsure = true;
    return this.log.restart(start);
  }

  /** Forgets all messages and marks, and starts again at `start`. */
  forget(start) {
    this.log = new MessageLog(start);
    this.read = 0;
    this.delivered = 0;
    this.#listed = null;
    this.#counted = { unread: 0, head: 0 };
    this.#asOf = 0;
  }

  #raise({ read = 0, delivered = 0 }) {
    const rose = read > this.read || delivered > this.delivered;
    this.read = Math.max(this.read, read);
    this.delivered = Math.max(this.delivered, delivered, this.read);
    return rose;
  }

  /** The user's own messages do not count: sending one marks everything before
   * it as read. Nor do imported ones. */
  #messagesAbove(seq) {
    const { lines } = this.log;
    let count = 0;
    for (let i = lines.length - 1; i >= 0 && lines[i].seq > seq; --i)
      count += isMessage(lines[i]) && lines[i].deleted === undefined
               && !lines[i].imported ? 1 : 0;
    return count;
  }

  get #readIsHeld() {
    return this.read >= this.log.base || !this.log.hasOlder;
  }
}
