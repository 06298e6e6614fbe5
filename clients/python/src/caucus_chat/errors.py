"""The SDK's error type, retry delays and retry warnings."""

import functools
import logging
import random
import ssl
import time
from typing import Any, Self

from .urls import printable_url

REMOVALS = ("conv.delete", "conv.leave", "conv.remove")
_FIRST_S = 0.4
_LONGEST_S = 15.0
_SPREAD_S = 0.19
_WARNING_INTERVAL_S = 60
_WARNINGS_MAX = 256
"""The number of distinct warnings remembered for deduplication. An evicted warning may be logged again."""
_NO_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")


class CaucusError(Exception):
    """Raised when a request fails.

    `code` is a protocol error code, or an SDK code such as "disconnected". `retry` is true if the same request may
    succeed later, and `retry_after` is the suggested delay in seconds. For the code "refused", `text` is the
    moderation webhook's reason. The stream errors "gap" and "closed" include the message's `length` in bytes.

    `reason` refines some codes, for example "muted" for "forbidden". Use it instead of matching `text`, which may
    change.
    """

    def __init__(
        self,
        code: str,
        text: str = "",
        *,
        retry: bool = False,
        retry_after: float = 0,
        length: int | None = None,
        reason: str | None = None,
    ) -> None:
        super().__init__(f"{code}: {text}" if text else code)
        self.code = code
        self.reason = reason
        self.text = text
        self.retry = retry
        self.retry_after = retry_after
        self.length = length

    @classmethod
    def from_wire(cls, error: dict[str, Any]) -> Self:
        """Converts the `err` field of a response."""
        return cls(
            error["code"],
            error.get("text", ""),
            retry=error.get("retry", False),
            retry_after=error.get("retry_after_ms", 0) / 1000,
            length=error.get("length"),
            reason=error.get("reason"),
        )

    @classmethod
    def from_network(cls, error: BaseException, url: object = "the server", *, lasting: bool = False) -> Self:
        """Converts a network error. `lasting` marks it as permanent, which TLS handshake errors are anyway."""
        text = str(error) or type(error).__name__
        cause: BaseException | None = error
        while cause and not isinstance(cause, ssl.SSLError):
            cause = cause.__cause__ or cause.__context__
        # Compare exact types, because the other SSLError subclasses only indicate a dropped connection.
        if type(cause) in (ssl.SSLError, ssl.SSLCertVerificationError):
            lasting = True
            if getattr(cause, "reason", "") in _NO_TLS:
                text = f"this port does not use TLS: {text}"
        text = f"the connection to {printable_url(url)} failed: {text}"
        result = cls("cannot_connect" if lasting else "disconnected", text, retry=not lasting)
        result.__cause__ = error
        return result

    @classmethod
    def disconnected(cls) -> Self:
        """Creates the error for a connection that ended before the response. The command may or may not have run."""
        return cls("disconnected", "the connection was lost", retry=True)


def is_removed_already(op: str | None, error: CaucusError, tries: int) -> bool:
    """Whether a retried deletion failed only because an earlier attempt, whose response was lost, succeeded."""
    return tries > 1 and op in REMOVALS and error.code in ("conv_not_found", "not_member")


def report_retry(error: CaucusError) -> None:
    """Logs the reason for a retry, once per minute for each reason. Every retry loop must call this function."""
    _warn_once(str(error), time.monotonic() // _WARNING_INTERVAL_S)


@functools.lru_cache(_WARNINGS_MAX)
def _warn_once(reason: str, _interval: float) -> None:
    logging.getLogger("caucus_chat").warning("Caucus is retrying after an error: %s", reason)


def report_superseded(fields: dict[str, Any], response: dict[str, Any]) -> dict[str, Any]:
    """Warns if the server could not tell a retry from a reused `cid`. Returns `response`."""
    if response.get("superseded") and not fields.get("stream"):  # resuming a stream reuses its `cid` deliberately
        logging.getLogger("caucus_chat").warning(
            "nothing was stored: cid %s belongs to an edited, deleted or expired message", fields.get("cid")
        )
    return response


def backoff(tries: int) -> float:
    """Returns the exponential backoff in seconds after `tries` failures.

    Half of it is jitter, so that the clients of a failed node do not all reconnect at once.
    """
    ceiling = min(_LONGEST_S, _FIRST_S * 2 ** min(tries, 10))
    return ceiling / 2 * (1 + random.random())


def retry_wait(error: CaucusError, tries: int) -> float:
    """Returns the delay in seconds before a retry: the server's `retry_after` plus jitter, or else the backoff."""
    if error.retry_after > 0:
        return error.retry_after + _SPREAD_S * random.random()
    return backoff(tries)
