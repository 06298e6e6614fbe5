"""Orders incoming events, so that each conversation's events are delivered exactly once and without gaps."""

import asyncio
import contextlib
import json
import logging
import math
import random
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from typing import Any

from .errors import CaucusError
from .restore import KnownIds

_READY_MAX = 1000
"""Maximum number of ordered events waiting for the application. When it is reached, ordering pauses."""
_RAW_MAX = 10_000
"""Maximum number of events waiting to be ordered. On overflow, all are dropped and `sync` catches up."""
_LEFT_MAX = 1000
"""Maximum number of former conversations whose last seq is remembered. The oldest is evicted first."""
_SINCE_MAX = 1000
_SINCE_BYTES_MAX = 40 * 1024
_TOUCHED_MAX = 4
"""Live events do not advance the sync cursor. Once more conversations than this have changed, the client runs an
extra `sync` (a checkpoint), so that the next reconnect does not fetch those changes again.
"""
_CHECKPOINT_S = 30.0
_SOON_S = 0.5
_NEWEST_MAX = 10
"""Maximum number of conversations to try when checking whether the server's data was rolled back. The check gives up if
the user has left all of them.
"""
_REPLAY_MAX = 1000
"""Maximum number of events that are delivered again because a restore may have replaced them. If there are more, the
event stream ends with `cursor_expired`.
"""
_CHECK_S = 5.0
"""Timeout for checking whether the server's data was rolled back. The check is then postponed, so that one unavailable
shard does not block the others.
"""
_AFTER_ALL = "~"
"""Sorts after every conversation id, so a `sync` that starts here only validates its cursor."""

_log = logging.getLogger("caucus_chat")


def _text_of(body: dict[str, Any]) -> str:
    """Returns the body's `text`, or "" if it is not a string. Senders can put any JSON there."""
    text = body.get("text")
    return text if isinstance(text, str) else ""


def _parse_position(since: str | Mapping[str, int]) -> dict[str, Any]:
    with contextlib.suppress(LookupError, TypeError, ValueError):
        saved: dict[str, Any] = json.loads(since) if isinstance(since, str) else {"since": dict(since)}
        if all(isinstance(conv, str) and isinstance(seq, int) for conv, seq in dict(saved["since"]).items()):
            return saved
    raise ValueError("since must be a saved `client.position`, or a dict that maps each conversation id to a seq")


