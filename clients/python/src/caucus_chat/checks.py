"""Validates arguments whose misuse could change the meaning of a request.

An invalid argument is a bug in the caller, so these functions raise a TypeError or a ValueError.
"""

import re
from collections.abc import Iterable
from types import EllipsisType
from typing import Any

_ID = re.compile(r"(?!\.\.?\Z)[A-Za-z0-9_.@|+=~:-]+")
"""Valid user and conversation ids. "." and ".." are excluded: in a URL path they refer to another resource."""


def checked_id(value: object, name: str = "an id") -> str:
    """Validates and returns a user or conversation id."""
    if not isinstance(value, str):
        raise TypeError(f"{name} must be a str, not {value!r}")
    if not _ID.fullmatch(value):
        raise ValueError(f"{name} must have only letters, digits and ._@|+=~:-, not {value!r}")
    return value


def checked_list(values: Iterable[Any], name: str) -> list[Any]:
    """Returns the values as a list. Rejects a string, which would otherwise be split into characters."""
    if isinstance(values, (str, bytes)):
        raise TypeError(f"{name} must be a list, such as [{values!r}]")
    return list(values)


def checked_fields(fields: dict[str, Any]) -> dict[str, Any]:
    """Validates and returns the fields of a protocol command."""
    for name in ("op", "rid"):
        if name in fields:
            raise TypeError(f"{name} is reserved and cannot be used as a command field")
    # An accidental None in one of these fields could change the command's meaning.
    for name in ("as", "conv", "user"):
        if name in fields:
            checked_id(fields[name], name)
    return fields


def scope(conv: str | EllipsisType) -> dict[str, str]:
    """Returns the optional `conv` field. Rejects None, so that a bug cannot widen a request to the whole server."""
    return {} if conv is ... else {"conv": checked_id(conv, "conv")}


def author_field(author: str | None) -> dict[str, str]:
    """Returns the optional field `from`, whose name is a keyword in Python."""
    return {} if author is None else {"from": checked_id(author, "author")}


def given(**fields: Any) -> dict[str, Any]:
    """Returns the optional fields that are not None."""
    return {name: value for name, value in fields.items() if value is not None}
