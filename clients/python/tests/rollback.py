"""Started by tests/process/clients/guarantees_test.mjs, which rolls the node back."""

import asyncio
import sys

from caucus_chat import CaucusClient, CaucusError


async def next_text(client):
    async for event in client:
        if event["ev"] == "message":
            return event["body"]["text"]


async def main(url, token, conv):
    async with CaucusClient(url, token) as client:
        lost = await client.send(conv, {"text": "lost"})
        await next_text(client)
        position = client.position
        input("sent\n")  # blocks the event loop, so that the client cannot reconnect until the test continues
        for command in (client.delete_message(conv, lost["seq"]), client.wait_for_decision(lost)):
            try:
                print(await command, flush=True)
            except CaucusError as error:
                print(error.code, flush=True)
        print(await next_text(client), flush=True)
    async with CaucusClient(url, token, since=position) as restarted:
        print(await next_text(restarted), flush=True)


asyncio.run(main(*sys.argv[1:]))
