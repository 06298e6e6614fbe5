"""Serialises JSON to UTF-8 bytes, the unit of the server's size limits."""

import json
from collections.abc import Iterable, Iterator
from typing import TypeVar

_Item = TypeVar("_Item")


def to_json(value: object) -> bytes:
    """Serialises without ASCII escapes, each of which would count as six bytes against the server's limits.

    Lone surrogates remain escaped. The server replaces them in text, and rejects them in ids.
    """
    return json.dumps(value, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode(
        errors="backslashreplace"
    )


def batches_of(items: Iterable[_Item], count_max: int, bytes_max: int) -> Iterator[list[_Item]]:
    """Splits items into batches within both limits. An oversized item gets a batch of its own."""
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
