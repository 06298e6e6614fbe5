"""A bot that runs handlers for messages and button clicks. See docs/guides/bots.md.

Live events only schedule a conversation. The bot then reads the conversation's log from its read position on the
server, so live traffic, reconnects and restarts all use the same code. The JavaScript SDK has the same design.
"""

import asyncio
import contextlib
import inspect
import itertools
import logging
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from typing import Any, TypeVar, cast

from .client import CaucusClient
from .connection import Connection
from .errors import CaucusError, report_retry, retry_wait
from .streams import ResumableSource, Resume, Source, StreamResult
from .types import Ack, Body, Entry, Message, MessageActedEvent

_PAGE = 20
"""After this many entries, a conversation goes to the end of the queue, so that a backlog cannot starve the others."""
_ATTEMPTS_MAX = 5
"""An entry is skipped after its handlers have failed this often with a temporary CaucusError."""
_STOP_S = 5.0
"""How long `stop` waits for running handlers. Unfinished handlers run again at the next start."""
_SLOW_S = 60
"""A handler that runs for this long is logged, and stops counting towards `concurrency`."""
_PERMANENT_RETRY_S = 15.0
_REPLY_PREFIX = "bot-"
"""The prefix of a reply's idempotency key, in both SDKs."""
# Notices for a user who would otherwise wait for the result of a click. An error's own text may contain secrets.
_FAILED_TEXT = "An error occurred while handling the click. The action may be incomplete."
_GONE_TEXT = "The text of a decided request is no longer available, so the decision is ignored."

_log = logging.getLogger("caucus_chat")


def _approved_body(message: Any) -> Any:
    """Returns the body that was approved, or None if it was deleted, or replaced by an edit before release 1.1."""
    decided = message.get("decided")
    return (decided if decided and message.get("edited", 0) > decided["ts"] else message).get("body")


class _BotClient(CaucusClient):
    """Mentions users only on request. A bot's text often comes from a user or a model, and may contain `@everyone`."""

    async def _persist(self, op: str, /, **fields: Any) -> Any:
        if op in ("msg.send", "msg.edit") and fields.get("mentions") is None:
            fields["mentions"] = []
        return await super()._persist(op, **fields)


class MessageContext:
    """The argument of a handler. Replies are numbered, so that a repeated call uses the same idempotency keys."""

    def __init__(self, client: CaucusClient, message: Message, prefix: str) -> None:
        self.message = message
        """The new message. For a click, the bot's message that has the button, with the body that was approved."""
        self._client = client
        self._cids = (f"{prefix}-{number}" for number in itertools.count())

    @property
    def text(self) -> str:
        """The message's text, or "" if it has none. For a click on an approval, the text that was approved."""
        text = self.message.get("body", {}).get("text")
        return text if isinstance(text, str) else ""

    async def reply(self, body: str | Body, **options: Any) -> Ack:
        """Sends a message to the conversation, or to the thread if `message` is `thread_only`.

        Takes the options of `CaucusClient.send`. If an earlier run of the handler has sent this reply, even with
        different content, returns that reply's acknowledgement instead. An @name in the text mentions nobody: pass
        `mentions` or `mentions_all`.
        """
        if not isinstance(body, (str, dict)):
            raise TypeError("reply needs a str or a message body")
        # The server would store these as custom fields, so the message would have no buttons, or anyone could approve.
        if isinstance(body, dict) and body.keys() & {"actions", "once", "for", "for_"}:
            raise TypeError("actions, once and for_ are options, not body fields: reply(text, actions=...)")
        conv, options = self.message["conv"], self._with_defaults(options)
        try:
            return await self._client.send(conv, {"text": body} if isinstance(body, str) else body, **options)
        except CaucusError as error:
            if error.code == "conflict" and (earlier := await self._find_sent(options["cid"])):
                return earlier
            raise

    async def stream(
        self, source: Source | ResumableSource, *, resume: Resume = "replace", **options: Any
    ) -> StreamResult:
        """Streams a reply. Takes the options of `CaucusClient.stream`.

        An interrupted reply is replaced, unless `resume` is "continue" and `source` is a function.
        """
        resumable = source if callable(source) or resume != "replace" else lambda _: source
        return await self._client.stream(self.message["conv"], resumable, resume=resume, **self._with_defaults(options))

    def _with_defaults(self, options: dict[str, Any]) -> dict[str, Any]:
        if "for_" in options and not options["for_"]:  # a missing setting must not let everyone approve
            raise TypeError("for_ must list at least one user")
        thread = {"reply_to": self.message["seq"], "thread_only": True} if "thread_only" in self.message else {}
        return {**thread, **options, "cid": options.get("cid") or next(self._cids)}

    async def _find_sent(self, cid: str) -> Ack | None:
        """Finds the reply that an earlier call of the handler sent with different content."""
        conv = self.message["conv"]
        page: Any = {"to_seq": self.message["seq"], "more": True}
        while page["more"]:
            page = await self._client.history(conv, after=page["to_seq"], limit=100, linearizable=True)
            for sent in page["messages"]:
                if sent.get("cid") == cid and sent["from"] == self._client.me:
                    return {"conv": conv, "seq": sent["seq"], "id": sent["id"], "ts": sent["ts"]}
        return None


