"""The objects of the protocol. Newer servers may add fields to all of them."""

from typing import Any, Literal, NotRequired, TypedDict

NotifyLevel = Literal["all", "mentions", "nothing"]
RemovalMode = Literal["keep", "erase"]


class Notify(TypedDict):
    """Which messages notify a user: `level` before `until`, and `then` after."""

    level: NotifyLevel
    until: NotRequired[int]
    then: NotRequired[NotifyLevel]


class FileRef(TypedDict):
    """An upload to send. A picture has its size in pixels, and a ThumbHash."""

    id: str
    width: NotRequired[int]
    height: NotRequired[int]
    preview: NotRequired[str]


class Attachment(FileRef):
    """A file of a message. `size` is in bytes. Never use `name` as a path."""

    name: str
    type: str
    size: int
    sha256: str


class FileLink(TypedDict):
    """`path`, behind a node's address, needs no token until `expires` (ms)."""

    id: str
    path: str
    expires: int


class Match(TypedDict):
    """UTF-8 bytes of a message's text, or of the name of `files[file]`."""

    start: int
    end: int
    file: NotRequired[int]


# `from` is a keyword, so this needs the functional form.
Event = TypedDict("Event", {
    "ev": str,
    "conv": str,
    "seq": int,
    "id": str,
    "ts": int,
    "from": str,
    "cid": str,
    "body": dict[str, Any],
    "mentions": list[str],
    "reply_to": int,
    "thread": int,
    "reply_number": int,
    "replies": int,
    "edited": int,
    "deleted": int,
    "reactions": dict[str, list[str]],
    "pinned": bool,
    "imported": bool,
    "files": list[Attachment],
    "matches": list[Match],
    "avatar": str,
    "removed": bool,
    "first_seq": int,
    "keep_messages_s": int,
    "target": int,
    "reaction": str,
    "on": bool,
    "members": list[str],
    "role": str,
    "title": str,
    "open": bool,
    "data": dict[str, Any],
    "user": str,
    "status": str,
    "delivered": int,
    "read": int,
    "name": str,
    "about": str,
    "notify": Notify,
    "unread_from": int,
    "unread": int,
    "head": int,
    "cursor": str,
}, total=False)
"""Something that happened. `ev` names it, and says which fields it has: see the
events in docs/reference/protocol.md. Those with a `seq` are entries of a
conversation, such as `message`. Events of the feed have a `cursor`."""


class ImportedReaction(TypedDict):
    """The people who have reacted to an old message in one way."""

    reaction: str
    users: list[str]


ImportedMessage = TypedDict("ImportedMessage", {
    "from": str,
    "ts": int,
    "cid": str,
    "body": dict[str, Any],
    "mentions": NotRequired[list[str]],
    "reply_to": NotRequired[int],
    "reactions": NotRequired[list[ImportedReaction]],
    "pinned": NotRequired[bool],
    "files": NotRequired[list[FileRef]],
    "edited": NotRequired[int],
    "deleted": NotRequired[int],
})
"""A message from another system. `ts`: when it was written, in ms since 1970."""


class Ack(TypedDict):
    """The answer to a message that is on disk."""

    conv: str
    seq: int
    id: str
    ts: int


class Page(TypedDict):
    """The messages and notices from `from_seq` to `to_seq`, as they are now.

    `changed`, with `after`: older messages that changed in this range.
    `first_seq`: where the conversation begins. `more`: there are further pages.
    """

    messages: list[Event]
    changed: NotRequired[list[Event]]
    from_seq: int
    to_seq: int
    first_seq: int
    more: bool


class MatchPage(TypedDict):
    """Pass `next` as `before` for older ones. `incomplete`: some may be missing."""

    messages: list[Event]
    next: NotRequired[str]
    incomplete: NotRequired[bool]


class Removal(TypedDict):
    """A person's removal has ended when `done` reaches `total`."""

    ts: int
    messages: RemovalMode
    done: int
    total: int


class Token(TypedDict):
    """A token with which a user connects."""

    user: str
    token: str
    expires_ms: int


class User(TypedDict):
    """A user, as back ends see it."""

    user: str
    name: str
    role: str
    operator: NotRequired[bool]
    disabled: bool
    claimed: bool
    origin: NotRequired[str]
    created: int
    last_seen: int
    data: NotRequired[dict[str, Any]]
    is_new: NotRequired[bool]
    removal: NotRequired[Removal]


class Profile(TypedDict):
    """What everybody sees of a user. Fields that are not set are empty."""

    user: str
    name: str
    about: str
    avatar: NotRequired[str]
    removed: NotRequired[bool]


class SearchResult(TypedDict):
    """`more`: further people match, so ask with a longer text."""

    profiles: list[Profile]
    more: bool


class Group(TypedDict):
    """A group in the directory."""

    conv: str
    title: str
    members: int
    open: bool
    created: int


class Invite(TypedDict):
    """An invite link. Its address is `BASE/#i=CODE`."""

    id: str
    code: NotRequired[str]  # only for its creator
    conv: NotRequired[str]
    title: NotRequired[str]
    creator: str
    created: int
    expires: NotRequired[int]
    max_uses: NotRequired[int]
    uses: int
    state: Literal["active", "used", "expired", "revoked"]


class Reset(TypedDict):
    """A link for a new password. Its address is `BASE/#reset=CODE`."""

    user: str
    code: str
    expires: int


class Report(TypedDict):
    """One person's report, with the message as it was reported."""

    conv: str
    seq: int
    title: NotRequired[str]
    reporter: str
    reason: NotRequired[str]
    ts: int
    message: Event
