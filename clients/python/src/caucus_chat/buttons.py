"""Clicks message buttons and waits for approvals. Shared by `CaucusClient` and `CaucusServer`."""

import asyncio
import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from .checks import checked_message
from .commands import Commands
from .errors import CaucusError, report_retry
from .types import Decision, Entered


class ButtonCommands(Commands):
    """Methods for approvals and polls. To create one, pass `actions` to `send`."""

    _reread_s = 1.0
    """The polling interval of `wait_for_decision`. An event ends the wait early."""
    _checks_ids = False
    """Whether this class verifies a target message's `id` itself when the server cannot."""

    async def click(self, message: Mapping[str, Any], action: str, *, cid: str | None = None) -> Entered:
        """Clicks a button on this version of `message`.

        Raises the CaucusError `conflict` if another click has already decided the approval, or if the message has
        since been edited. In a poll, the action "" retracts the vote.
        """
        return await self.act(
            *checked_message(message),
            action,
            cid=cid,
            edited=message.get("edited"),
            id=message.get("id") if self._checks_ids else None,
        )

    async def wait_for_decision(self, message: Mapping[str, Any]) -> Decision:
        """Returns the click that decided an approval (a message sent with `once`), waiting for it if necessary.

        `message` may be the result of `send`. The returned `body` is the message body at the time of the decision.
        It is absent only if the message was edited afterwards, at a cluster version below 4.

        Waits indefinitely, even through server outages, so wrap the call in `asyncio.timeout`. Raises the
        CaucusError `message_not_found` if the message is deleted.
        """
        conv, seq = checked_message(message)
        with self._watch_message(conv, seq) as changed:
            while True:
                changed.clear()  # before the read, so that an event during the read is not missed
                if decision := await self._read_decision(conv, seq, message.get("id")):
                    return decision
                with contextlib.suppress(TimeoutError):
                    async with asyncio.timeout(self._reread_s):
                        await changed.wait()

    async def _read_decision(self, conv: str, seq: int, id_: str | None) -> Decision | None:
        """Reads the click that decided an approval. Returns None if there is no decision yet, or if the server is
        temporarily unavailable.
        """
        try:
            page = await self._persist("msg.get", conv=conv, seqs=[seq], seen=seq)
        except CaucusError as error:
            if error.retry:
                report_retry(error)
                return None
            raise
        message = next(iter(page["messages"]), {})
        if "body" not in message or (id_ and message["id"] != id_):  # a server rollback can reuse the seq
            raise CaucusError("message_not_found", "the message does not exist, or was deleted")
        if not message.get("once"):
            raise ValueError("wait_for_decision needs a message that was sent with `once`")
        decision: Decision | None = message.get("decided")
        if decision and message.get("edited", 0) <= decision["ts"]:
            decision["body"] = message["body"]
        return decision

    @contextlib.contextmanager
    def _watch_message(self, conv: str, seq: int) -> Iterator[asyncio.Event]:
        """Yields an asyncio.Event that is never set. `CaucusClient` overrides this to signal changes to the message."""
        yield asyncio.Event()
