"""Expires typing indicators whose stop event never arrives, for example because a node crashed."""

import asyncio
from collections.abc import Callable, Mapping
from typing import Any

LEASE_S = 7.0
"""How long a typing indicator lasts without a refresh, as defined by the protocol."""


class Typists:
    """Calls `emit` with a synthetic `on: False` event when a typing indicator expires."""

    def __init__(self, emit: Callable[[dict[str, Any]], None]) -> None:
        self._emit = emit
        self._leases: dict[tuple[str, str], asyncio.TimerHandle] = {}

    def note(self, event: Mapping[str, Any]) -> None:
        """Starts or cancels the expiry timer for a `typing` event delivered to the application."""
        key = (event["conv"], event["user"])
        if timer := self._leases.pop(key, None):
            timer.cancel()
        if event["on"]:
            self._leases[key] = asyncio.get_running_loop().call_later(LEASE_S, self._expire, dict(event))

    def end(self, conv: str, user: str) -> None:
        """Ends the user's typing indicator, if it is shown, because the user has sent a message."""
        if (conv, user) in self._leases:
            self._expire({"ev": "typing", "conv": conv, "user": user, "on": True})

    def close(self) -> None:
        while self._leases:
            self._leases.popitem()[1].cancel()

    def _expire(self, event: dict[str, Any]) -> None:
        self.note(event)  # restart the timer, in case the inbox drops the synthetic event
        self._emit({**event, "on": False})
