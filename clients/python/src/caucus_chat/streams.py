"""Writes a message piece by piece. Both classes share this."""

import asyncio
import codecs
import contextlib
import functools
from collections.abc import AsyncGenerator, AsyncIterable, Awaitable, Callable, Iterable
from typing import Any, Literal

from .checks import checked_id, checked_list
from .commands import Commands
from .errors import CaucusError
from .types import Ack, Action, StreamClosed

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
_UNUSED_SEQ = 2**53 - 1
"""No message has this seq."""
_OTHER_WRITER = "another client is streaming to this message"

Source = AsyncIterable[str] | AsyncIterable[bytes]
ResumableSource = Callable[[str], Source]
"""Gets the text that the message has already, and returns the pieces after it."""
Resume = Literal["continue", "replace"]
_Send = Callable[..., Awaitable[Ack]]


class StreamResult(StreamClosed):
    """A streamed message that has ended."""

    conv: str
    seq: int


async def _read_source(source: Source, pieces: asyncio.Queue[str | Exception]) -> None:
    """Queues whole characters, and at last the exception that ended the source."""
    utf8 = codecs.getincrementaldecoder("utf-8")("replace")
    # A str from JSON can end within a surrogate pair.
    utf16 = codecs.getincrementaldecoder("utf-16-le")("replace")
    try:
        async for piece in source:
            text = (
                utf16.decode(piece.encode("utf-16-le", "surrogatepass"))
                if isinstance(piece, str)
                else utf8.decode(piece)
            )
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
                yield text[start : start + _APPEND_CHARACTERS_MAX]
            if isinstance(batch[-1], StopAsyncIteration):
                return
            if isinstance(batch[-1], Exception):
                raise batch[-1]
            await asyncio.sleep(_JOIN_S)
    finally:
        reader.cancel()
        await asyncio.gather(reader, return_exceptions=True)


async def _is_cid_used(send: _Send, cid: str) -> bool:
    """No command looks up a `cid`. But the node checks it before `reply_to`, so the
    answer to a send that cannot be stored tells us."""
    try:
        await send(cid=cid, reply_to=_UNUSED_SEQ)
    except CaucusError as error:
        if error.code not in ("conflict", "message_not_found"):
            raise
        return error.code == "conflict"
    return True  # for a deleted message, any content is a retry


