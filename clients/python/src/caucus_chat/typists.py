"""Ends typing whose end does not come, for example because a node has died."""

import asyncio
from collections.abc import Callable, Mapping
from typing import Any

LEASE_S = 7.0
"""The protocol's lease: an `on` holds for this time."""


class Typists:
    """Calls `emit` with an `off` when a lease is over."""

    def __init__(self, emit: Callable[[dict[str, Any]], None]) -> None:
        self._emit = emit
        self._leases: dict[tuple[str, str], asyncio.TimerHandle] = {}

    def note(self, event: Mapping[str, Any]) -> None:
        """Takes each `typing` event that the program gets."""
        key = (event["conv"], event["user"])
        if timer := self._leases.pop(key, None):
            timer.cancel()
        if event["on"]:
            self._leases[key] = asyncio.get_running_loop().call_later(LEASE_S, self._expire, dict(event))

    def close(self) -> None:
        while self._leases:
            self._leases.popitem()[1].cancel()

    def _expire(self, event: dict[str, Any]) -> None:
        self.note(event)  # tries again, because the inbox may drop waiting events
        self._emit({**event, "on": False})