class ClickContext(MessageContext):
    """The argument of a click handler."""

    def __init__(self, client: CaucusClient, message: Message, prefix: str, click: MessageActedEvent) -> None:
        super().__init__(client, message, prefix)
        self.click = click
        """`from` is the user who clicked, and `action` is the button's id."""


_Context = TypeVar("_Context", bound=MessageContext)
_Handler = Callable[[_Context], Awaitable[object]]
_ErrorHandler = Callable[[BaseException, Entry | None], Awaitable[object]]


def _check_handler(handler: object) -> None:
    if not inspect.iscoroutinefunction(handler):
        raise TypeError("the handler must be an `async def` function; the decorator takes no arguments")


async def _log_error(error: BaseException, entry: Entry | None) -> None:
    if entry:
        _log.error("a handler failed in %s at seq %d", entry["conv"], entry["seq"], exc_info=error)
    else:
        _log.error("the bot will retry after an error: %r", error)


class Bot:
    """Runs handlers at least once for each message and click, including those that arrived while the bot was down.

    Handlers run in order within a conversation, and in up to `concurrency` conversations at once. `url` may be a list
    for failover. `key` is an API key, preferably with the role `member`.
    """

    def __init__(self, url: str | Iterable[str], key: str, *, concurrency: int = 32) -> None:
        if not key:
            raise ValueError("the bot needs an API key")
        if not (isinstance(concurrency, int) and concurrency > 0):
            raise ValueError("concurrency must be a positive integer")
        self.client: CaucusClient = _BotClient(url, key)
        """The client for all other commands. Do not iterate over it, and do not send read receipts."""
        self.client._inbox.replay_max = float("inf")  # repeated events only schedule a conversation
        self._message_handlers: list[_Handler[Any]] = []
        self._click_handlers: list[_Handler[Any]] = []
        self._on_error: _ErrorHandler = _log_error
        self._unsaved: dict[str, tuple[int, str]] = {}  # (seq, id) of the last handled entry, until it is stored
        self._attempts: Counter[str] = Counter()  # temporary handler failures for each conversation's next entry
        self._due: set[str] = set()  # the conversations that may have unhandled entries
        self._slots = asyncio.Semaphore(concurrency)
        self._slot_holders: set[str] = set()
        self._serving: dict[str, asyncio.Task[None]] = {}
        self._saving: dict[str, asyncio.Task[None]] = {}
        self._stopped = asyncio.Event()
        self._has_run = False

    def on_message(self, handler: _Handler[MessageContext]) -> _Handler[MessageContext]:
        """A decorator that adds a handler for other users' messages. A streamed message is handled when it ends."""
        _check_handler(handler)
        self._message_handlers.append(handler)
        return handler

    def on_click(self, handler: _Handler[ClickContext]) -> _Handler[ClickContext]:
        """A decorator that adds a handler for clicks on the buttons of the bot's own messages."""
        _check_handler(handler)
        self._click_handlers.append(handler)
        return handler

    def on_error(self, handler: _ErrorHandler) -> _ErrorHandler:
        """A decorator that replaces the default error handler, which logs the error.

        The second argument is the entry whose handler raised the error, or None.
        """
        _check_handler(handler)
        self._on_error = handler
        return handler

    async def run(self) -> None:
        """Connects, and runs until `stop` is called or the task is cancelled.

        Raises a CaucusError if the server rejects the key, or the URL can never work.
        """
        if self._has_run:
            raise TypeError("a Bot can run only once")
        if not (self._message_handlers or self._click_handlers):
            raise TypeError("add a handler with on_message or on_click before run")
        self._has_run = True
        listener = asyncio.create_task(self._listen())
        listener.add_done_callback(lambda _: self.stop())
        try:
            await self._stopped.wait()
            if listener.done():
                listener.result()
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(_STOP_S):
                    while tasks := [*self._serving.values(), *self._saving.values()]:
                        await asyncio.wait(tasks)
        finally:
            self.stop()
            tasks = [listener, *self._serving.values(), *self._saving.values()]
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)
            await self.client.close()

    def stop(self) -> None:
        """Makes `run` return, after waiting up to 5 s for running handlers."""
        self._stopped.set()

    async def _report(self, error: BaseException, entry: Entry | None = None) -> None:
        try:
            await self._on_error(error, entry)
        except Exception:
            _log.exception("the on_error handler failed")

    # -- scheduling ------------------------------------------------------------

    async def _listen(self) -> None:
        await self.client.connect()
        heads = dict(self.client.since)  # the client delivers every entry after these seqs
        with contextlib.suppress(CaucusError):  # the list only avoids reading conversations that have nothing new
            async for row in self.client._rows("conv.list", "conversations", limit=100):
                if row["read"] >= heads.get(row["conv"], 0):
                    heads.pop(row["conv"], None)
        for conv in heads:
            self._schedule(conv)
        async for event in self.client:
            if event["ev"] in ("message", "message.closed", "message.acted"):
                self._schedule(cast(Entry, event)["conv"])

    def _schedule(self, conv: str) -> None:
        self._due.add(conv)
        if conv not in self._serving and not self._stopped.is_set():
            self._serving[conv] = asyncio.create_task(self._serve(conv))

    async def _serve(self, conv: str) -> None:
        try:
            while conv in self._due:
                try:
                    async with self._hold_slot(conv):
                        if self._stopped.is_set():
                            return
                        self._due.remove(conv)
                        await self._serve_page(conv)
                except CaucusError as error:
                    await self._retry_later(conv, error)
        finally:
            del self._serving[conv]

    @contextlib.asynccontextmanager
    async def _hold_slot(self, conv: str) -> AsyncIterator[None]:
        await self._slots.acquire()
        self._slot_holders.add(conv)
        try:
            yield
        finally:
            self._release_slot(conv)

    def _release_slot(self, conv: str) -> None:
        if conv in self._slot_holders:
            self._slot_holders.remove(conv)
            self._slots.release()

    def _note_slow_handler(self, entry: Entry) -> None:
        _log.warning("a handler has blocked %s at seq %d for %d s", entry["conv"], entry["seq"], _SLOW_S)
        self._release_slot(entry["conv"])

    async def _retry_later(self, conv: str, error: CaucusError) -> None:
        if error.code == "conv_not_found":  # the bot is no longer a member
            self._unsaved.pop(conv, None)
            del self._attempts[conv]
            return
        if error.retry:
            report_retry(error)
        else:
            await self._report(error)
        await asyncio.sleep(retry_wait(error, 1) if error.retry else _PERMANENT_RETRY_S)
        self._schedule(conv)

    # -- one conversation ------------------------------------------------------

    async def _serve_page(self, conv: str) -> None:
        # After a reconnect, the server may have been restored from a backup. A position is therefore saved only on the
        # connection on which `_read_page` verified it.
        connection = await self.client._connection()
        entries, more = await self._read_page(conv, connection)
        for entry in entries:
            if self._stopped.is_set():
                return
            if conv not in self._slot_holders:
                more = True
                break
            await self._handle(entry)
            del self._attempts[conv]
            self._unsaved[conv] = entry["seq"], entry["id"]
            if await self.client._connection() is not connection:
                more = True
                break
            self._save_soon(conv, connection)
        if more:
            self._schedule(conv)

    async def _read_page(self, conv: str, connection: Connection) -> tuple[list[Entry], bool]:
        """Returns the next unhandled entries, and whether more follow."""
        seq, id_ = self._unsaved.get(conv, (0, ""))
        read = (await self.client.conversation(conv))["read"]
        if seq > read:
            page = await self.client.history(conv, after=seq - 1, limit=_PAGE, entries=True, linearizable=True)
            if page["messages"] and page["messages"][0]["id"] == id_:
                self._save_soon(conv, connection)
                return page["messages"][1:], page["more"]
        self._unsaved.pop(conv, None)
        page = await self.client.history(conv, after=read, limit=_PAGE, entries=True, linearizable=True)
        return page["messages"], page["more"]

    def _save_soon(self, conv: str, connection: Connection) -> None:
        """Saves the position in the background, because the server delays a busy group's receipts for up to 2 s."""
        if conv not in self._saving:
            self._saving[conv] = asyncio.create_task(self._save(conv, connection))

    async def _save(self, conv: str, connection: Connection) -> None:
        saved = None
        try:
            while (position := self._unsaved.get(conv)) and position != saved:
                await connection.request("mark.read", {"conv": conv, "seq": position[0]})
                saved = position
        except CaucusError as error:
            await self._retry_later(conv, error)
        finally:
            del self._saving[conv]

    async def _find_message(self, entry: Any) -> Any:
        """Returns the message that the handlers of an entry receive, or None if the entry is skipped."""
        me, message = self.client.me, entry
        if entry.get("ev") in ("message.closed", "message.acted"):
            page = await self.client.command("msg.get", conv=entry["conv"], seqs=[entry["target"]], seen=entry["seq"])
            message = next(iter(page["messages"]), {})
        elif "ev" in entry or "stream" in entry:
            return None
        if entry.get("ev") == "message.acted":
            # Any member could post buttons with the bot's button ids, so only clicks on the bot's own messages count.
            return message if message.get("from") == me and entry["from"] != me else None
        return message if "body" in message and message["from"] != me and "imported" not in message else None

    async def _is_bot_reply(self, message: Any) -> bool:
        """Whether another Bot sent the message as a reply. Two bots would answer each other's replies indefinitely."""
        if message["from"] == self.client.me or not message.get("cid", "").startswith(_REPLY_PREFIX):
            return False
        # Check the author too, because a user could choose such a `cid` to evade a moderation bot.
        return any(profile.get("bot") for profile in await self.client.profiles([message["from"]]))

    async def _notify(self, message: Any, click: Any, key: int | str, text: str) -> None:
        """Tells the conversation that a click was not handled."""
        try:
            await MessageContext(self.client, message, f"{_REPLY_PREFIX}{click['id']}-{key}").reply(text)
        except CaucusError as error:
            await self._report(error, click)

    async def _handle(self, entry: Any) -> None:
        """Runs an entry's handlers. Raises a CaucusError if they must run again."""
        if not (message := await self._find_message(entry)) or await self._is_bot_reply(message):
            return
        is_click = entry.get("ev") == "message.acted"
        if is_click and entry.get("once") and self._click_handlers:
            if (body := _approved_body(message)) is None:
                # This notice has the key of the handler's first reply, so it is not sent if an earlier run has replied.
                await self._notify(message, entry, 0, _GONE_TEXT)
                return
            message = {**message, "body": body}
        for index, handler in enumerate(self._click_handlers if is_click else self._message_handlers):
            arguments = self.client, message, f"{_REPLY_PREFIX}{entry['id']}-{index}"
            warning = asyncio.get_running_loop().call_later(_SLOW_S, self._note_slow_handler, entry)
            try:
                await handler(ClickContext(*arguments, entry) if is_click else MessageContext(*arguments))
            except (Exception, asyncio.CancelledError) as error:  # a handler may await a task that was cancelled
                if self._serving[entry["conv"]].cancelling():
                    raise
                await self._report(error, entry)
                if isinstance(error, CaucusError) and error.retry:
                    self._attempts[entry["conv"]] += 1
                    if self._attempts[entry["conv"]] < _ATTEMPTS_MAX:
                        raise
                if is_click:
                    await self._notify(message, entry, "failed", _FAILED_TEXT)
            finally:
                warning.cancel()
