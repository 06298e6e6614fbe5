"""The base class of the generated methods in commands.py. `CaucusClient` and `CaucusServer` implement it."""

import uuid
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator
from typing import Any

from .checks import given


def cid_or_new(cid: str | None = None) -> str:
    """Returns `cid`, or a new idempotency key if it is None."""
    return uuid.uuid4().hex if cid is None else cid


class Sender(ABC):
    """Sends commands, over a WebSocket or over HTTP."""

    @abstractmethod
    async def _persist(self, op: str, /, **fields: Any) -> Any:
        """Sends a command with retries, and returns the response's `ok` field."""

    async def _rows(self, op: str, name: str, /, **fields: Any) -> AsyncIterator[Any]:
        """Yields the items of a paginated list. A page can be empty without being the last."""
        after = None
        while True:
            page = await self._persist(op, **fields, **given(after=after))
            for row in page[name]:
                yield row
            if not (after := page.get("next")):
                return