class Inbox:
    """Receives events from the server, and fetches any entries that are missing.

    `ask(op, fields)` sends a command, waiting for a connection if necessary.
    """

    def __init__(
        self, ask: Callable[[str, dict[str, Any]], Awaitable[dict[str, Any]]], since: str | Mapping[str, int]
    ) -> None:
        saved = _parse_position(since)
        self.since: dict[str, int] = dict(saved["since"])  # conv -> latest seq returned by `next`
        self._seen = dict(self.since)  # like `since`, but includes the events queued in `_ready`
        self._left: dict[str, int] = {}  # like `_seen`, for conversations that the user has left
        self._cursor: str | None = None  # the sync cursor; without it, `sync` sends each conversation's seq
        # The saved sync cursor may be ahead of what the application processed, so it is used only to detect that the
        # server was restored from a backup.
        self._saved_cursor: str | None = saved.get("cursor")
        self._touched: set[str] = set()  # conversations with new events since the sync cursor was issued
        # The (id, seq) of the newest event in each recently active conversation, to detect a server data rollback.
        self._newest: dict[str, tuple[int, int]] = {conv: (int(id_), seq) for conv, id_, seq in saved.get("newest", ())}
        self._known = KnownIds(
            int(saved.get("id", 0)),
            [int(id_) for id_ in saved.get("samples", ())],
            {(conv, seq): id_ for conv, (id_, seq) in self._newest.items()},
        )
        self.replay_max: float = _REPLAY_MAX
        self._is_verified = True  # False until a rollback of the server's data is ruled out
        self._timer: asyncio.TimerHandle | None = None  # for the next `sync`
        # (conv, seq) -> the number of bytes delivered so far, for each streaming message.
        self._lengths: dict[tuple[str, int], int] = {}
        self._ask = ask
        self._raw: asyncio.Queue[dict[str, Any] | None] = asyncio.Queue()  # None triggers a `sync`
        self._ready: asyncio.Queue[dict[str, Any] | Exception] = asyncio.Queue()
        self._has_room = asyncio.Event()

    @property
    def position(self) -> str:
        """A checkpoint. A new inbox that gets it as `since` resumes after the last event returned by `next`."""
        return json.dumps(
            {
                "since": self.since,
                "cursor": self._cursor or self._saved_cursor,
                "id": str(self._known.newest),
                "samples": [str(id_) for id_ in self._known.samples],
                "newest": [(conv, str(id_), seq) for conv, (id_, seq) in self._newest.items()],
            }
        )

    async def next(self) -> dict[str, Any]:
        """Returns the next event, or raises the error that ended the event stream."""
        event = await self._ready.get()
        self._has_room.set()
        if isinstance(event, Exception):
            self._ready.put_nowait(event)
            raise event
        if "seq" in event and event["ev"] != "msg.appended":
            self.since[event["conv"]] = event["seq"]
        elif event["ev"] == "conv.removed":
            self.since.pop(event["conv"], None)
        return event

    def end(self, error: Exception) -> None:
        """Ends the event stream. `next` raises `error` after the queued events."""
        self._ready.put_nowait(error)

    def take(self, event: dict[str, Any]) -> None:
        """Queues an event received from the server."""
        if self._raw.qsize() >= _RAW_MAX:
            self.catch_up()
        elif event["ev"] == "heads":
            self._plan_sync(_SOON_S)
        elif event["ev"] == "resync":
            # `resync` asks all of a node's clients to sync at the same moment, so add jitter.
            within: Any = event.get("within_ms", 0)
            asyncio.get_running_loop().call_later(random.random() * within / 1000, self.catch_up)
        else:
            self._raw.put_nowait(event)

    def plan_rollback_check(self) -> None:
        """Schedules a check that the server's data was not rolled back. Call it before the `hello` handshake: only
        events from earlier connections can reveal a rollback.
        """
        self._is_verified = not (self._newest and (self._cursor or self._saved_cursor))

    def catch_up(self) -> None:
        """Schedules a `sync`. Unprocessed events are dropped, because the sync refetches the conversation events."""
        while not self._raw.empty():
            self._raw.get_nowait()
        self._raw.put_nowait(None)

    def start_at(self, rows: list[dict[str, Any]], cursor: str | None) -> None:
        """Starts each conversation in these `conv.list` results at its latest seq, skipping its history."""
        self._cursor = cursor
        for row in rows:
            conv, head = row["conv"], row["head"]
            self.since.setdefault(conv, head)
            self._seen[conv] = max(head, self._seen.get(conv, 0))
            self._note_newest(conv, row.get("last", {}))

    async def run(self) -> None:
        """Puts events into order until it is cancelled."""
        try:
            while True:
                event = await self._raw.get()
                if event is None:
                    await self._sync()
                else:
                    await self._sort(event)
        except Exception as error:
            self.end(error)

    async def _sort(self, event: dict[str, Any]) -> None:
        conv = event.get("conv", "")
        if event["ev"] == "msg.appended":
            await self._take_append(event)
            return
        if "seq" in event:
            if conv not in self._seen:
                await self._begin(conv)
                self._seen.setdefault(conv, event["seq"] - 1)
            await self._fill(conv, event["seq"] - 1)
            await self._put_entry(event)
            self._touched.add(conv)
            if self._cursor and len(self._touched) > _TOUCHED_MAX:
                self._plan_sync(_CHECKPOINT_S)
            return
        if event["ev"] == "conv.removed" and conv in self._seen:
            self._leave(conv)
        await self._put(event)
        if event["ev"] == "conv.added" and conv not in self._seen:
            await self._begin(conv)

    def _leave(self, conv: str) -> None:
        """Stops tracking a conversation. Keeps its seq, to avoid duplicates if the user is in fact still a member."""
        self._left[conv] = self._seen.pop(conv)
        if len(self._left) > _LEFT_MAX:
            del self._left[next(iter(self._left))]

    async def _ask_as_member(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        """Sends a command, and returns {} if the user is no longer a member of the conversation.

        Any other error ends the event stream, because continuing would leave a gap.
        """
        try:
            return await self._ask(op, fields)
        except CaucusError as error:
            if error.code != "conv_not_found":
                raise
            return {}

    async def _begin(self, conv: str) -> None:
        """Loads a newly seen conversation from the point where the user joined.

        Its first entries may predate this connection, and `sync` may have run too early to report them.
        """
        if row := await self._ask_as_member("conv.info", {"conv": conv}):
            self._begin_at_joining(conv, row)
            await self._fill(conv, row["head"])

    def _begin_at_joining(self, conv: str, row: dict[str, Any]) -> None:
        left_at = self._left.pop(conv, 0)
        self._seen[conv] = max(
            row.get("joined_after", 0), row.get("start", 0), left_at if left_at <= row["head"] else 0
        )

    async def _wait_for_program(self, waiting_max: int) -> None:
        while self._ready.qsize() > waiting_max:
            self._has_room.clear()
            await self._has_room.wait()

    async def _put(self, event: dict[str, Any]) -> None:
        await self._wait_for_program(_READY_MAX - 1)
        self._track_open_messages(event)
        self._ready.put_nowait(event)

    async def _put_entry(self, entry: dict[str, Any]) -> None:
        conv, seq = entry["conv"], entry["seq"]
        if seq > self._seen[conv]:
            self._seen[conv] = seq
            self._note_newest(conv, entry)
            entry.setdefault("ev", "message")  # history pages omit `ev` for messages
            await self._put(entry)

    def _note_newest(self, conv: str, entry: dict[str, Any]) -> None:
        if self._is_verified and "id" in entry:
            self._known.add(conv, entry["seq"], int(entry["id"]))
            self._newest[conv] = int(entry["id"]), entry["seq"]
            if len(self._newest) > _NEWEST_MAX:
                del self._newest[min(self._newest, key=self._newest.__getitem__)]

    async def _fill(self, conv: str, head: int) -> None:
        """Fetches the missing conversation events up to seq `head`. The server skips any before `first_seq`."""
        while self._seen[conv] < head:
            page = await self._ask_as_member(
                "msg.history", {"conv": conv, "after": self._seen[conv], "seen": head, "limit": 100, "entries": True}
            )
            for entry in page.get("messages", ()):
                await self._put_entry(entry)
            if not page.get("messages"):
                self._seen[conv] = head

    def _plan_sync(self, seconds: float) -> None:
        """Schedules a `sync` after one to two times `seconds`, unless one is already due by then."""
        loop = asyncio.get_running_loop()
        if self._timer and self._timer.when() <= loop.time() + 2 * seconds:
            return
        if self._timer:
            self._timer.cancel()
        self._timer = loop.call_later(seconds * (1 + random.random()), self._raw.put_nowait, None)

    async def _sync(self) -> None:
        if self._timer:
            self._timer.cancel()
            self._timer = None
        survivor = 0
        try:
            if not self._is_verified:
                survivor = await self._verify()
            if self._saved_cursor:
                await self._ask("sync", {"cursor": self._saved_cursor, "after": _AFTER_ALL})
            await self._read_changes()
        except CaucusError as error:
            if error.code == "cursor_expired":
                await self._rewind(survivor)
            elif error.code != "bad_request" or not self._cursor:
                raise
            self._cursor = None
            await self._read_changes()
        self._saved_cursor = None
        self._touched.clear()

    async def _verify(self) -> int:
        """Raises `cursor_expired` if the server has lost the newest event that this client received. See "Detecting a
        rollback" in docs/reference/protocol/sync.md. Returns the event's id, or 0 if no event could be checked.
        """
        is_list_full = len(self._newest) == _NEWEST_MAX
        for conv, (id_, seq) in sorted(self._newest.items(), key=lambda item: item[1], reverse=True):
            try:
                async with asyncio.timeout(_CHECK_S):
                    exists = await self._has_entry(conv, seq, id_)
            except TimeoutError:
                self._plan_sync(_CHECKPOINT_S)
                return 0
            if exists is False:
                raise CaucusError("cursor_expired", "the server's data was rolled back")
            if exists:
                self._is_verified = True
                return id_
            del self._newest[conv]
        if is_list_full:  # rewinding would repeat events for every user who leaves many conversations
            _log.warning("cannot check for a server rollback, because the latest events are no longer readable")
        self._is_verified = True
        return 0

    async def _has_entry(self, conv: str, seq: int, id_: int) -> bool | None:
        """Whether the server still has this conversation event. None if it has expired or the user is not a member."""
        for linearizable in (False, True):  # the second read rules out replica lag
            page = await self._ask_as_member(
                "msg.history",
                {"conv": conv, "after": seq - 1, "limit": 1, "entries": True, "linearizable": linearizable},
            )
            if not page:  # `sync` does not report conversations that were lost in a server data rollback
                await self._remove(conv)
            if not page or page["first_seq"] > seq:
                return None
            if any(int(entry["id"]) == id_ for entry in page["messages"]):
                return True
        return False

    async def _read_changes(self) -> None:
        after = ""
        cursor = self._cursor
        while True:
            fields = {"cursor": cursor, "since": self._since_behind(after), "after": after}
            page = await self._ask("sync", {name: value for name, value in fields.items() if value})
            for conv in page.get("gone", []):
                await self._remove(conv)
            for row in page["conversations"]:
                await self._take_row(row)
            if page.get("partial"):
                self._plan_sync(_SOON_S)
            cursor, after = page.get("cursor"), page.get("next", "")
            if not after:
                self._cursor = cursor
                return

    async def _remove(self, conv: str) -> None:
        if conv in self._seen:
            self._leave(conv)
            await self._put({"ev": "conv.removed", "conv": conv})

    async def _rewind(self, survivor: int) -> None:
        """Rewinds each conversation after a restore from backup.

        Seqs that were already delivered may now belong to new entries.
        """
        _log.warning("the server may have been restored, so events can be delivered again")
        await self._wait_for_program(0)  # drain the queue first, or its events would advance `since` again
        logs = {conv: self._read_backwards(conv, seq) for conv, seq in (self._left | self._seen).items()}
        point = await self._known.rewind(logs, survivor, self.replay_max)
        for seqs in (self._seen, self._left):
            seqs.update({conv: point.seqs[conv] for conv in seqs})
        self.since.update(self._seen)
        self._lengths.clear()
        self._newest.clear()
        self._is_verified = True
        if not point.is_safe:
            self._cursor = self._saved_cursor = None
            raise CaucusError(
                "cursor_expired",
                "the server may have been restored, and only timestamps can identify the new events. If the server's "
                "clock was correct, resume from the current `client.position`. To skip them, start without `since`",
            )

    async def _read_backwards(self, conv: str, seq: int) -> AsyncIterator[tuple[int, int]]:
        """Yields the (id, seq) of each event up to `seq`. Forgets the conversation if the user is not a member."""
        while seq > 0:
            page = await self._ask_as_member(
                "msg.history", {"conv": conv, "before": seq + 1, "limit": 20, "entries": True}
            )
            if not page:  # if the user rejoins, delivery starts at the join
                await self._remove(conv)
                self._left.pop(conv, None)
                self.since.pop(conv, None)
                return
            # Drop the message bodies, because one page of every conversation is in memory at once.
            for entry in [(int(one["id"]), one["seq"]) for one in reversed(page.pop("messages"))]:
                yield entry
            seq = page["from_seq"] - 1 if page["more"] else 0

    def _since_behind(self, after: str) -> dict[str, int]:
        """Builds the `since` field for one page of `sync`, within the size limits.

        It has the positions that the cursor does not cover, for conversation ids greater than `after`. They are
        taken in id order, which is also the server's order.
        """
        since = {}
        size = 0
        named = self._touched & self._seen.keys() if self._cursor else self._seen.keys()
        for conv in sorted(conv for conv in named if conv > after)[:_SINCE_MAX]:
            size += len(conv) + 20  # 20 bytes for the seq and JSON punctuation
            if size > _SINCE_BYTES_MAX:
                break
            since[conv] = self._seen[conv]
        return since

    async def _take_row(self, row: dict[str, Any]) -> None:
        conv, head = row["conv"], row["head"]
        if 0 < self._seen.get(conv, 0) < row.get("start", 0):
            await self._remove(conv)  # the conversation was deleted and recreated with the same id
        if conv not in self._seen:
            self._begin_at_joining(conv, row)
        elif head < self._seen[conv]:  # the server was restored from an older backup
            _log.warning("%s was restored from a backup: without a saved `position`, events can be missed", conv)
            self._seen[conv] = row["from_seq"] - 1
        self._seen[conv] = max(self._seen[conv], row["first_seq"] - 1)
        for entry in row["messages"]:
            if entry["seq"] > self._seen[conv] + 1:
                break  # `sync` omits edits, reactions, pins and clicks, so `_fill` fetches the rest
            await self._put_entry(entry)
        await self._fill(conv, head)
        await self._take_unfinished(conv, row)

    # -- streaming messages ----------------------------------------------------

    async def _take_unfinished(self, conv: str, row: dict[str, Any]) -> None:
        known = {key[1] for key in self._lengths if key[0] == conv}
        bodies = {
            message["seq"]: message["body"]
            for name in ("messages", "changed", "unfinished")
            for message in row.get(name, ())
            if message.get("stream") == "open"
        }
        for seq, body in bodies.items():
            if seq in known:
                await self._put_text(conv, seq, 0, _text_of(body))
            else:  # refetch, because the stream may have closed since this response was produced
                await self._load_text(conv, seq)
        if row.get("more_unfinished"):
            for seq in sorted(known - bodies.keys()):
                await self._load_text(conv, seq)

    def _track_open_messages(self, event: dict[str, Any]) -> None:
        name, conv = event["ev"], event.get("conv", "")
        if name == "message" and event.get("stream") == "open":
            self._lengths[conv, event["seq"]] = len(_text_of(event["body"]).encode())
        elif name in ("message.closed", "message.deleted"):
            self._lengths.pop((conv, event["target"]), None)
        elif name in ("conv.removed", "conv.expired"):
            first_seq = event.get("first_seq", math.inf)
            self._lengths = {
                key: length for key, length in self._lengths.items() if key[0] != conv or key[1] >= first_seq
            }

    async def _take_append(self, event: dict[str, Any]) -> None:
        conv, seq = event["conv"], event["seq"]
        if conv not in self._seen:
            await self._begin(conv)
            self._seen.setdefault(conv, seq - 1)
        await self._fill(conv, seq)
        if event["offset"] > self._lengths.get((conv, seq), -1):
            await self._load_text(conv, seq)
        if event["offset"] <= self._lengths.get((conv, seq), -1):
            await self._put_text(conv, seq, event["offset"], event["text"])

    async def _load_text(self, conv: str, seq: int) -> None:
        page = await self._ask_as_member("msg.get", {"conv": conv, "seqs": [seq], "seen": self._seen[conv]})
        for message in page.get("messages", ()):
            if message.get("stream") == "open":
                await self._put_text(conv, seq, 0, _text_of(message["body"]))

    async def _put_text(self, conv: str, seq: int, offset: int, text: str) -> None:
        """Emits the part of `text` that has not been delivered yet."""
        length = self._lengths.setdefault((conv, seq), 0)
        if new := text.encode()[length - offset :]:
            self._lengths[conv, seq] += len(new)
            await self._put({"ev": "msg.appended", "conv": conv, "seq": seq, "offset": length, "text": new.decode()})
