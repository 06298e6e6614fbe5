"""The commands about stored messages that `CaucusClient` and `CaucusServer` share."""

from collections.abc import AsyncIterator, Iterable
from types import EllipsisType
from typing import Any, cast

from .checks import given, scope
from .commands import BATCH, Commands, cid_or_new
from .types import Event, MatchPage


class MessageCommands(Commands):
    """Reading, changing and marking messages."""

    async def get_messages(self, conv: str, seqs: Iterable[int]) -> list[Event]:
        """Returns these messages as they are now, for example to quote them."""
        rest = list(dict.fromkeys(seqs))
        found: list[Event] = []
        while rest:
            page = await self._persist("msg.get", conv=conv, seqs=rest[:BATCH])
            found += page["messages"]
            rest = rest[rest.index(found[-1]["seq"]) + 1 if page["more"] else BATCH:]
        return found

    async def search_messages(self, text: str, *, conv: str | EllipsisType = ...,
                              author: str | None = None, before: str | None = None,
                              limit: int | None = None) -> MatchPage:
        """Finds messages in the user's conversations, the newest first."""
        return cast(MatchPage, await self._persist(
            "msg.search", text=text, **scope(conv),
            **given(before=before, limit=limit, **{"from": author})))

    async def pins(self, conv: str) -> AsyncIterator[Event]:
        """The pinned messages, the newest first."""
        before = None
        while True:
            page = await self._persist("conv.pins", conv=conv, **given(before=before))
            for message in sorted(page["messages"], key=lambda row: -row["seq"]):
                yield message
                before = message["seq"]
            if not page["more"]:
                return

    # -- changes ---------------------------------------------------------------

    async def edit(self, conv: str, seq: int, body: dict[str, Any]) -> None:
        """Replaces the body of one's own message."""
        await self._persist("msg.edit", conv=conv, seq=seq, body=body, cid=cid_or_new())

    async def delete_message(self, conv: str, seq: int) -> None:
        """Removes the body and the files of a message."""
        await self._persist("msg.delete", conv=conv, seq=seq)

    async def react(self, conv: str, seq: int, reaction: str, on: bool = True) -> None:
        """Puts a reaction on a message, or takes it off."""
        await self._persist("msg.react", conv=conv, seq=seq, reaction=reaction, on=on,
                            cid=cid_or_new())

    async def pin(self, conv: str, seq: int, on: bool = True) -> None:
        """Pins a message, or takes the pin off."""
        await self._persist("msg.pin", conv=conv, seq=seq, on=on)

    # -- marks -----------------------------------------------------------------

    async def mark_delivered(self, conv: str, seq: int) -> None:
        """Says that the user has received the messages up to `seq`."""
        await self._persist("mark.delivered", conv=conv, seq=seq)

    async def mark_read(self, conv: str, seq: int) -> None:
        """Says that the user has read the messages up to `seq`."""
        await self._persist("mark.read", conv=conv, seq=seq)

    async def mark_unread(self, conv: str, seq: int) -> None:
        """Counts the messages from `seq` on as unread. Nobody else sees that."""
        await self._persist("mark.unread", conv=conv, seq=seq)

    async def typing(self, conv: str, on: bool = True) -> None:
        """Tells the other members that the user is typing, or has stopped."""
        await self._persist("typing", conv=conv, on=on)
