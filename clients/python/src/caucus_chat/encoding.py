"""Writes JSON as the node measures it: in bytes of UTF-8."""

import json
from collections.abc import Iterable, Iterator
from typing import TypeVar

_Item = TypeVar("_Item")


def to_json(value: object) -> bytes:
    """Escapes no letter: the node's limits would count six bytes for each.

    Half of a surrogate pair stays an escape. The node mends it in a text, and
    refuses it in an id.
    """
    return json.dumps(value, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode(
        errors="backslashreplace"
    )


def batches_of(items: Iterable[_Item], count_max: int, bytes_max: int) -> Iterator[list[_Item]]:
    """Splits items into lists within both limits. An item that is too large gets a
    list of its own."""
    batch: list[_Item] = []
    total = 0
    for item in items:
        size = len(to_json(item)) + 1
        if batch and (len(batch) == count_max or total + size > bytes_max):
            yield batch
            batch, total = [], 0
        batch.append(item)
        total += size
    if batch:
        yield batch
