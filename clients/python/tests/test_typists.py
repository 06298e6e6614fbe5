"""Tests the expiry of typing indicators."""

import asyncio
import unittest
from typing import Any
from unittest import mock

from caucus_chat.typists import Typists


class TypistsTest(unittest.IsolatedAsyncioTestCase):
    @mock.patch("caucus_chat.typists.LEASE_S", 0)
    async def test_only_typing_without_an_end_expires(self) -> None:
        ends: asyncio.Queue[dict[str, Any]] = asyncio.Queue()
        typists = Typists(ends.put_nowait)
        for user, on in (("ann", True), ("bob", True), ("ann", False)):
            typists.note({"conv": "g:1", "user": user, "on": on})
        self.assertEqual(await ends.get(), {"conv": "g:1", "user": "bob", "on": False})
        typists.close()
