"""Tests how `ban` finds and deletes a member's last day of messages."""

import asyncio
import base64
import json
import unittest
from typing import Any

from caucus_chat import CaucusClient, CaucusError

HOUR_MS = 3_600_000
NOW_MS = 1_000_000_000_000  # the server's time, which is years from that of this machine


class Flooded(CaucusClient):
    """Ben, who is already banned, has written 150 messages a little over a day ago, and 120 since."""

    def __init__(self) -> None:
        super().__init__("http://node", "token")
        claims = base64.urlsafe_b64encode(json.dumps({"exp": NOW_MS // 1000 + 60}).encode()).decode().rstrip("=")
        self._clock.adjust(f"a.{claims}.b", 60)
        self.refused_seq = 0
        lines = [{"ts": NOW_MS - 25 * HOUR_MS}] * 150 + [{"ts": NOW_MS - 23 * HOUR_MS}] * 120
        lines += [{"from": "ann"}, {"deleted": 1}, {"ts": 1, "imported": True}, {"ev": "conv.member_removed"}]
        self.lines = [{"seq": i, "id": str(i), "from": "ben", "ts": NOW_MS, **line} for i, line in enumerate(lines, 1)]

    async def _persist(self, op: str, /, **fields: Any) -> Any:
        await asyncio.sleep(0)
        if op == "msg.history":
            page = self.lines[: fields.get("before", 1000) - 1][-fields["limit"] :]
            return {"messages": page, "more": page[0]["seq"] > 1, "from_seq": page[0]["seq"], "to_seq": page[-1]["seq"]}
        if op == "msg.delete":
            if fields["seq"] == self.refused_seq:
                raise CaucusError("forbidden", "no")
            self.lines[fields["seq"] - 1]["deleted"] = 2
        return {"changed": False}

    def list_deleted(self) -> list[int]:
        return [line["seq"] for line in self.lines if line.get("deleted") == 2]


class Ban(unittest.IsolatedAsyncioTestCase):
    async def test_an_error_leaves_true_counts_and_a_second_call_deletes_the_rest(self) -> None:
        client = Flooded()
        self.assertEqual(await client.ban("g:1", "ben"), 0)
        client.refused_seq = 220
        progress = []
        with self.assertRaises(CaucusError):
            await client.ban("g:1", "ben", delete_messages=True, on_progress=lambda *counts: progress.append(counts))
        deleted = len(client.list_deleted())
        self.assertLess(deleted, 100)
        self.assertEqual([*progress[:2], progress[-1]], [(0, None), (0, 120), (deleted, 120 - deleted)])
        client.refused_seq = 0
        self.assertEqual(await client.ban("g:1", "ben", delete_messages=True), 120 - deleted)
        self.assertEqual(client.list_deleted(), list(range(151, 271)))
