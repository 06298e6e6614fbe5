"""What the back end of a product does with Caucus, over HTTP.

All methods may be repeated without harm, so they are: a request whose answer is
lost, or that Caucus cannot serve now, is sent again for `patience` seconds. After
that, or if Caucus refuses it, they raise a CaucusError. A malformed argument is a
ValueError or a TypeError, and nothing is sent.
"""

import asyncio
import contextlib
import copy
import inspect
import itertools
import math
import time
from collections.abc import AsyncIterator, Callable, Iterable
from typing import Any, Self, cast

import httpx

from .batches import BatchCommands
from .buttons import ButtonCommands
from .checks import checked_fields, checked_id, checked_list, given
from .encoding import batches_of
from .errors import REMOVALS, CaucusError, is_removed_already, retry_wait
from .files import FileCommands
from .node_list import WAIT_S, NodeList, Urls
from .streams import StreamCommands
from .transport import Access, bearer, path_of, send_request
from .types import CheckOptions, Event, ImportedMessage, Webhook

_IMPORT_MESSAGES_MAX = 64
_IMPORT_BYTES_MAX = 120 * 1024
"""The node takes 128 KiB in one request."""


class CaucusServer(BatchCommands, ButtonCommands, FileCommands, StreamCommands):
    """A Caucus server, as the back end of a product uses it.

        async with CaucusServer("http://127.0.0.1:8080", key) as caucus:
            await caucus.put_user("ann", name="Ann")
            token = await caucus.token("ann")      # for Ann's front end
            await caucus.put_conversation("a:order-17", members=["ann"])
            await caucus.send("a:order-17", {"text": "It has left."})

    `url` may list several nodes of one cluster. `key` is from `caucus admin key add`.
    """

    def __init__(
        self, url: Urls, key: str, *, patience: float = 30, transport: httpx.AsyncBaseTransport | None = None
    ) -> None:
        self._patience = patience
        self._user: str | None = None
        self._nodes = NodeList(url, bearer(key), transport)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the connections to the server."""
        await self._nodes.aclose()

    def as_user(self, user: str) -> Self:
        """Returns the same server, but with the name and the rights of this user."""
        result = copy.copy(self)
        # A missing user must never mean the service itself, which may do more.
        result._user = checked_id(user, "the acting user")
        return result

    # -- commands; the others are in commands.py -------------------------------

    async def import_messages(self, conv: str, messages: Iterable[ImportedMessage]) -> int:
        """Adds messages from another system, oldest first. Returns how many were
        new. Many messages take several requests. If one fails, repeat the whole call."""
        checked_id(conv)
        added = 0
        for batch in batches_of(messages, _IMPORT_MESSAGES_MAX, _IMPORT_BYTES_MAX):
            added += (await self._persist("msg.import", conv=conv, messages=batch))["added"]
        return added

    async def command(self, op: str, /, **fields: Any) -> dict[str, Any]:
        """Sends any command of the protocol, once. Returns its `ok`."""
        if self._user and fields.get("as", self._user) != self._user:
            raise ValueError("the `as` field differs from the user passed to as_user()")
        checked_fields(fields)
        answer = await self._try("POST", "commands", {"op": op, "rid": 1, **fields})
        return cast(dict[str, Any], answer["ok"])

    # -- events ----------------------------------------------------------------

    async def events(
        self,
        *,
        after: str | None = "",
        types: Iterable[str] = (),
        save: Callable[[str], object] | None = None,
    ) -> AsyncIterator[Event]:
        """All events of the cluster, for ever, each with its `cursor`.

        Waits through failures of Caucus. `after` is the cursor behind which to
        begin; without it, begins now. `save(cursor)` is called when your loop
        has finished with an event: keep the cursor in a `CursorFile`, and pass it as
        `after` when your program starts again. `types` are the events to get, such
        as ["message"].
        """

        async def keep(cursor: str) -> None:
            saving = save(cursor) if save else None
            if inspect.isawaitable(saving):
                await saving

        wanted = ",".join(checked_list(types, "types")) or None
        while True:
            # The first answer only says where "now" is. Save that at once.
            page = await self._ask(
                "GET", "events", given(after=after or None, types=wanted, wait_s=WAIT_S if after else 0), math.inf
            )
            for event in page["events"]:
                yield event
                await keep(event["cursor"])
                after = event["cursor"]
            if page["next"] != after:
                await keep(page["next"])
            after = page["next"]

    # -- webhooks --------------------------------------------------------------

    async def put_webhook(
        self,
        name: str,
        url: str,
        *,
        types: Iterable[str] = (),
        conversations: Iterable[str] = (),
        check: CheckOptions | None = None,
    ) -> str | None:
        """Creates or changes a webhook. It gets the feed's events, or with `check`
        the messages of conversations that name it.

        Returns the secret for `verify_webhook`, or None if the webhook existed.
        Tries only once, because only the first answer has the secret.
        """
        answer = await self._try(
            "PUT",
            path_of("webhooks", name),
            given(
                url=url,
                check=check,
                types=checked_list(types, "types") or None,
                conversations=checked_list(conversations, "conversations") or None,
            ),
        )
        [webhook] = [row for row in answer["webhooks"] if row["name"] == name]
        return cast(str | None, webhook.get("secret"))

    async def webhooks(self) -> list[Webhook]:
        """Returns all webhooks."""
        return cast(list[Webhook], (await self._ask("GET", "webhooks"))["webhooks"])

    async def rewind_webhook(self, name: str, to: int) -> None:
        """Sends all events since `to` again, which is in ms since 1970."""
        await self._ask("POST", path_of("webhooks", name, "rewind"), {"to": to})

    async def delete_webhook(self, name: str) -> None:
        """Removes a webhook, if it exists."""
        try:
            await self._ask("DELETE", path_of("webhooks", name))
        except CaucusError as error:
            if error.code != "user_not_found":
                raise

    # -- requests --------------------------------------------------------------

    @contextlib.asynccontextmanager
    async def _access(self) -> AsyncIterator[Access]:
        yield self._nodes, {"Caucus-User": self._user} if self._user else {}

    async def _persist(self, op: str, /, **fields: Any) -> Any:
        command = {"op": op, **checked_fields(fields)}
        return (await self._ask("POST", "commands", command))["ok"]

    async def _ask(
        self, method: str, path: str, fields: dict[str, Any] | None = None, patience: float | None = None
    ) -> dict[str, Any]:
        end = time.monotonic() + (self._patience if patience is None else patience)
        op = (fields or {}).get("op")
        for tries in itertools.count(1):
            try:
                # Only this loop repeats a removal, because it must count the tries.
                return await self._try(method, path, fields or {}, repeat=op not in REMOVALS)
            except CaucusError as error:
                if is_removed_already(op, error, tries):
                    return {"ok": {}}
                wait = retry_wait(error, tries)
                if not error.retry or time.monotonic() + wait > end:
                    raise
            await asyncio.sleep(wait)
        raise AssertionError  # the loop has no end

    async def _try(self, method: str, path: str, fields: dict[str, Any], *, repeat: bool = False) -> dict[str, Any]:
        async with self._access() as access:
            return await send_request(access, method, path, fields, repeat=repeat)
