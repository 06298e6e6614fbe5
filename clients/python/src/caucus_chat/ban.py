"""Bans a user from a group, and can delete their last day of messages. The twin of clients/javascript/client/ban.js."""

import asyncio
from collections.abc import Callable
from typing import Any

from .checks import checked_id, checked_type
from .clock import ServerClock
from .commands import Commands
from .errors import CaucusError
from .types import Entered

_DAY_MS = 86_400_000
_PAGE_MAX = 100
_CONCURRENT_DELETIONS = 8
"""Hides most of the round trips, and leaves room for the client's other commands."""

type OnProgress = Callable[[int, int | None], object]


class BanCommands(Commands):
    """The method `ban`."""

    me: str
    _clock: ServerClock

    async def ban(
        self, conv: str, user: str, *, delete_messages: bool = False, on_progress: OnProgress | None = None
    ) -> int:
        """Removes and bans a user from a group, even one who has left. Returns the number of deleted messages.

        With `delete_messages`, then deletes the user's messages of the last 24 hours there, including thread replies.
        `on_progress(deleted, remaining)` is called once the user is banned, and whenever a count changes. `remaining`
        is None until all the messages are found.

        The call raises `forbidden` if such messages may remain in history that is hidden from the caller.
        After an error, the latest `on_progress` call has the counts. It is safe to repeat the call.
        """
        checked_id(conv, "conv")
        checked_id(user, "user")
        checked_type(delete_messages, bool, "delete_messages", "a bool")
        if on_progress is not None and not callable(on_progress):
            raise TypeError("on_progress must be a function")
        if user == self.me:
            raise CaucusError("bad_request", "you cannot ban yourself")
        # A repeated removal stores no event, and so has no `ts`.
        now_ms = (await self._remove_user(conv, user)).get("ts") or self._clock.now_ms()
        if not delete_messages:
            return 0
        report = on_progress or (lambda _deleted, _remaining: None)
        report(0, None)
        found, is_cut = await self._find_messages(conv, user, now_ms - _DAY_MS)
        deleted = await self._delete_all(conv, found, report)
        if is_cut:
            report(deleted, None)
            raise CaucusError(
                "forbidden", "messages from before you joined may remain, because they are hidden from you"
            )
        return deleted

    async def _remove_user(self, conv: str, user: str) -> Entered:
        """A ban requires a member record, which the author of an imported message may lack. A timeout creates it."""
        try:
            return await self.remove_members(conv, [user])
        except CaucusError as error:
            if error.code != "not_member":
                raise
        await self.mute(conv, user, self._clock.now_ms())
        return await self.remove_members(conv, [user])

    async def _find_messages(self, conv: str, user: str, since_ms: int) -> tuple[list[dict[str, Any]], bool]:
        """Reads the history backwards, because search may be off.

        Returns the user's messages, the newest first, and whether the period reaches into hidden history.
        """
        found: list[dict[str, Any]] = []
        # The first page must include every message that was accepted before the removal.
        position: dict[str, int] = {"linearizable": True}
        while True:
            page = await self._persist("msg.history", conv=conv, limit=_PAGE_MAX, **position)
            lines = page["messages"]
            found += [
                {"seq": line["seq"], "id": line["id"]}
                for line in reversed(lines)
                if line.get("from") == user and line["ts"] >= since_ms and not line.keys() & {"ev", "deleted"}
            ]
            # An imported message can be older than the messages before it.
            older = [line for line in lines if line["ts"] < since_ms]
            if any(not line.get("imported") for line in older) or 0 < len(older) == len(lines):
                return found, False
            if not page["more"]:
                return found, await self._hides_history(conv, page.get("first_seq", 1))
            position = {"before": page["from_seq"], "seen": position.get("seen", page["to_seq"])}

    async def _hides_history(self, conv: str, first_seq: int) -> bool:
        """Whether the history begins at `first_seq` because the caller joined there, and not because of retention."""
        return first_seq > 1 and (await self._persist("conv.info", conv=conv)).get("joined_after") == first_seq - 1

    async def _delete_all(self, conv: str, messages: list[dict[str, Any]], report: OnProgress) -> int:
        """After an error, starts no further deletion, but still counts those in flight."""
        # The oldest go first, because they would drop out of the 24 hours of a later attempt.
        queue = reversed(messages)
        errors: list[Exception] = []
        deleted = 0

        async def delete_queued() -> None:
            nonlocal deleted
            try:
                while not errors and (message := next(queue, None)):
                    await self._delete_unless_expired(conv, message)
                    deleted += 1
                    report(deleted, len(messages) - deleted)
            except Exception as error:
                errors.append(error)

        report(0, len(messages))
        await asyncio.gather(*(delete_queued() for _ in range(_CONCURRENT_DELETIONS)))
        if errors:
            raise errors[0]
        return deleted

    async def _delete_unless_expired(self, conv: str, message: dict[str, Any]) -> None:
        try:
            await self.delete_message(conv, message["seq"], id=message["id"])
        except CaucusError as error:
            if error.code != "message_not_found":
                raise
