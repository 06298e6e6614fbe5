"""Tests the events of conversations that are beyond the first page of the list, with a real node.

Usage: long_list.py URL SERVICE_KEY TOKEN_OF_ANN. Prints "all worked" at the end.
"""

import asyncio
import json
import sys
import unittest

from caucus_chat import CaucusClient, CaucusServer

check = unittest.TestCase()


async def read_texts(client: CaucusClient, count: int) -> list[str]:
    """Returns the texts of the next messages, and the ids of removed conversations."""
    texts: list[str] = []
    while len(texts) < count:
        event = await anext(client)
        if event["ev"] == "message":
            texts.append(event["body"]["text"])
        elif event["ev"] == "conv.removed":
            texts.append(event["conv"])
    return texts


async def main(url: str, key: str, token: str) -> None:
    async with asyncio.timeout(30), CaucusServer(url, key) as server:

        async def say(conv: str, *texts: str) -> None:
            for text in texts:
                await server.send(conv, {"text": text})

        async def create(conv: str) -> None:
            await server.command("conv.put", conv=conv, members=["ann"])
            await say(conv, "history")

        for convs in (["a:live", "a:missed", "a:grown", "a:left"], [f"a:{number}" for number in range(110)]):
            await asyncio.gather(*map(create, convs))
        users = [f"user{number}" for number in range(101)]
        await asyncio.gather(*(server.command("user.put", user=user) for user in users))

        async with CaucusClient(url, token) as first:
            check.assertEqual(len(json.loads(first.position)["since"]), 100)
            await say("a:live", "one", "two")
            check.assertEqual(await read_texts(first, 1), ["one"])

        missed = [f"missed {number}" for number in range(55)]  # more than `sync` returns
        await say("a:missed", *missed)
        async with CaucusClient(url, token) as watcher:  # the user's list is updated in the background
            await server.command("conv.put", conv="a:grown", members=users)
            while (await anext(watcher))["ev"] != "conv.added":
                pass
        await say("a:grown", "grown")
        await server.command("conv.put", conv="a:joined", members=["ann"])
        await say("a:joined", "joined")
        await server.command("conv.remove", conv="a:left", members=["ann"])
        expected = ["two", *missed, "grown", "joined", "a:left"]
        async with CaucusClient(url, token, since=first.position) as second:
            check.assertCountEqual(await read_texts(second, len(expected)), expected)
            await server.command("conv.put", conv="a:new", members=["ann"])
            await say("a:new", "new")
            check.assertEqual(await read_texts(second, 1), ["new"])
    print("all worked", flush=True)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
