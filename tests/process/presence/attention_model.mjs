// A reference model of which notifications each user must receive, independent of the server's storage.

export class Model {
  /// {conv, seq, from, text, mentions, all, replyTo, threadOnly, isOpen, isDeleted, news}. `news`
  /// maps each member to their unread and notification state for the message.
  messages = [];
  #levels = new Map();

  /// `members`: conv -> users. `blocks`: user -> whom they block.
  constructor(members, blocks) {
    this.members = members;
    this.blocks = blocks;
  }

  find = (conv, seq) => this.messages.find(one => one.conv === conv && one.seq === seq);
  within = conv => this.messages.filter(one => one.conv === conv);
  levelOf = (user, conv) => this.#levels.get(user + conv) ?? "all";

  add(message) {
    const { conv, from, mentions, replyTo } = message;
    message.root = replyTo?.root ?? message;
    message.root.participants ??= new Set(conv.startsWith("d:") ? this.members.get(conv) : []);
    for (const user of [from, ...mentions]) message.root.participants.add(user);
    message.audience = new Set(message.threadOnly ? message.root.participants : this.members.get(conv));
    message.news = new Map();
    this.messages.push(message);
    this.renew(message, message.seq);
  }

  /// Marks the message as unread for these users. `cause` is the seq of the conversation event that
  /// made it unread.
  renew(message, cause, users = this.members.get(message.conv)) {
    for (const user of users) {
      const isDue = !message.isOpen && this.#isWorthPush(message, user);
      message.news.set(user, { cause, isDue, mayBePushed: isDue || message.news.get(user)?.mayBePushed });
    }
  }

  reasonOf(message, user, level = this.levelOf(user, message.conv)) {
    if (message.from === user || message.isDeleted || level === "nothing") return null;
    if (message.all || this.#names(message, user)) return "mention";
    if (!message.audience.has(user)) return null;
    if (message.threadOnly) return "thread";
    return level === "all" ? "message" : null;
  }

  #names = (message, user) => message.mentions.includes(user) || message.replyTo?.from === user;

  #isWorthPush(message, user) {
    return (
      this.blocks.get(user) !== message.from &&
      this.reasonOf(message, user) !== null &&
      (message.all !== "here" || this.#names(message, user) || this.levelOf(user, message.conv) === "all")
    );
  }

  setLevel(user, conv, level) {
    this.#levels.set(user + conv, level);
    for (const message of this.within(conv)) message.news.get(user).isDue &&= this.#isWorthPush(message, user);
  }

  /// Marks messages up to `seq` as read: in the thread `root`, or in the main conversation if
  /// `root` is undefined.
  read(user, conv, seq, root) {
    for (const message of this.within(conv))
      if (root ? message.threadOnly && message.root === root : !message.threadOnly)
        message.news.get(user).isDue &&= message.news.get(user).cause > seq;
  }

  /// Returns the unread messages for which the user is still owed a push notification. A notification
  /// also covers the earlier messages of its conversation.
  untold(user, pushes) {
    const causeOf = message => message.news.get(user).cause;
    return this.messages.filter(
      message =>
        message.news.get(user)?.isDue &&
        !message.isDeleted &&
        !pushes.some(({ conv, seq, cause = seq }) => conv === message.conv && cause >= causeOf(message)),
    );
  }
}
