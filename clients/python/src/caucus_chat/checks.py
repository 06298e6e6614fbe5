"""Checks the arguments that decide what a request means.

A wrong one is a bug of the caller, so each check raises a TypeError or a
ValueError.
"""

import re
from collections.abc import Iterable
from types import EllipsisType
from typing import Any

_ID = re.compile(r"(?!\.\.?\Z)[A-Za-z0-9_.@|+=~:-]+")
"""The characters of the ids of users and conversations. In a path, "." and ".."
would name another resource."""


def checked_id(value: object, name: str = "an id") -> str:
    """Returns the id of a user or a conversation."""
    if not isinstance(value, str):
        raise TypeError(f"{name} must be a str, not {value!r}")
    if not _ID.fullmatch(value):
        raise ValueError(f"{name} must have only letters, digits and ._@|+=~:-, not {value!r}")
    return value


def checked_list(values: Iterable[Any], name: str) -> list[Any]:
    """Returns the values as a list. "ann" must not become "a", "n" and "n"."""
    if isinstance(values, (str, bytes)):
        raise TypeError(f"{name} must be a list, such as [{values!r}]")
    return list(values)


def checked_fields(fields: dict[str, Any]) -> dict[str, Any]:
    """Returns the fields of a command of the protocol."""
    for name in ("op", "rid"):
        if name in fields:
            raise TypeError(f"{name} is reserved and cannot be used as a command field")
    # With None in one of these, a command can mean something else.
    for name in ("as", "conv", "user"):
        if name in fields:
            checked_id(fields[name], name)
    return fields


def scope(conv: str | EllipsisType) -> dict[str, str]:
    """Returns an optional `conv` as fields. None is an error: a missing group must
    never mean the whole server."""
    return {} if conv is ... else {"conv": checked_id(conv, "conv")}


def author_field(author: str | None) -> dict[str, str]:
    """Returns the optional field `from`, whose name is a keyword in Python."""
    return {} if author is None else {"from": checked_id(author, "author")}


def given(**fields: Any) -> dict[str, Any]:
    """Returns the optional fields that are not None."""
    return {name: value for name, value in fields.items() if value is not None}
