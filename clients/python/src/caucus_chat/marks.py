"""Coalesces the user's read and delivery receipts (`mark.*`)."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

_Key = tuple[str, str]  # op, conv


class Marks:
    """Keeps one receipt of each kind in flight per conversation. Later receipts are merged into one command."""

    def __init__(self, ask: Callable[[str, dict[str, Any]], Awaitable[Any]]) -> None:
        self._ask = ask
        self._owed: dict[_Key, int] = {}  # the highest seq waiting to be sent
        self._newest: dict[_Key, asyncio.Task[Any]] = {}

    async def send(self, op: str, conv: str, seq: int) -> Any:
        """Returns once the server has stored a receipt for this seq or a higher one."""
        key = op, conv
        if key in self._owed:
            self._owed[key] = max(self._owed[key], seq)
        else:
            self._owed[key] = seq
            self._newest[key] = asyncio.create_task(self._send_after(key, self._newest.get(key)))
        return await asyncio.shield(self._newest[key])

    async def wait_for_read(self, conv: str) -> None:
        """Waits until the conversation's pending read receipts have succeeded or failed."""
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
