"""Sends buttons, clicks them and waits for a decision, with a real server.

Usage: buttons.py HTTP_URL WS_URL KEY ANN_TOKEN. tests/process/clients/clients_test.mjs
starts the server.
"""

import asyncio
import sys

from caucus_chat import CaucusClient, CaucusError, CaucusServer
from caucus_chat.types import Action

CONV = "a:buttons"
ACTIONS: list[Action] = [{"id": "yes", "label": "Yes"}, {"id": "no", "label": "No"}]


async def decide(waiter: CaucusClient | CaucusServer, shop: CaucusServer, ann: CaucusClient) -> None:
    sent = await shop.send(CONV, {"text": "Pay 5?"}, actions=ACTIONS, once=True, for_=["ann"])
    waiting = asyncio.create_task(waiter.wait_for_decision(sent))
    await shop.edit(CONV, sent["seq"], {"text": "Pay 500?"})
    for user, code in ((ann, "conflict"), (shop, "forbidden")):
        try:
            await user.click(sent, "yes")
            raise AssertionError("the click was accepted")
        except CaucusError as error:
            assert error.code == code, error
    [edited] = await ann.get_messages(CONV, [sent["seq"]])
    click = await ann.click(edited, "no")
    decision = {
        "by": "ann",
        "action": "no",
        "ts": click["ts"],
        "credential": "login",
        "edited": edited["edited"],
        "body": {"text": "Pay 500?"},
    }
    assert await waiting == decision
    await shop.edit(CONV, sent["seq"], {"text": "Paid"})
    assert await shop.wait_for_decision(sent) == decision
    async for event in ann:
        if event["ev"] == "message.acted":
            assert (event["target"], event["action"]) == (sent["seq"], "no"), event
            return


async def main(http_url: str, ws_url: str, key: str, token: str) -> None:
    async with CaucusServer(http_url, key) as shop, CaucusClient(ws_url, token) as ann:
        await shop.put_conversation(CONV, members=["ann"])
        await decide(ann, shop, ann)
        await decide(shop, shop, ann)
    print("all worked")


asyncio.run(main(*sys.argv[1:]))
