"""Clicks, and waits for a click, on the buttons of a message. Both classes share this."""

import asyncio
import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from .commands import Commands
from .errors import CaucusError
from .types import Decision, Entered


class ButtonCommands(Commands):
    """Approvals and polls. `send` makes their buttons."""

    _reread_s = 1.0
    """How often `wait_for_decision` reads the message, unless an event comes first."""
    _checks_ids = False
    """Whether the precondition `id` works with every version of the server."""

    async def click(self, message: Mapping[str, Any], action: str, *, cid: str | None = None) -> Entered:
        """Clicks a button of `message`, as you have seen it.

        Raises a CaucusError `conflict` if another click has won, or if the message
        was edited since. In a poll, "" takes the vote back.
        """
        return await self.act(
            message["conv"],
            message["seq"],
            action,
            cid=cid,
            edited=message.get("edited"),
            id=message.get("id") if self._checks_ids else None,
        )

    async def wait_for_decision(self, message: Mapping[str, Any]) -> Decision:
        """Returns the click that has won on a message with `once`, even if that was
        long ago. `message` may be the answer of `send`. `body` is what was decided on;
        only an edit before cluster version 4 loses it.

        Waits through failures of Caucus, so put it into `asyncio.timeout`. Raises a
        CaucusError `message_not_found` if the message is deleted.
        """
        conv, seq = message["conv"], message["seq"]
        with self._watch_message(conv, seq) as changed:
            while True:
                changed.clear()  # before the read, so that no event falls between the two
                if decision := await self._read_decision(conv, seq, message.get("id")):
                    return decision
                with contextlib.suppress(TimeoutError):
                    async with asyncio.timeout(self._reread_s):
                        await changed.wait()

    async def _read_decision(self, conv: str, seq: int, id_: str | None) -> Decision | None:
        """None: nobody has decided yet, or Caucus cannot answer just now."""
        try:
            page = await self._persist("msg.get", conv=conv, seqs=[seq], seen=seq)
        except CaucusError as error:
            if error.retry:
                return None
            raise
        message = next(iter(page["messages"]), {})
        if "body" not in message or (id_ and message["id"] != id_):  # a rollback reuses seqs
            raise CaucusError("message_not_found", "the message does not exist, or was deleted")
        if not message.get("once"):
            raise ValueError("wait_for_decision needs a message that was sent with `once`")
        decision: Decision | None = message.get("decided")
        if decision and message.get("edited", 0) <= decision["ts"]:
            decision["body"] = message["body"]
        return decision

    @contextlib.contextmanager
    def _watch_message(self, conv: str, seq: int) -> Iterator[asyncio.Event]:
        """Yields an event that a class with a connection sets if the message changes."""
        yield asyncio.Event()
