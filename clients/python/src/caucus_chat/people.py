"""The commands about people that `CaucusClient` and `CaucusServer` share."""

from collections.abc import AsyncIterator, Iterable
from types import EllipsisType
from typing import Literal, cast

from .checks import checked_id, checked_list, given, scope
from .commands import BATCH, Commands, cid_or_new
from .types import (Group, Invite, Presence, Profile, RemovalMode, Report, Reset,
                    SearchResult, Status, User)


class PeopleCommands(Commands):
    """Profiles, the directory, contacts, blocks, invite links, reports and accounts."""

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
        for start in range(0, len(ids), BATCH):
            page = await self._persist("profile.get", users=ids[start:start + BATCH])
            found += page["profiles"]
        return found

    async def search_users(self, text: str | None = None, *,
                           conv: str | EllipsisType = ...,
                           limit: int | None = None) -> SearchResult:
        """Finds people by the beginning of their id, or of a word of their name.
        With `conv`, only its members."""
        return cast(SearchResult, await self._persist(
            "user.search", **scope(conv), **given(text=text, limit=limit)))

    def groups(self, text: str | None = None, *,
               all: bool = False) -> AsyncIterator[Group]:
        """The open groups. Admins may ask for `all` groups."""
        return self._rows("group.list", "groups", text=text, all=all)

    # -- presence and pushes ---------------------------------------------------

    async def set_status(self, status: Status) -> None:
        """Sets how others see the user while the user is connected."""
        await self._persist("presence.set", status=status)

    async def add_contact(self, user: str) -> Presence:
        """Follows a person's presence, and returns it."""
        return cast(Presence, await self._persist("contact.add", user=user))

    async def remove_contact(self, user: str) -> None:
        """Removes a contact."""
        await self._persist("contact.remove", user=user)

    def contacts(self) -> AsyncIterator[Presence]:
        """The user's contacts."""
        return self._rows("contact.list", "contacts")

    async def register_push(self, device: str,
                            kind: Literal["webhook", "webpush", "fcm", "apns"], *,
                            url: str | None = None, secret: str | None = None,
                            p256dh: str | None = None, auth: str | None = None,
                            token: str | None = None) -> None:
        """Says how to reach the user while offline. "webhook" needs `url` and
        `secret`; "webpush" `url`, `p256dh` and `auth`; the others `token`."""
        await self._persist("push.register", device=device, kind=kind, **given(
            url=url, secret=secret, p256dh=p256dh, auth=auth, token=token))

    async def unregister_push(self, device: str) -> None:
        """Ends the pushes to a device."""
        await self._persist("push.unregister", device=device)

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
            "invite.create", cid=cid_or_new(cid),
            **scope(conv), **given(expires_s=expires_s, max_uses=max_uses)))

    def invites(self, *, conv: str | EllipsisType = ...) -> AsyncIterator[Invite]:
        """The user's own links. Admins and services get all."""
        return self._rows("invite.list", "invites", **scope(conv))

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
