"""Two clients talk while their server is killed again and again.

Usage: talk.py URL SPEAKER_TOKEN LISTENER_TOKEN LISTENER COUNT. Prints each number
that was sent, "streaming" in the middle of a streamed message,
and at the end "all COUNT arrived". tests/process/clients/clients_test.mjs
kills the server.
"""

import asyncio
import sys
from collections.abc import AsyncIterator

from caucus_chat import CaucusClient


async def speak(client: CaucusClient, conv: str, count: int) -> None:
    for number in range(count):
        await client.send(conv, {"number": number})
        print(number, flush=True)


async def listen(client: CaucusClient, first: int, count: int) -> None:
    """Fails unless the numbers arrive once and in order."""
    expected = first
    async for event in client:
        if event["ev"] != "message":
            continue
        number = event["body"]["number"]
        assert number == expected, f"got {number} instead of {expected}"
        expected += 1
        if expected == count:
            return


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


async def main(url: str, speaker_token: str, listener_token: str, listener: str, count: int) -> None:
    half = count // 2
    async with CaucusClient(url, speaker_token) as speaker:
        async with CaucusClient(url, listener_token) as first:
            conv = (await speaker.create(kind="direct", members=[listener]))["conv"]
            speaking = asyncio.create_task(speak(speaker, conv, count))
            await listen(first, 0, half)
        # Simulate a restart: a new client resumes from the saved position.
        async with CaucusClient(url, listener_token, since=first.position) as second:
            await listen(second, half, count)
            await speaking
            await stream(speaker, second, conv)
        page = await speaker.history(conv, limit=1)
        assert page["messages"][0]["seq"] == count + 1, "a message was stored twice"
    print(f"all {count} arrived", flush=True)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:5], int(sys.argv[5])))
