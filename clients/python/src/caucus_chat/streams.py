"""Writes a message piece by piece. Both classes share this."""

import asyncio
import codecs
import contextlib
from collections.abc import AsyncGenerator, AsyncIterable, Iterable
from typing import Any, Literal

from .checks import checked_id
from .commands import Commands
from .errors import CaucusError
from .types import StreamClosed

_JOIN_S = 0.05
"""After an append, the pieces of this time are joined."""
_KEEP_ALIVE_S = 2.0
"""A silent source causes an empty append, which also tells of a reader's "Stop"."""
_APPEND_CHARACTERS_MAX = 2048
"""An append fits into a frame even if JSON escapes each of its characters."""
_PIECES_MAX = 1024
"""Pieces that wait for an append. Beyond it, the source waits."""
_ABORT_S = 5.0
"""If a failed stream cannot be closed in this time, the node closes it later."""

Source = AsyncIterable[str] | AsyncIterable[bytes]


class StreamResult(StreamClosed):
    """A streamed message that has ended."""

    seq: int


async def _read_source(source: Source, pieces: asyncio.Queue[str | Exception]) -> None:
    """Queues whole characters, and at last the exception that ended the source."""
    utf8 = codecs.getincrementaldecoder("utf-8")("replace")
    # A str from JSON can end within a surrogate pair.
    utf16 = codecs.getincrementaldecoder("utf-16-le")("replace")
    try:
        async for piece in source:
            text = (utf16.decode(piece.encode("utf-16-le", "surrogatepass"))
                    if isinstance(piece, str) else utf8.decode(piece))
            if text:
                await pieces.put(text)
        await pieces.put(utf8.decode(b"", True) + utf16.decode(b"", True))
        await pieces.put(StopAsyncIteration())
    except Exception as error:
        await pieces.put(error)
    finally:
        if isinstance(source, AsyncGenerator):
            await source.aclose()


async def _join_pieces(source: Source) -> AsyncGenerator[str, None]:
    """Yields the text of each append. Reads on while the caller sends it."""
    pieces: asyncio.Queue[str | Exception] = asyncio.Queue(_PIECES_MAX)
    reader = asyncio.create_task(_read_source(source, pieces))
    try:
        while True:
            try:
                async with asyncio.timeout(_KEEP_ALIVE_S):
                    batch = [await pieces.get()]
            except TimeoutError:
                yield ""
                continue
            batch += [pieces.get_nowait() for _ in range(pieces.qsize())]
            text = "".join(piece for piece in batch if isinstance(piece, str))
            for start in range(0, len(text), _APPEND_CHARACTERS_MAX):
                yield text[start:start + _APPEND_CHARACTERS_MAX]
            if isinstance(batch[-1], StopAsyncIteration):
                return
            if isinstance(batch[-1], Exception):
                raise batch[-1]
            await asyncio.sleep(_JOIN_S)
    finally:
        reader.cancel()
        await asyncio.gather(reader, return_exceptions=True)


class StreamCommands(Commands):
    """Messages that grow while people read them."""

    async def stream(self, conv: str, source: Source, *,
                     body: dict[str, Any] | None = None,
                     mentions: Iterable[str] | None = None,
                     mentions_all: Literal["here", "everyone"] | None = None,
                     cid: str | None = None, reply_to: int | None = None,
                     thread_only: bool = False, author: str | None = None) -> StreamResult:
        """Sends one message whose text comes from an async iterator of str, or of
        UTF-8 bytes. Returns when the message is closed.

        If a reader stops the message, this closes the source, and `status` is
        "cancelled". If the source raises, or Caucus refuses an append, this closes
        the message as "failed" and raises that error. Cancelling the task closes
        it as "cancelled".

        `body` has the message's other fields, and the beginning of its `text`.
        With `author`, a service writes in the name of that user.
        """
        checked_id(conv, "conv")
        if not isinstance(source, AsyncIterable):
            raise TypeError("source must be an async iterator of text")
        body = {"text": "", **(body or {})}
        seq = (await self.send(conv, body, cid=cid, stream=True, author=author,
                               mentions=mentions, reply_to=reply_to,
                               mentions_all=mentions_all, thread_only=thread_only))["seq"]
        try:
            await self._append_all(conv, seq, len(body["text"].encode()), source, author)
        except (Exception, asyncio.CancelledError) as error:
            with contextlib.suppress(CaucusError, TimeoutError):
                async with asyncio.timeout(_ABORT_S):
                    await self.close_message(
                        conv, seq, "failed" if isinstance(error, Exception) else "cancelled",
                        author=author)
            raise
        end = await self.close_message(conv, seq, "done", author=author)
        return {"seq": seq, "status": end["status"], "length": end["length"]}

    async def _append_all(self, conv: str, seq: int, offset: int, source: Source,
                          author: str | None) -> None:
        """Returns at the end of the source, or when somebody closes the message."""
        async with contextlib.aclosing(_join_pieces(source)) as texts:
            async for text in texts:
                try:
                    await self.append(conv, seq, offset, text, author=author)
                except CaucusError as error:
                    if error.code == "closed":
                        return
                    raise
                offset += len(text.encode())
