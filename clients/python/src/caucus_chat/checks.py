"""Validates the arguments that the SDK itself uses, or whose misuse could change the meaning of a request. The server
validates all other fields.

An invalid argument is a bug in the caller, so these functions raise a TypeError or a ValueError.
"""

import inspect
import io
import re
from collections.abc import Iterable, Mapping
from types import EllipsisType
from typing import Any

_ID = re.compile(r"(?!\.\.?\Z)[A-Za-z0-9_.@|+=~:-]+")
"""Valid user and conversation ids. "." and ".." are excluded: in a URL path they refer to another resource."""

Token = str | Mapping[str, Any]
"""A token or API key, or a response that has a `token` field, such as the result of `account.login`."""


def checked_type(value: Any, kind: Any, name: str, expected: str) -> Any:
    """Returns `value` if it is an instance of `kind`. The error omits the value, which may be a secret."""
    if not isinstance(value, kind):
        raise TypeError(f"{name} must be {expected}, not {type(value).__name__}")
    return value


def checked_token(token: object) -> str:
    """Returns the string in a `Token`."""
    value = token.get("token") if isinstance(token, Mapping) else token
    if not isinstance(value, str):
        raise ValueError(f"the token or key must be a str, not {type(token).__name__}")
    if not value:
        raise ValueError("the token or key is empty")
    return value


def checked_message(message: Mapping[str, Any]) -> tuple[str, int]:
    """Returns the `conv` and `seq` of a message."""
    try:
        return message["conv"], message["seq"]
    except (LookupError, TypeError):
        raise TypeError("message must be a dict with `conv` and `seq`, such as the result of send()") from None


def checked_file(file: Any, name: str, method: str) -> Any:
    """Returns `file` if it is a binary file object that has this method."""
    if isinstance(file, io.TextIOBase) or not hasattr(file, method):
        raise TypeError(f"{name} must be a file opened in binary mode, not {type(file).__name__}")
    if inspect.iscoroutinefunction(getattr(file, method)):
        raise TypeError(f"{name} must be a synchronous file, such as the result of open()")
    return file


def checked_id(value: object, name: str = "an id") -> str:
    """Validates and returns a user or conversation id."""
    if not isinstance(value, str):
        raise TypeError(f"{name} must be a str, not {value!r}")
    if not _ID.fullmatch(value):
        raise ValueError(f"{name} must have only letters, digits and ._@|+=~:-, not {value!r}")
    return value


def checked_list(values: Iterable[Any], name: str) -> list[Any]:
    """Returns the values as a list. Rejects a string, which would otherwise be split into characters."""
    if isinstance(values, (str, bytes)) or not isinstance(values, Iterable):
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
