"""The objects of the protocol. Newer servers may add fields to all of them."""

from typing import Any, NotRequired, TypedDict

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
    "edited": int,
    "deleted": int,
    "reactions": dict[str, list[str]],
    "pinned": bool,
    "imported": bool,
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
    "cursor": str,
}, total=False)
"""Something that happened. `ev` names it, and says which fields it has: see the
events in docs/reference/protocol.md. Those with a `seq` are entries of a
conversation, such as `message`. Events of the feed have a `cursor`."""


ImportedMessage = TypedDict("ImportedMessage", {
    "from": str,
    "ts": int,
    "cid": str,
    "body": dict[str, Any],
    "mentions": NotRequired[list[str]],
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
    disabled: bool
    claimed: bool
    origin: NotRequired[str]
    created: int
    last_seen: int
    data: NotRequired[dict[str, Any]]
    is_new: NotRequired[bool]
