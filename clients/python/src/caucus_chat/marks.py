"""Gathers the user's marks."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

_Key = tuple[str, str]  # op, conv


class Marks:
    """Has one mark of each kind under way in a conversation. The marks that are set
    in the meantime become one command."""

    def __init__(self, ask: Callable[[str, dict[str, Any]], Awaitable[Any]]) -> None:
        self._ask = ask
        self._owed: dict[_Key, int] = {}  # the highest seq that has not left yet
        self._newest: dict[_Key, asyncio.Task[Any]] = {}

    async def send(self, op: str, conv: str, seq: int) -> Any:
        """Returns when the node has stored this mark or a higher one."""
        key = op, conv
        if key in self._owed:
            self._owed[key] = max(self._owed[key], seq)
        else:
            self._owed[key] = seq
            self._newest[key] = asyncio.create_task(self._send_after(key, self._newest.get(key)))
        return await asyncio.shield(self._newest[key])

    async def wait_for_read(self, conv: str) -> None:
        """Returns when the read marks so far have an outcome."""
        if task := self._newest.get(("mark.read", conv)):
            await asyncio.wait([task])

    async def _send_after(self, key: _Key, earlier: asyncio.Task[Any] | None) -> Any:
        if earlier:
            await asyncio.wait([earlier])
        op, conv = key
        try:
            return await self._ask(op, {"conv": conv, "seq": self._owed.pop(key)})
        finally:
            if key not in self._owed:
                del self._newest[key]
