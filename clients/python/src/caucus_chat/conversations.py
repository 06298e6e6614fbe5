"""The commands about conversations that `CaucusClient` and `CaucusServer` share."""

from collections.abc import AsyncIterator, Iterable
from typing import Any, Literal, cast

from .checks import checked_id, checked_list, given
from .commands import Commands, cid_or_new
from .types import History, Hook, Member, MemberRole, NotifyLevel, ReadOnly


class ConversationCommands(Commands):
    """Conversations, their settings, their members and their incoming hooks."""

    async def create(self, members: Iterable[str], *,
                     kind: Literal["direct", "group"] = "group", title: str = "",
                     open: bool = False, data: dict[str, Any] | None = None) -> str:
        """Creates a conversation and returns its id."""
        fields = given(kind=kind, members=checked_list(members, "members"), data=data)
        if kind == "group":
            fields |= {"title": title, "open": open, "cid": cid_or_new()}
        return cast(str, (await self._persist("conv.create", **fields))["conv"])

    async def conversation(self, conv: str) -> dict[str, Any]:
        """Returns the row of a conversation, with the caller's `rights` in it."""
        return cast(dict[str, Any], await self._persist("conv.info", conv=conv))

    def conversations(self) -> AsyncIterator[dict[str, Any]]:
        """The user's conversations, each with `unread` and its `last` message."""
        return self._rows("conv.list", "conversations")

    async def update_group(self, conv: str, *, title: str | None = None,
                           open: bool | None = None, avatar: str | None = None,
                           data: dict[str, Any] | None = None,
                           keep_messages_s: int | None = None,
                           read_only: ReadOnly | None = None,
                           history: History | None = None) -> None:
        """Changes the settings that are given."""
        await self._persist("conv.update", conv=conv, **given(
            title=title, open=open, avatar=avatar, data=data,
            keep_messages_s=keep_messages_s, read_only=read_only, history=history))

    async def set_notify(self, conv: str, level: NotifyLevel, *,
                         until: int | None = None) -> None:
        """Sets which messages notify the user. `until` is in ms since 1970."""
        await self._persist("conv.notify", conv=conv, level=level, **given(until=until))

    # -- members ---------------------------------------------------------------

    def members(self, conv: str) -> AsyncIterator[Member]:
        """The members of a conversation."""
        return self._rows("conv.members", "members", conv=checked_id(conv, "conv"))

    async def join(self, conv: str) -> None:
        """Joins an open group."""
        await self._persist("conv.join", conv=conv)

    async def leave(self, conv: str) -> None:
        """Leaves a group."""
        await self._persist("conv.leave", conv=conv)

    async def add_member(self, conv: str, user: str) -> None:
        """Adds a user to a group."""
        await self._persist("conv.add", conv=conv, members=[checked_id(user, "user")])

    async def remove_member(self, conv: str, user: str) -> None:
        """Removes a user from a group."""
        await self._persist("conv.remove", conv=conv, members=[checked_id(user, "user")])

    async def set_role(self, conv: str, user: str, role: MemberRole) -> None:
        """Changes a member's role in a group."""
        await self._persist("conv.update", conv=conv, role=role,
                            members=[checked_id(user, "user")])

    async def mute(self, conv: str, user: str, until: int) -> None:
        """Keeps a member from writing. `until` is in ms since 1970; 0 ends it."""
        await self._persist("conv.mute", conv=conv, user=user, until=until)

    # -- incoming hooks --------------------------------------------------------

    async def create_hook(self, conv: str, name: str) -> Hook:
        """Makes an address to which tools can post as they do to Slack. The same
        name gives the same hook."""
        return cast(Hook, await self._persist("hook.create", conv=conv, name=name))

    def hooks(self, conv: str) -> AsyncIterator[Hook]:
        """The incoming hooks of a group."""
        return self._rows("hook.list", "hooks", conv=checked_id(conv, "conv"))

    async def revoke_hook(self, conv: str, hook_id: str) -> None:
        """Ends an incoming hook. Its messages stay."""
        await self._persist("hook.revoke", conv=conv, id=hook_id)
