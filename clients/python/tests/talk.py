"""Streams a message between two clients while tests/process/clients/clients_test.mjs kills their server.

Usage: talk.py URL SPEAKER_TOKEN LISTENER_TOKEN LISTENER. Prints "streaming" mid-message, and "all arrived" at the end.
"""

import asyncio
import sys
from collections.abc import AsyncIterator

from caucus_chat import CaucusClient


async def stream(speaker: CaucusClient, listener: CaucusClient, conv: str) -> None:
    """Fails unless the text arrives once and in order."""
    written = read = ""

    async def write() -> AsyncIterator[str]:
        nonlocal written
        first_hello = speaker.hello
        yield (written := "Counting:")
        print("streaming", flush=True)
        while speaker.hello is first_hello:  # until the server is back
            written += (piece := f" {len(written)}€")
            yield piece
            await asyncio.sleep(0.02)

    writer = asyncio.create_task(speaker.stream(conv, write()))
    async for event in listener:
        if event["ev"] == "message.closed":
            break
        read += event.get("body", event).get("text", "")
    assert event["body"]["text"] == written and written.startswith(read), read
    assert (await writer)["status"] == "done"


async def main(url: str, speaker_token: str, listener_token: str, listener: str) -> None:
    async with CaucusClient(url, speaker_token) as speaker:
        async with CaucusClient(url, listener_token) as first:
            conv = (await speaker.create(kind="direct", members=[listener]))["conv"]
            await speaker.send(conv, {"text": "must not be delivered again"})
            await anext(event async for event in first if event["ev"] == "message")
        # Simulate a restart: a new client resumes from the saved position.
        async with CaucusClient(url, listener_token, since=first.position) as second:
            await stream(speaker, second, conv)
    print("all arrived", flush=True)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
