"""Reads that take several commands. Both classes share them."""

from collections.abc import AsyncIterator, Iterable

from .checks import checked_list, given
from .commands import Commands
from .types import Message, Profile

BATCH = 100
"""Caucus takes so many users or messages in one command."""


class BatchCommands(Commands):
    """Any number of messages or profiles."""

    async def get_messages(self, conv: str, seqs: Iterable[int]) -> list[Message]:
        """Returns these messages as they are now, for example to quote them."""
        rest = list(dict.fromkeys(seqs))
        found: list[Message] = []
        while rest:
            page = await self._persist("msg.get", conv=conv, seqs=rest[:BATCH])
            found += page["messages"]
            rest = rest[rest.index(found[-1]["seq"]) + 1 if page["more"] else BATCH :]
        return found

    async def pins(self, conv: str) -> AsyncIterator[Message]:
        """The pinned messages, the newest first."""
        before = None
        while True:
            page = await self._persist("conv.pins", conv=conv, **given(before=before))
            for message in sorted(page["messages"], key=lambda row: -row["seq"]):
                yield message
                before = message["seq"]
            if not page["more"]:
                return

    async def profiles(self, users: Iterable[str]) -> list[Profile]:
        """Returns the profiles of those users who exist."""
        ids = checked_list(users, "users")
        found: list[Profile] = []
        for start in range(0, len(ids), BATCH):
            page = await self._persist("profile.get", users=ids[start : start + BATCH])
            found += page["profiles"]
        return found
