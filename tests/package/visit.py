"""Smoke-tests the installed Python wheel by chatting as Ann, whom visit.mjs has registered.

Usage: visit.py URL
"""

import asyncio
import sys

from caucus_chat import CaucusClient, account


async def main(url: str) -> None:
    session = await account.login(url, "ann", "correct horse battery")
    async with CaucusClient(url.replace("http", "ws", 1) + "/ws", session["token"]) as ann:
        conv = (await ann.create(kind="group", title="Notes"))["conv"]
        ack = await ann.send(conv, {"text": "from Python"})
        [message] = await ann.get_messages(conv, [ack["seq"]])
        assert message["body"] == {"text": "from Python"}


asyncio.run(main(sys.argv[1]))
