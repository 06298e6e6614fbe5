"""Adds the target message's id to commands, so that they cannot hit another message after a rollback.

A server that was rolled back, for example to a VM snapshot, reuses seqs but never ids.
"""

from collections import OrderedDict
from typing import Any

_IDS_MAX = 10_000
"""The size of the id cache. Commands on evicted messages are protected only if the caller passes `id`."""
_FIELDS = {"msg.send": ("reply_to", "reply_to_id")} | {
    f"msg.{verb}": ("seq", "id") for verb in ("edit", "delete", "react", "pin", "act", "close", "report")
}


class Preconditions:
    """Remembers the ids of recent messages, and adds them to commands."""

    def __init__(self) -> None:
        self._ids: OrderedDict[tuple[Any, Any], str] = OrderedDict()

    def note(self, message: dict[str, Any]) -> None:
        """Records the id of a message that the application has received or sent."""
        if "id" in message:
            self._ids[message["conv"], message["seq"]] = message["id"]
            if len(self._ids) > _IDS_MAX:
                self._ids.popitem(last=False)

    def add(self, op: str, fields: dict[str, Any]) -> dict[str, Any]:
        """Adds the target message's remembered id to a command's `fields`, unless they already have an id."""
        seq_field, id_field = _FIELDS.get(op, ("", ""))
        id_ = seq_field in fields and self._ids.get((fields.get("conv"), fields[seq_field]))
        return {id_field: id_, **fields} if id_ else fields