class StreamCommands(Commands):
    """Messages that grow while people read them."""

    async def stream(
        self,
        conv: str,
        source: Source | ResumableSource,
        *,
        body: dict[str, Any] | None = None,
        mentions: Iterable[str] | None = None,
        mentions_all: Literal["here", "everyone"] | None = None,
        cid: str | None = None,
        reply_to: int | None = None,
        thread_only: bool = False,
        author: str | None = None,
        actions: Iterable[Action] | None = None,
        once: bool | None = None,
        for_: Iterable[str] | None = None,
        resume: Resume | None = None,
    ) -> StreamResult:
        """Sends one message whose text comes from an async iterator of str, or of
        UTF-8 bytes. Returns when the message is closed.

        If a reader stops the message, this closes the source, and `status` is
        "cancelled". If the source raises, or Caucus refuses an append, this closes
        the message as "failed" and raises that error. Cancelling the task closes
        it as "cancelled".

        `body` has the message's other fields, and the beginning of its `text`.
        With `author`, a service writes in the name of that user.

        `resume` is for an answer that an earlier call with this `cid` may have begun.
        "continue" appends to it, and "replace" deletes it and writes a new message. A
        message that has failed is always replaced. `source` is then a function of the
        text so far, and `body` has no `text`. If the answer is done or stopped, this
        only returns how it has ended. It raises `message_not_found` if somebody has
        deleted it, and `conflict` if another writer has taken it over. Cancelling the
        task leaves the message open for the next call.
        """
        checked_id(conv, "conv")
        body = {"text": "", **(body or {})}
        send = functools.partial(
            self.send,
            conv,
            body,
            stream=True,
            author=author,
            reply_to=reply_to,
            mentions=None if mentions is None else checked_list(mentions, "mentions"),
            mentions_all=mentions_all,
            thread_only=thread_only,
            once=once,
            actions=None if actions is None else list(actions),
            for_=None if for_ is None else checked_list(for_, "for_"),
        )
        if resume is None:
            if not isinstance(source, AsyncIterable):
                raise TypeError("source must be an async iterator of str")
            seq = (await send(cid=cid))["seq"]
            return await self._write_all(conv, seq, body["text"], source, author, is_shared=False)
        if resume not in ("continue", "replace"):
            raise TypeError('resume must be "continue" or "replace"')
        # An iterator would begin again, and so double the text.
        if not cid or not callable(source) or body["text"]:
            raise TypeError("resume needs a cid, a function that returns the source, and a body without `text`")
        seq, found = await self._resume_message(conv, send, cid, resume, author)
        if not isinstance(found, str):
            return {"conv": conv, "seq": seq, "status": found["status"], "length": found["length"]}
        return await self._write_all(conv, seq, found, source(found), author, is_shared=True)

    async def _resume_message(
        self, conv: str, send: _Send, cid: str, resume: Resume, author: str | None
    ) -> tuple[int, str | StreamClosed]:
        """Returns the answer's seq, with its text if it is open, or else its end.

        A closed message cannot grow again, so a failed one is replaced by a new message.
        Its `cid` comes from the seq of the failed one. So each instance of a back end,
        in either package, finds the same replacement.
        """
        failed_seq = None
        while True:
            seq = (await send(cid=cid))["seq"]
            # Not before the send: a deleted message without a replacement stays deleted.
            if failed_seq:
                await self._delete_if_allowed(conv, failed_seq)
            cid = f"replaces-{seq}"
            try:
                found = await self._continue_or_close(conv, seq, resume, author)
                if isinstance(found, str) or found["status"] != "failed":
                    return seq, found
                failed_seq = seq
            except CaucusError as error:
                if error.code != "message_not_found" or not await _is_cid_used(send, cid):
                    raise
                failed_seq = None

    async def _delete_if_allowed(self, conv: str, seq: int) -> None:
        """Without the right `delete`, the reader should still get the new answer."""
        try:
            await self.delete_message(conv, seq)
        except CaucusError as error:
            if error.code != "forbidden":
                raise

    async def _continue_or_close(self, conv: str, seq: int, resume: Resume, author: str | None) -> str | StreamClosed:
        try:
            # The answer to a repeated send does not say what has happened since.
            if (await self.append(conv, seq, 0, "", author=author))["length"] == 0:
                return ""
            if resume == "continue":
                page = await self._persist("msg.get", conv=conv, seqs=[seq], seen=seq)
                return "".join(message.get("body", {}).get("text", "") for message in page["messages"])
        except CaucusError as error:
            if error.code != "closed":
                raise
        # The first close wins, so this never undoes a reader's "Stop".
        return await self.close_message(conv, seq, "failed", author=author)

    async def _write_all(
        self, conv: str, seq: int, text: str, source: Source, author: str | None, *, is_shared: bool
    ) -> StreamResult:
        """Appends the source after `text`, and closes the message. `is_shared`: another
        instance of the back end may be writing to it, or may go on with it later."""
        length = len(text.encode())

        async def append_all() -> bool:
            """Returns False if somebody has closed the message before the end."""
            nonlocal length
            async with contextlib.aclosing(_join_pieces(source)) as pieces:
                async for piece in pieces:
                    try:
                        answer = await self.append(conv, seq, length, piece, author=author)
                    except CaucusError as error:
                        if error.code == "closed":
                            return False
                        raise
                    length += len(piece.encode())
                    if is_shared and answer["length"] > length:
                        raise CaucusError("conflict", _OTHER_WRITER)
            return True

        try:
            is_complete = await append_all()
        except (Exception, asyncio.CancelledError) as error:
            is_cancelled = isinstance(error, asyncio.CancelledError)
            is_conflict = isinstance(error, CaucusError) and error.code == "conflict"
            # A shutdown must not look like "Stop", and a close would end the other
            # writer's answer.
            if is_shared and (is_cancelled or is_conflict):
                raise
            with contextlib.suppress(CaucusError, TimeoutError):
                async with asyncio.timeout(_ABORT_S):
                    await self.close_message(
                        conv,
                        seq,
                        "cancelled" if is_cancelled else "failed",
                        author=author,
                        length=length if is_shared else None,
                    )
            raise
        # `length` spares the answer of a writer that is ahead.
        end = await self.close_message(conv, seq, "done", author=author, length=length if is_shared else None)
        if is_shared and end["status"] == "done" and (not is_complete or end["length"] != length):
            raise CaucusError("conflict", _OTHER_WRITER)
        return {"conv": conv, "seq": seq, "status": end["status"], "length": end["length"]}
