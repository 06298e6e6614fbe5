"""An AI assistant that streams an answer to each question in a "Help" conversation."""

import asyncio
import json
import logging
import os
from collections.abc import AsyncIterator

import httpx

from caucus_chat import CaucusServer, CursorFile
from caucus_chat.types import MessageEvent

MODEL_URL = os.environ.get("OPENAI_BASE_URL")
FIXED_ANSWER = (
    "You can return any order within 14 days, and the seller pays for shipping. "
    "That is my answer to every question, until you set OPENAI_BASE_URL and "
    "OPENAI_MODEL. Reload the page mid-stream: no text is lost. Or press Stop."
)


async def ask_model(question: str) -> AsyncIterator[str]:
    async with (
        httpx.AsyncClient(timeout=60) as http,
        http.stream(
            "POST",
            f"{MODEL_URL}/chat/completions",
            headers={"Authorization": f"Bearer {os.environ.get('OPENAI_API_KEY') or 'none'}"},
            json={
                "model": os.environ.get("OPENAI_MODEL"),
                "stream": True,
                "messages": [
                    {"role": "system", "content": "You help the customers of a marketplace."},
                    {"role": "user", "content": question},
                ],
            },
        ) as response,
    ):
        async for line in response.raise_for_status().aiter_lines():
            field, _, data = line.partition(":")
            if field == "data" and data.strip() != "[DONE]":
                for choice in json.loads(data)["choices"]:
                    yield choice["delta"].get("content") or ""


async def recite() -> AsyncIterator[str]:
    for word in FIXED_ANSWER.split():
        yield f"{word} "
        await asyncio.sleep(0.15)


async def answer(assistant: CaucusServer, question: MessageEvent) -> None:
    def words(_: str) -> AsyncIterator[str]:
        return ask_model(question["body"]["text"]) if MODEL_URL else recite()

    try:  # after a crash, the idempotency key (cid) identifies the unfinished answer
        await assistant.stream(question["conv"], words, cid=f"answer-{question['seq']}", resume="replace")
    except Exception:  # one failure must not cancel the other answers
        logging.exception("the assistant could not answer")


async def answer_questions(caucus: CaucusServer, cursor: CursorFile) -> None:
    """Answers questions concurrently. Saves a feed cursor only once all earlier answers have finished."""
    steps: asyncio.Queue[asyncio.Task[None] | str] = asyncio.Queue(1000)

    async def save_cursors() -> None:
        while step := await steps.get():
            await (asyncio.to_thread(cursor.save, step) if isinstance(step, str) else step)

    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(save_cursors())
        async for event in caucus.events(after=cursor.load() or "@0", types=["message"], save=steps.put):
            if (
                event["ev"] == "message"
                and "body" in event  # deleted messages have no body
                and event["conv"] == f"a:help-{event['from']}"
            ):
                await steps.put(tasks.create_task(answer(caucus.as_user("assistant"), event)))
