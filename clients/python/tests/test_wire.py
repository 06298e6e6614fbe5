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
SECOND = 1000 << 22  # in message ids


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

    async def respond(self, op: str, fields: Any, reply: str) -> tuple[Any, Any]:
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
            sent, _ = await self.respond(op, fields, '{"re":?,"ok":{}}')
            self.assertEqual(sent, {"op": op, "rid": sent["rid"], **fields}, one["name"])

    async def test_events(self) -> None:
        for one in vectors("events"):
            self.socket.incoming.put_nowait(one["json"])
            self.assertEqual(await self.events.get(), one["value"], one["name"])

    async def test_replies(self) -> None:
        for one in vectors("replies"):
            re = one["value"].pop("re")
            one["value"].get("err", {}).pop("status", None)  # CaucusError omits it; `close_message` returns it
            _, outcome = await self.respond("conv.info", {}, one["json"].replace(f'"re":{re}', '"re":?', 1))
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

    async def test_a_rejected_cursor_brings_entries_that_reuse_a_seq(self) -> None:
        old, new = ({"conv": "g", "seq": seq, "id": id} for seq, id in ((2, "50"), (3, "70")))
        row = {"conv": "g", "head": 3, "first_seq": 1, "messages": [new]}
        ask = mock.AsyncMock(
            side_effect=[
                response
                for _ in range(2)
                for response in (CaucusError("cursor_expired"), {"messages": [old, new]}, {"conversations": [row]})
            ]
        )
        running = Inbox(ask, {"g": 3})
        running.start_at([{"conv": "g", "head": 3, "last": last} for last in (old, {"seq": 3, "id": "60"})], "before")
        for inbox in (running, Inbox(ask, running.position)):
            self.addCleanup(asyncio.create_task(inbox.run()).cancel)
            inbox.catch_up()
            self.assertEqual((await inbox.next())["id"], "70")
        self.assertEqual(
            [call.args[1] for call in ask.mock_calls if call.args[0] == "sync"],
            [{"cursor": "before"}, {"since": {"g": 2}}, {"cursor": "before", "after": "~"}, {"since": {"g": 2}}],
        )

    def received(self, count: int) -> Inbox:
        """Returns an inbox that has received one event per second, from a server that is then restored."""
        inbox = Inbox(self.ask_restored, {"g": count})
        lasts = ({"seq": seq, "id": str(seq * SECOND)} for seq in range(1, count + 1))
        inbox.start_at([{"conv": "g", "head": count, "last": last} for last in lasts], "before")
        return inbox

    async def ask_restored(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        if "cursor" in fields:
            raise CaucusError("cursor_expired")
        if op == "sync":
            return {"conversations": [{"conv": "g", "head": len(self.log), "first_seq": 1, "messages": self.log}]}
        page = self.log[: fields["before"] - 1][-fields["limit"] :]
        return {"messages": page, "from_seq": page[0]["seq"], "more": page[0]["seq"] > 1}

    async def resume(self, inbox: Inbox, kept: int, new_id: int) -> int:
        """Restores the first `kept` events, and adds a new one. Returns the first seq that `inbox` then delivers."""
        ids = [*range(SECOND, (kept + 1) * SECOND, SECOND), new_id]
        self.log = [{"conv": "g", "seq": seq, "id": str(id_)} for seq, id_ in enumerate(ids, 1)]
        self.addCleanup(asyncio.create_task(inbox.run()).cancel)
        inbox.catch_up()
        return (await inbox.next())["seq"]

    async def test_new_entries_arrive_even_if_the_restored_clock_is_behind(self) -> None:
        running = self.received(1500)
        position = running.position
        self.assertLess(len(position), 1000)
        with self.assertLogs("caucus_chat"):
            self.assertEqual(await self.resume(running, 1400, 1400 * SECOND + 1), 1401)
            for kept in (1, 200, 1400):  # a restarted client knows fewer ids, so it repeats some events
                first = await self.resume(Inbox(self.ask_restored, position), kept, kept * SECOND + 1)
                self.assertIn(first, range(kept - 150, kept + 2))

    async def test_too_many_uncertain_entries_raise_an_error(self) -> None:
        inbox = Inbox(self.ask_restored, json.dumps({"since": {"g": 1500}, "cursor": "c", "id": str(1500 * SECOND)}))
        with self.assertLogs("caucus_chat"), self.assertRaisesRegex(CaucusError, "only timestamps"):
            await self.resume(inbox, 1200, 2000 * SECOND)
        self.assertEqual(await self.resume(Inbox(self.ask_restored, inbox.position), 1200, 2000 * SECOND), 1201)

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
