"""The commands about people that `CaucusClient` and `CaucusServer` share."""

import uuid
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Iterable
from types import EllipsisType
from typing import Any, cast

from .checks import checked_id, checked_list, given
from .types import (Event, Group, Invite, MatchPage, NotifyLevel, Profile, RemovalMode,
                    Report, Reset, SearchResult, User)

_BATCH = 100
"""Caucus takes so many users or messages in one command."""


def _scope(conv: str | EllipsisType) -> dict[str, str]:
    """None is an error: a missing group must never mean the whole server."""
    return {} if conv is ... else {"conv": checked_id(conv, "conv")}


class PeopleCommands(ABC):
    """Profiles, the directory, blocks, invite links, reports and accounts."""

    @abstractmethod
    async def _persist(self, op: str, /, **fields: Any) -> Any:
        """Sends a command until it has an answer. Returns its `ok`."""

    async def _rows(self, op: str, name: str, /, **fields: Any) -> AsyncIterator[Any]:
        """The rows of all pages. A page may be empty and still have a `next`."""
        after = None
        while True:
            page = await self._persist(op, **given(**fields, after=after))
            for row in page[name]:
                yield row
            if not (after := page.get("next")):
                return

    # -- profiles and the directory --------------------------------------------

    async def set_profile(self, *, name: str | None = None,
                          about: str | None = None,
                          avatar: str | None = None) -> Profile:
        """Changes the fields of the user's own profile that are given. `avatar` is
        the id of an upload, or "" for none."""
        return cast(Profile, await self._persist(
            "profile.set", **given(name=name, about=about, avatar=avatar)))

    async def remove_account(self, *, messages: RemovalMode) -> User:
        """Removes the user for good. Needs `as_user`, or a login of the last two minutes."""
        return cast(User, await self._persist("account.remove", messages=messages))

    async def profiles(self, users: Iterable[str]) -> list[Profile]:
        """Returns the profiles of those users who exist."""
        ids = checked_list(users, "users")
        found: list[Profile] = []
        for start in range(0, len(ids), _BATCH):
            page = await self._persist("profile.get", users=ids[start:start + _BATCH])
            found += page["profiles"]
        return found

    async def search_users(self, text: str | None = None, *,
                           conv: str | EllipsisType = ...,
                           limit: int | None = None) -> SearchResult:
        """Finds people by the beginning of their id, or of a word of their name.
        With `conv`, only its members."""
        return cast(SearchResult, await self._persist(
            "user.search", **_scope(conv), **given(text=text, limit=limit)))

    def groups(self, text: str | None = None, *,
               all: bool = False) -> AsyncIterator[Group]:
        """The open groups. Admins may ask for `all` groups."""
        return self._rows("group.list", "groups", text=text, all=all)

    # -- conversations ---------------------------------------------------------

    async def get_messages(self, conv: str, seqs: Iterable[int]) -> list[Event]:
        """Returns these messages as they are now, for example to quote them."""
        rest = list(dict.fromkeys(seqs))
        found: list[Event] = []
        while rest:
            page = await self._persist("msg.get", conv=conv, seqs=rest[:_BATCH])
            found += page["messages"]
            rest = rest[rest.index(found[-1]["seq"]) + 1 if page["more"] else _BATCH:]
        return found

    async def search_messages(self, text: str, *, conv: str | EllipsisType = ...,
                              author: str | None = None, before: str | None = None,
                              limit: int | None = None) -> MatchPage:
        """Finds messages in the user's conversations, the newest first."""
        return cast(MatchPage, await self._persist(
            "msg.search", text=text, **_scope(conv),
            **given(before=before, limit=limit, **{"from": author})))

    async def update_group(self, conv: str, **fields: Any) -> None:
        """Changes a group's title, open, data, avatar or keep_messages_s."""
        await self._persist("conv.update", conv=conv, **fields)

    async def set_notify(self, conv: str, level: NotifyLevel, *,
                         until: int | None = None) -> None:
        """Sets which messages notify the user. `until` is in ms since 1970."""
        await self._persist("conv.notify", conv=conv, level=level, **given(until=until))

    async def mark_unread(self, conv: str, seq: int) -> None:
        """Counts the messages from `seq` on as unread. Nobody else sees that."""
        await self._persist("mark.unread", conv=conv, seq=seq)

    # -- blocks and reports ----------------------------------------------------

    async def block(self, user: str) -> None:
        """Stops direct messages, invitations and presence with this person."""
        await self._persist("block.add", user=user)

    async def unblock(self, user: str) -> None:
        """Ends a block."""
        await self._persist("block.remove", user=user)

    def blocks(self) -> AsyncIterator[str]:
        """The ids of the people whom the user blocks."""
        return self._rows("block.list", "users")

    async def report(self, conv: str, seq: int, reason: str | None = None) -> None:
        """Lets the server's admins read this one message."""
        await self._persist("msg.report", conv=conv, seq=seq, **given(reason=reason))

    # -- invite links ----------------------------------------------------------

    async def create_invite(self, *, conv: str | EllipsisType = ...,
                            expires_s: int | None = None,
                            max_uses: int | None = None,
                            cid: str | None = None) -> Invite:
        """Makes a link to the server, or to the group `conv`. The same `cid`
        gives the same link."""
        return cast(Invite, await self._persist(
            "invite.create", cid=uuid.uuid4().hex if cid is None else cid,
            **_scope(conv), **given(expires_s=expires_s, max_uses=max_uses)))

    def invites(self, *, conv: str | EllipsisType = ...) -> AsyncIterator[Invite]:
        """The user's own links. Admins and services get all."""
        return self._rows("invite.list", "invites", **_scope(conv))

    async def revoke_invite(self, invite_id: str) -> None:
        """Ends a link."""
        await self._persist("invite.revoke", id=checked_id(invite_id, "invite_id"))

    async def accept_invite(self, code: str) -> str | None:
        """Joins the group of a link, and returns its id. None: it has no group."""
        answer = await self._persist("invite.accept", code=checked_id(code, "code"))
        return cast(str | None, answer.get("conv"))

    # -- for admins and services -----------------------------------------------

    async def create_reset(self, user: str) -> Reset:
        """Makes a link with which the user chooses a new password."""
        return cast(Reset, await self._persist("user.reset", user=user))

    async def log_out_user(self, user: str) -> None:
        """Ends all sessions and tokens of a user."""
        await self._persist("user.logout", user=user)

    async def remove_user(self, user: str, *, messages: RemovalMode) -> User:
        """Removes a person for good. The user's `removal` shows the progress."""
        return cast(User, await self._persist(
            "user.remove", user=user, messages=messages))

    def reports(self) -> AsyncIterator[Report]:
        """The open reports, each with its message."""
        return self._rows("report.list", "reports")

    async def close_report(self, conv: str, seq: int, *,
                           delete_message: bool = False) -> None:
        """Deletes all reports of a message, and if asked the message too."""
        await self._persist("report.close", conv=conv, seq=seq,
                            delete_message=delete_message)
