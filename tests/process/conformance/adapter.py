"""The conformance adapter for the Python SDK. README.md describes its input and output."""

import asyncio
import json
import logging
import sys
from collections import defaultdict

from caucus_chat import Bot, CaucusClient, CaucusError

logging.getLogger("caucus_chat").setLevel(logging.ERROR)  # every injected fault would log a warning
clients = {}
tasks = defaultdict(list)


def report(client, name, **fields):
    print(json.dumps({"client": client, "report": name, **fields}), flush=True)


async def connect(client, url, token):
    try:
        async with CaucusClient(url, token) as clients[client]:
            report(client, "ready")
            async for event in clients[client]:
                if event["ev"] == "message":
                    report(client, "message", text=event["body"]["text"])
                elif event["ev"] == "conv.removed":
                    report(client, "removed", conv=event["conv"])
    except CaucusError:
        report(client, "stopped")


async def send(client, conv, text):
    try:
        ack = await clients[client].send(conv, {"text": text})
        report(client, "sent", text=text, id=ack["id"])
    except CaucusError as error:
        report(client, "failed", text=text, code=error.code)


async def run_bot(url, token, **_):
    bot = Bot(url, token)

    @bot.on_message
    async def echo(context):
        await context.reply(f"re: {context.text}", mentions=[])

    @bot.on_click
    async def confirm(context):
        await context.reply(f"clicked: {context.click['action']}")

    await bot.run()


async def close(client):
    for task in tasks.pop(client):
        task.cancel()


async def main():
    actions = {"connect": connect, "send": send, "run_bot": run_bot, "close": close}
    while line := await asyncio.to_thread(sys.stdin.readline):
        fields = json.loads(line)
        action = actions[fields.pop("do")]
        tasks[fields["client"]].append(asyncio.create_task(action(**fields)))


asyncio.run(main())
