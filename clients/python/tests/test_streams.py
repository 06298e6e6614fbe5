"""Tests writing and reading streamed messages against a fake server."""

import asyncio
import json
import unittest
from collections.abc import AsyncIterator
from typing import Any
from unittest import mock

from caucus_chat import CaucusError
from caucus_chat.inbox import Inbox
from caucus_chat.streams import StreamCommands


class FakeWriter(StreamCommands):
    def __init__(self) -> None:
        self.text = ""
        self.status = "open"
        self.appends: asyncio.Queue[str] = asyncio.Queue()

    async def _persist(self, op: str, /, **fields: Any) -> Any:
        assert len(json.dumps(fields)) < 60 * 1024
        if op == "msg.send":
            self.text = fields["body"]["text"]
        elif op == "msg.append":
            if self.status != "open":
                raise CaucusError("closed")
            assert fields["offset"] == len(self.text.encode())
            self.text += fields["text"]
            self.appends.put_nowait(fields["text"])
        elif self.status == "open":
            self.status = fields["status"]
        return {"seq": 1, "status": self.status, "length": len(self.text.encode())}


class Writing(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.writer = FakeWriter()
        self.is_source_closed = False

    async def source(self, *pieces: Any) -> AsyncIterator[Any]:
        """Yields `pieces`. Raises any that is an exception, and blocks forever at `...`."""
        try:
            for piece in pieces:
                if isinstance(piece, Exception):
                    raise piece
                yield await asyncio.Future() if piece is ... else piece
        finally:
            self.is_source_closed = True

    async def test_holds_back_half_a_character(self) -> None:
        for pieces in ((b"a\xf0\x9f", b"\x98\x80\xc3"), ("a\ud83d", "\ude00\ud83d")):
            writer = FakeWriter()
            end = await writer.stream("g", self.source(*pieces), body={"text": "é"})
            self.assertEqual(writer.text, "éa😀\ufffd")
            self.assertEqual(end, {"conv": "g", "seq": 1, "status": "done", "length": 10})

    async def test_names_the_message_by_id(self) -> None:
        responses = [{"seq": 1, "id": "7"}, {}, {"status": "done", "length": 1}]
        with mock.patch.object(self.writer, "_persist", side_effect=responses) as persist:
            await self.writer.stream("g", self.source("a"))
        self.assertEqual([call.kwargs.get("id") for call in persist.call_args_list], [None, "7", "7"])

    async def test_joins_small_pieces_and_cuts_large_ones(self) -> None:
        await self.writer.stream("g", self.source(*"a" * 300, "😀" * 6000))
        self.assertEqual(self.writer.text, "a" * 300 + "😀" * 6000)
        self.assertEqual(self.writer.appends.qsize(), 4)

    async def test_a_failed_source_keeps_its_text(self) -> None:
        with self.assertRaises(KeyError):
            await self.writer.stream("g", self.source("so far", KeyError()))
        self.assertEqual((self.writer.text, self.writer.status), ("so far", "failed"))

    @mock.patch("caucus_chat.streams._KEEP_ALIVE_S", 0.01)
    async def test_a_silent_source_is_kept_alive_until_a_reader_stops_it(self) -> None:
        task = asyncio.create_task(self.writer.stream("g", self.source(...)))
        self.assertEqual(await self.writer.appends.get(), "")
        self.writer.status = "cancelled"
        self.assertEqual((await task)["status"], "cancelled")
        self.assertTrue(self.is_source_closed)

    async def test_cancelling_the_task_closes_the_message(self) -> None:
        task = asyncio.create_task(self.writer.stream("g", self.source("a", ...)))
        await self.writer.appends.get()
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        self.assertEqual((self.writer.status, self.is_source_closed), ("cancelled", True))


class Reading(unittest.IsolatedAsyncioTestCase):
    """Tests receiving a streamed message (seq 1) that began before the client's start position (seq 2)."""

    async def asyncSetUp(self) -> None:
        self.message = {"conv": "g", "seq": 1, "stream": "open", "body": {"text": "éa"}}
        self.row: dict[str, Any] = {"unfinished": [self.message]}
        self.inbox = Inbox(self.ask, {"g": 2})
        self.addCleanup(asyncio.create_task(self.inbox.run()).cancel)

    async def ask(self, op: str, _: Any) -> dict[str, Any]:
        return (
            {"messages": [self.message]}
            if op == "msg.get"
            else {"conversations": [{"conv": "g", "head": 2, "first_seq": 1, "messages": [], **self.row}]}
        )

    async def read(self, *appends: tuple[int, str]) -> list[str]:
        """Feeds these (offset, text) appends to the inbox, and returns what the application receives."""
        for offset, text in appends:
            self.inbox.take({"ev": "msg.appended", "conv": "g", "seq": 1, "offset": offset, "text": text})
        self.inbox.take({"ev": "typing"})
        texts = []
        while (event := await self.inbox.next())["ev"] != "typing":
            texts.append(event.get("text", event["ev"]))
        return texts

    async def test_drops_overlap_and_fills_gaps(self) -> None:
        self.assertEqual(await self.read((2, "a"), (2, "ab"), (3, "b")), ["éa", "b"])
        self.message["body"] = {"text": "éabcd"}
        self.assertEqual(await self.read((5, "d")), ["cd"])
        self.assertEqual(self.inbox.since, {"g": 2})

    async def test_catches_up_once_although_the_head_has_not_moved(self) -> None:
        for expected in (["éa"], []):
            self.inbox.catch_up()
            self.assertEqual(await self.read(), expected)

    async def test_loads_a_message_that_did_not_fit_into_sync(self) -> None:
        await self.read((2, "a"))
        self.row = {"more_unfinished": True}
        self.message["body"] = {"text": "éab"}
        self.inbox.catch_up()
        self.assertEqual(await self.read(), ["b"])

    async def test_passes_on_nothing_after_the_close(self) -> None:
        await self.read((2, "a"))
        self.message["stream"] = "done"
        self.inbox.take({"ev": "message.closed", "conv": "g", "seq": 3, "target": 1})
        self.assertEqual(await self.read((3, "b")), ["message.closed"])
