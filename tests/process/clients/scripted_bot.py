"""The bot of bots_test.mjs. Each message's text selects a behaviour. scripted_bot.mjs does the same in JavaScript."""

import asyncio
import contextlib
import logging
import os
import sys
import unittest

import caucus_chat.bot
from caucus_chat import Bot, CaucusError

logging.basicConfig(stream=sys.stdout)  # the test reads only stdout
URL, KEY, RUN = (os.environ[name] for name in ("CAUCUS_URL", "CAUCUS_KEY", "RUN"))
bot = Bot(URL, KEY, concurrency=3)
check = unittest.TestCase()
for wrong in ({"key": None}, {"url": None}, {"concurrency": 0}, {"token": KEY}):
    check.assertRaises((TypeError, ValueError), Bot, **{"url": URL, "key": KEY, **wrong})
check.assertRaises(TypeError, bot.on_message, "ping")
check.assertRaisesRegex(TypeError, "on_message", asyncio.run, bot.run())


async def hang_in_first_run():
    if RUN == "1":
        await asyncio.Event().wait()


async def words(written):
    yield f"{' then' if written else 'begun in'} {RUN}"
    await hang_in_first_run()


async def one_chunk(text):
    yield text


@bot.on_message
async def answer(ctx):
    print("handling", ctx.text, flush=True)
    for name in ("actions", "once", "for"):
        with contextlib.suppress(TypeError):
            await ctx.reply({"text": "a misplaced option was accepted", name: []})
    with contextlib.suppress(TypeError):
        await ctx.reply("a missing list of approvers was accepted", for_=None)
    if ctx.text == "throw":
        raise ValueError("permanent")
    if ctx.text == "retry":
        raise CaucusError("unavailable", "temporary", retry=True, retry_after=0.001)
    if ctx.text == "hurry":
        caucus_chat.bot._SLOW_S = 0
    if ctx.text == "stop":
        bot.stop()
    if ctx.text == "ask":
        await ctx.reply("sure?", actions=[{"id": "yes", "label": "Yes"}], once=True)
    elif ctx.text.startswith("for "):
        await ctx.reply(ctx.text, actions=[{"id": "yes", "label": "Yes"}], once=True, for_=[ctx.text[4:]])
    elif ctx.text == "stream":
        await ctx.stream(words, resume="continue")
    elif ctx.text == "risk":
        await ctx.reply("risky?", actions=[{"id": "throw", "label": "Yes"}], once=True)
    elif ctx.text.startswith("relay "):
        await ctx.reply(ctx.text)
        await ctx.stream(one_chunk(ctx.text))
        await bot.client.send(ctx.message["conv"], {"text": ctx.text})
        await bot.client.edit(ctx.message["conv"], (await ctx.reply("draft"))["seq"], {"text": ctx.text})
        await ctx.reply("explicit", mentions=["ann"])
    elif ctx.text == "twice":
        first = await ctx.reply(f"first in {RUN}")
        await hang_in_first_run()
        await ctx.reply(f"second in {RUN}", reply_to=first["seq"])
    else:
        await ctx.reply(f"re {ctx.text}")


@bot.on_click
async def decide(ctx):
    if ctx.click["action"] == "throw":
        raise ValueError("secret")
    await ctx.reply(f"{ctx.text} {ctx.click['action']}")


@bot.on_error
async def report(error, entry):
    if entry:
        print("reported", error, flush=True)


try:
    asyncio.run(bot.run())
except CaucusError as error:
    print("ended", error.code)
