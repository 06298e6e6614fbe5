"""Tests the client against the protocol test vectors in tests/vectors, and tests event ordering."""

import asyncio
import json
import pathlib
import unittest
from typing import Any
from unittest import mock

from caucus_chat.checks import given
from caucus_chat.connection import Connection
from caucus_chat.errors import CaucusError
from caucus_chat.inbox import Inbox

VECTORS = pathlib.Path(__file__).parents[3] / "tests" / "vectors"


def vectors(name: str) -> Any:
    return json.loads((VECTORS / f"{name}.json").read_text())


class Socket:
    """A fake WebSocket that the test controls."""

    def __init__(self) -> None:
        self.sent: asyncio.Queue[str] = asyncio.Queue()
        self.incoming: asyncio.Queue[str] = asyncio.Queue()

    async def send(self, text: str) -> None:
        self.sent.put_nowait(text)

    def __aiter__(self) -> "Socket":
        return self

    async def __anext__(self) -> str:
        return await self.incoming.get()


class Vectors(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.socket = Socket()
        self.events: asyncio.Queue[Any] = asyncio.Queue()
        self.connection = Connection(self.socket, self.events.put_nowait)
        self.reader = asyncio.create_task(self.connection.read())

    async def asyncTearDown(self) -> None:
        self.reader.cancel()

    async def answer(self, op: str, fields: Any, reply: str) -> tuple[Any, Any]:
        """Sends a command and responds with `reply`. Returns the sent frame and the outcome."""
        asking = asyncio.create_task(self.connection.request(op, fields))
        sent = json.loads(await self.socket.sent.get())
        self.socket.incoming.put_nowait(reply.replace('"re":?', f'"re":{sent["rid"]}'))
        try:
            return sent, {"ok": await asking}
        except CaucusError as error:
            return sent, {
                "err": {
                    "code": error.code,
                    "text": error.text,
                    "retry": error.retry,
                    "retry_after_ms": round(error.retry_after * 1000),
                    **given(length=error.length),
                }
            }

    async def test_commands(self) -> None:
        good = [
            one
            for one in vectors("commands")
            if len(one["means"]) == 1 and "error" not in one["means"][0] and one["json"].startswith("{")
        ]
        self.assertGreater(len(good), 50)
        for one in good:
            fields = json.loads(one["json"])
            op = fields.pop("op")
            fields.pop("rid", None)
            sent, _ = await self.answer(op, fields, '{"re":?,"ok":{}}')
            self.assertEqual(sent, {"op": op, "rid": sent["rid"], **fields}, one["name"])

    async def test_events(self) -> None:
        for one in vectors("events"):
            self.socket.incoming.put_nowait(one["json"])
            self.assertEqual(await self.events.get(), one["value"], one["name"])

    async def test_replies(self) -> None:
        for one in vectors("replies"):
            re = one["value"].pop("re")
            one["value"].get("err", {}).pop("status", None)  # CaucusError omits it; `close_message` returns it
            _, outcome = await self.answer("conv.info", {}, one["json"].replace(f'"re":{re}', '"re":?', 1))
            self.assertEqual(outcome, one["value"], one["name"])


class Order(unittest.IsolatedAsyncioTestCase):
    """Tests the inbox against a fake server with 250 entries in conversation `g`."""

    async def asyncSetUp(self) -> None:
        self.head = 250
        self.first = 1
        self.edits: set[int] = set()
        self.asked: list[str] = []
        self.inbox = Inbox(self.ask, {"g": 3})
        self.task = asyncio.create_task(self.inbox.run())

    async def asyncTearDown(self) -> None:
        self.task.cancel()

    def entry(self, seq: int) -> Any:
        edit = {"ev": "message.edited"} if seq in self.edits else {}
        return {"conv": "g", "seq": seq, "body": {}, **edit}

    async def ask(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        self.asked.append(op)
        if op == "conv.info":
            return {"head": 2} if fields["conv"] == "d" else {"head": 69, "joined_after": 69}
        if op == "msg.history":
            if fields["conv"] == "d":
                return {"messages": [{"conv": "d", "seq": 1}, {"conv": "d", "seq": 2}]}
            if fields["conv"] != "g":
                raise CaucusError("conv_not_found")
            self.assertIs(fields["entries"], True)
            first = max(fields["after"] + 1, self.first)
            last = min(first + fields["limit"] - 1, self.head)
            return {"messages": [self.entry(seq) for seq in range(first, last + 1)]}
        first = min(max(fields["since"].get("g", 0) + 1, self.first), self.head + 1)
        shown = [self.entry(seq) for seq in range(first, self.head + 1) if seq not in self.edits][:50]
        return {
            "conversations": [
                {"conv": "g", "head": self.head, "messages": shown, "first_seq": self.first, "from_seq": first}
            ],
            "gone": [conv for conv in fields["since"] if conv != "g"],
        }

    async def seqs(self, count: int) -> list[int]:
        return [(await self.inbox.next())["seq"] for _ in range(count)]

    async def test_catches_up_with_each_edit_that_a_row_leaves_out(self) -> None:
        self.edits = {5, 250}
        self.inbox.catch_up()
        events = [await self.inbox.next() for _ in range(247)]
        self.assertEqual([event["seq"] for event in events], list(range(4, 251)))
        self.assertEqual([event["seq"] for event in events if event["ev"] != "message"], [5, 250])

    async def test_catches_up_from_first_seq(self) -> None:
        self.first = 240
        self.inbox.catch_up()
        self.assertEqual(await self.seqs(11), list(range(240, 251)))
        self.assertEqual(self.asked, ["sync"])

    async def test_fills_a_hole_from_first_seq(self) -> None:
        self.first = 249
        self.inbox.take({"ev": "message", **self.entry(251)})
        self.assertEqual(await self.seqs(3), [249, 250, 251])

    async def test_begins_again_after_a_restored_backup(self) -> None:
        self.head = 2
        self.inbox.catch_up()
        self.inbox.take({"ev": "message", **self.entry(3)})
        self.assertEqual(await self.seqs(1), [3])

    async def test_a_new_group_begins_where_the_user_joined(self) -> None:
        self.inbox.take({"ev": "message", "conv": "h", "seq": 70})
        self.inbox.take({"ev": "message", "conv": "h", "seq": 71})
        self.assertEqual(await self.seqs(2), [70, 71])
        self.assertEqual(self.asked, ["conv.info"])

    async def test_loads_a_conversation_that_sync_did_not_know_yet(self) -> None:
        self.inbox.take({"ev": "conv.added", "conv": "d", "kind": "direct"})
        self.assertEqual((await self.inbox.next())["ev"], "conv.added")
        self.assertEqual(await self.seqs(2), [1, 2])

    async def test_tells_what_the_user_has_left(self) -> None:
        self.inbox.start_at([{"conv": "h", "head": 7}], None)
        self.inbox.catch_up()
        self.assertEqual(await self.inbox.next(), {"ev": "conv.removed", "conv": "h"})
        self.assertEqual(await self.seqs(1), [4])
        self.assertEqual(self.inbox.since, {"g": 4})

    async def test_a_refused_cursor_brings_entries_that_reuse_a_seq(self) -> None:
        old, new = ({"conv": "g", "seq": seq, "id": id} for seq, id in ((2, "50"), (3, "70")))
        ask = mock.AsyncMock(
            side_effect=2
            * [
                CaucusError("cursor_expired"),
                {"messages": [old, new]},
                {"conversations": [{"conv": "g", "head": 3, "first_seq": 1, "messages": [new]}]},
            ]
        )
        running = Inbox(ask, {})
        running.start_at([{"conv": "g", "head": 3, "last": {"seq": 3, "id": "60"}}], "before")
        for inbox in (running, Inbox(ask, running.position)):
            self.addCleanup(asyncio.create_task(inbox.run()).cancel)
            inbox.catch_up()
            self.assertEqual((await inbox.next())["id"], "70")
        self.assertEqual(
            [call.args[1] for call in ask.mock_calls if call.args[0] == "sync"],
            [{"cursor": "before"}, {"since": {"g": 2}}, {"cursor": "before", "after": "~"}, {"since": {"g": 2}}],
        )

    async def test_new_entries_arrive_even_if_the_restored_clock_is_behind(self) -> None:
        old, *lost = ({"ev": "message", "conv": "g", "seq": seq, "id": f"{seq}0"} for seq in (4, 5, 6))
        new = [{"conv": "g", "seq": seq, "id": f"4{seq}"} for seq in (5, 6, 7)]
        row = {"conv": "g", "head": 7, "first_seq": 4, "messages": [old, *new]}
        history = {"messages": [old, *new[:2]], "more": False}
        ask = mock.AsyncMock(side_effect=2 * [CaucusError("cursor_expired"), history, {"conversations": [row]}])
        running = Inbox(ask, {"g": 6})
        sizes = set()
        for entry in (old, *lost):
            running.start_at([{"conv": "g", "head": entry["seq"], "last": entry}], "before")
            sizes.add(len(running.position))
        self.assertEqual(len(sizes), 1)
        # After a restart, only the newest id is known, so the doubtful event is delivered again.
        for inbox, expected in ((running, new), (Inbox(ask, running.position), [old, *new])):
            self.addCleanup(asyncio.create_task(inbox.run()).cancel)
            inbox.catch_up()
            with self.assertLogs("caucus_chat"):
                self.assertEqual([await inbox.next() for _ in expected], expected)

    async def test_a_damaged_cursor_falls_back_to_since_once(self) -> None:
        ask = mock.AsyncMock(side_effect=CaucusError("bad_request"))
        inbox = Inbox(ask, {})
        inbox.start_at([{"conv": "g", "head": 3}], "damaged")
        inbox.catch_up()
        await inbox.run()
        self.assertEqual([call.args[1] for call in ask.mock_calls], [{"cursor": "damaged"}, {"since": {"g": 3}}])

    async def test_a_group_that_a_restore_has_lost_is_forgotten(self) -> None:
        inbox = Inbox(
            mock.AsyncMock(
                side_effect=[CaucusError("cursor_expired"), CaucusError("conv_not_found"), {"conversations": []}]
            ),
            {},
        )
        inbox.start_at([{"conv": "g", "head": 3}], "before")
        self.addCleanup(asyncio.create_task(inbox.run()).cancel)
        inbox.catch_up()
        self.assertEqual(await inbox.next(), {"ev": "conv.removed", "conv": "g"})
        self.assertEqual(inbox.since, {})

    def sync_with(self, since: dict[str, int], **row: Any) -> None:
        """Starts a new inbox whose `sync` response contains only the latest message of `g`."""

        async def ask(op: str, fields: dict[str, Any]) -> dict[str, Any]:
            return (
                await self.ask(op, fields)
                if op != "sync"
                else {
                    "conversations": [
                        {
                            "conv": "g",
                            "head": 250,
                            "first_seq": 1,
                            "from_seq": 250,
                            "messages": [self.entry(250)],
                            **row,
                        }
                    ]
                }
            )

        self.inbox = Inbox(ask, since)
        self.addCleanup(asyncio.create_task(self.inbox.run()).cancel)
        self.inbox.catch_up()

    async def test_tells_of_a_deleted_conversation_whose_id_a_new_one_has(self) -> None:
        self.sync_with({"g": 3}, start=5, first_seq=6)
        self.assertEqual(await self.inbox.next(), {"ev": "conv.removed", "conv": "g"})
        self.assertEqual(await self.seqs(1), [6])

    async def test_an_error_ends_the_events_instead_of_leaving_a_gap(self) -> None:
        inbox = Inbox(mock.AsyncMock(side_effect=CaucusError("internal")), {"g": 3})
        inbox.take({"ev": "message", **self.entry(5)})
        await inbox.run()
        with self.assertRaises(CaucusError):
            await inbox.next()

    async def test_a_member_who_is_back_gets_no_entry_twice(self) -> None:
        self.inbox.take({"ev": "conv.removed", "conv": "g"})
        await self.inbox.next()
        self.inbox.start_at([{"conv": "h", "head": 7}], None)
        self.inbox.catch_up()
        await self.inbox.next()  # skips the `conv.removed` event for conversation "h"
        self.assertEqual(await self.seqs(1), [4])

    async def test_passes_on_what_ended_the_events(self) -> None:
        self.inbox.end(CaucusError("bad_token"))
        for _ in range(2):
            with self.assertRaises(CaucusError):
                await self.inbox.next()

    async def test_loads_again_what_it_has_dropped(self) -> None:
        self.head = 20_000
        for seq in range(4, 20_001):
            self.inbox.take({"ev": "message", **self.entry(seq)})
        self.assertEqual(await self.seqs(19_997), list(range(4, 20_001)))


if __name__ == "__main__":
    unittest.main()
