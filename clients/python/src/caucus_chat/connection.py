"""One WebSocket connection. To reconnect, `CaucusClient` creates a new instance."""

import asyncio
import contextlib
import itertools
import json
from collections.abc import Callable
from typing import Any

from websockets.asyncio.client import ClientConnection
from websockets.exceptions import ConnectionClosed

from .commands import PAGE_OPS
from .encoding import to_json
from .errors import CaucusError

_FRAME_BYTES_MAX = 60 * 1024
"""Stays below 64 KiB: the server closes the connection after a larger WebSocket frame."""
_RESPONSE_S = 20.0
PAGES_IN_FLIGHT_MAX = 4


class Connection:
    """Sends commands, matches responses to them, and forwards events."""

    def __init__(self, socket: ClientConnection, on_event: Callable[[dict[str, Any]], None]) -> None:
        self._socket = socket
        self._on_event = on_event
        self._rids = itertools.count(1)
        self._waiting: dict[int, asyncio.Future[dict[str, Any]]] = {}
        self._pages = asyncio.Semaphore(PAGES_IN_FLIGHT_MAX)

    async def request(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        """Sends a command. Returns the response's `ok` field, or raises a CaucusError."""
        async with self._pages if op in PAGE_OPS else contextlib.nullcontext():
            return await self._request(op, fields)

    async def _request(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        rid = next(self._rids)
        frame = to_json({"op": op, "rid": rid, **fields})
        if len(frame) > _FRAME_BYTES_MAX:
            raise CaucusError("too_large", "the request exceeds the maximum frame size")
        reply: asyncio.Future[dict[str, Any]] = asyncio.get_running_loop().create_future()
        self._waiting[rid] = reply
        try:
            await self._socket.send(frame.decode())
            async with asyncio.timeout(_RESPONSE_S):
                return await reply
        except TimeoutError:
            await self._socket.close()  # assume that the connection is dead
            raise CaucusError.disconnected() from None
        except ConnectionClosed:
            raise CaucusError.disconnected() from None
        finally:
            del self._waiting[rid]
            if reply.done() and not reply.cancelled():
                reply.exception()  # retrieves an error set during `send`, so that asyncio does not warn

    async def read(self) -> None:
        """Reads what the node sends until the connection ends."""
        try:
            async for text in self._socket:
                frame = json.loads(text)
                for item in frame if isinstance(frame, list) else [frame]:
                    self._take(item)
        except ConnectionClosed:
            pass
        finally:
            for reply in self._waiting.values():
                if not reply.done():
                    reply.set_exception(CaucusError.disconnected())

    def _take(self, item: Any) -> None:
        if "re" not in item:
            self._on_event(item)
            return
        reply = self._waiting.get(item["re"])
        if reply is None or reply.done():
            return
        if "err" in item:
            reply.set_exception(CaucusError.from_wire(item["err"]))
        else:
            reply.set_result(item["ok"])
