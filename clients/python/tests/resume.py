"""Tests resuming and replacing an interrupted streamed message, against a real server.

Usage: resume.py HTTP_URL WS_URL KEY ANN_TOKEN. tests/process/clients/clients_test.mjs starts the server.
"""

import asyncio
import sys
import uuid
from collections.abc import AsyncIterator, Awaitable
from typing import NoReturn

from caucus_chat import CaucusClient, CaucusError, CaucusServer
from caucus_chat.streams import ResumableSource, Resume, StreamResult

RESPONSE = "Grüß 🍵 dich"
FINISHED = [(RESPONSE, "done")]


async def finish(text: str) -> AsyncIterator[str]:
    yield RESPONSE[len(text) :]


def not_called(_: str) -> NoReturn:
    raise AssertionError("the source was called")


async def error_of(call: Awaitable[object]) -> str | None:
    try:
        await call
    except CaucusError as error:
        return error.code
    return None


class Scene:
    def __init__(self, shop: CaucusServer, writer: CaucusClient | CaucusServer, author: str | None) -> None:
        self.shop, self.writer, self.author = shop, writer, author

    async def begin(self, text: str) -> None:
        """Leaves an unfinished stream in a new conversation, as a killed process would."""
        self.conv = f"a:{uuid.uuid4().hex}"
        await self.shop.put_conversation(self.conv, members=["ann"])
        self.seq = (await self.shop.send(self.conv, {"text": ""}, cid="answer", stream=True, author="ann"))["seq"]
        await self.shop.append(self.conv, self.seq, 0, text, author="ann")

    async def stream(self, source: ResumableSource, resume: Resume) -> StreamResult:
        return await self.writer.stream(self.conv, source, cid="answer", resume=resume, author=self.author)

    async def shown(self) -> list[tuple[str, str]]:
        return [
            (message["body"]["text"], message["stream"])
            for message in (await self.shop.history(self.conv))["messages"]
            if message.get("body")
        ]


async def restart_in_mid_response(scene: Scene, resume: Resume) -> None:
    for text in ("", "Grüß 🍵", RESPONSE):
        await scene.begin(text)
        end = await scene.stream(finish, resume)
        assert (end["seq"] == scene.seq) == (resume == "continue" or not text)
        assert await scene.stream(not_called, resume) == end
        assert await scene.shown() == FINISHED


async def restart_after_the_close(scene: Scene, resume: Resume) -> None:
    await scene.begin("Hal")
    await scene.shop.close_message(scene.conv, scene.seq, "failed")
    await scene.stream(finish, resume)
    assert await scene.shown() == FINISHED

    await scene.begin("Hal")
    await scene.shop.close_message(scene.conv, scene.seq, "cancelled")
    assert (await scene.stream(not_called, resume))["status"] == "cancelled"
    await scene.shop.delete_message(scene.conv, scene.seq)
    assert await error_of(scene.stream(not_called, resume)) == "message_not_found"
    assert await scene.shown() == []


async def restart_after_two_replacements(scene: Scene, resume: Resume) -> None:
    await scene.begin("Hal")
    second = await scene.shop.send(scene.conv, {"text": ""}, cid=f"replaces-{scene.seq}", stream=True, author="ann")
    await scene.shop.delete_message(scene.conv, scene.seq)
    await scene.shop.close_message(scene.conv, second["seq"], "failed")
    end = await scene.stream(finish, resume)
    assert await scene.stream(not_called, resume) == end
    assert await scene.shown() == FINISHED


async def lose_to_another_writer(scene: Scene, piece: str, is_done: bool) -> None:
    async def overtaken(_: str) -> AsyncIterator[str]:
        await scene.shop.append(scene.conv, scene.seq, 2, "üß", author="ann")
        if is_done:
            await scene.shop.close_message(scene.conv, scene.seq, "done")
        yield piece

    await scene.begin("Gr")
    assert await error_of(scene.stream(overtaken, "continue")) == "conflict"
    assert await scene.shown() == [("Grüß", "done" if is_done else "open")]


async def shut_down(scene: Scene) -> None:
    async def interrupted(_: str) -> AsyncIterator[str]:
        task.cancel()
        yield await asyncio.Future[str]()

    await scene.begin("Gr")
    task = asyncio.create_task(scene.stream(interrupted, "continue"))
    await asyncio.wait([task])
    assert task.cancelled() and await scene.shown() == [("Gr", "open")]


async def main(http_url: str, ws_url: str, key: str, token: str) -> None:
    async with CaucusServer(http_url, key) as shop, CaucusClient(ws_url, token) as ann:
        for scene in (Scene(shop, shop, "ann"), Scene(shop, ann, None)):
            for resume in ("continue", "replace"):
                await restart_in_mid_response(scene, resume)
                await restart_after_the_close(scene, resume)
                await restart_after_two_replacements(scene, resume)
            for piece, is_done in (("x", False), ("ü", False), ("", False), ("x", True)):
                await lose_to_another_writer(scene, piece, is_done)
            await shut_down(scene)
    print("all worked")


asyncio.run(main(*sys.argv[1:]))
