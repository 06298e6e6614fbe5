"""Tests that the client coalesces read receipts."""

import asyncio
import unittest
from typing import Any

from caucus_chat.marks import Marks


class Gathering(unittest.IsolatedAsyncioTestCase):
    async def test_marks_behind_an_unanswered_one_become_one_command(self) -> None:
        sent: asyncio.Queue[int] = asyncio.Queue()
        stored = asyncio.Event()

        async def ask(_: str, fields: dict[str, Any]) -> Any:
            sent.put_nowait(fields["seq"])
            await stored.wait()
            return fields["seq"]

        marks = Marks(ask)
        first = asyncio.create_task(marks.send("mark.read", "c", 1))
        self.assertEqual(await sent.get(), 1)
        later = asyncio.gather(*(marks.send("mark.read", "c", seq) for seq in (2, 4, 3)))
        stored.set()
        self.assertEqual([await first, *await later], [1, 4, 4, 4])
        self.assertEqual(sent.qsize(), 1)
