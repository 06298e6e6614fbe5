"""Lists all of a user's conversations, with several pages in flight."""

import asyncio
import itertools
from typing import Any

from .connection import PAGES_IN_FLIGHT_MAX, Connection
from .errors import CaucusError, retry_wait

_PAGE = 100


async def list_all_conversations(connection: Connection, sample: list[str]) -> list[dict[str, Any]]:
    """Paginates in id order, which is stable.

    `sample` has the ids of some of the conversations. They split the list into ranges of similar length.
    """
    count = PAGES_IN_FLIGHT_MAX if len(sample) >= _PAGE else 1
    ids = sorted(sample)
    bounds = ["", *(ids[i * len(ids) // count] for i in range(1, count)), ""]
    tasks = [asyncio.create_task(_list_range(connection, *pair)) for pair in itertools.pairwise(bounds)]
    try:
        return [row for rows in await asyncio.gather(*tasks) for row in rows]
    finally:
        for task in tasks:
            task.cancel()


async def _list_range(connection: Connection, after: str, last: str) -> list[dict[str, Any]]:
    """Lists the conversations from after `after` up to `last`. An empty id means no bound."""
    rows: list[dict[str, Any]] = []
    while True:
        page = await _read_page(connection, after)
        rows += [row for row in page["conversations"] if not last or row["conv"] <= last]
        after = page.get("next", "")
        if not after or (last and after >= last):
            return rows


async def _read_page(connection: Connection, after: str) -> dict[str, Any]:
    """Waits out a rate limit, because a reconnect would start the list again and meet the same limit."""
    for tries in itertools.count(1):
        try:
            page = await connection.request("conv.list", {"limit": _PAGE, **({"after": after} if after else {})})
        except CaucusError as error:
            if error.code != "rate_limited":
                raise
            await asyncio.sleep(retry_wait(error, tries))
            continue
        if page.get("partial"):
            raise CaucusError("unavailable", "a shard did not respond", retry=True)
        return page
    raise AssertionError  # unreachable
