"""Signs and verifies webhook requests as specified at https://www.standardwebhooks.com."""

import hashlib
import hmac
import json
import re
import time
from base64 import b64decode, b64encode
from collections.abc import Mapping
from typing import Any

from .checks import checked_type
from .errors import CaucusError

_AGE_MAX_S = 300
"""Maximum difference between a request's timestamp and the current time. Limits replay attacks."""
_SECRET = re.compile(r"(?:whsec_)?([A-Za-z0-9+/]{32,}={0,2})")
"""Matches a secret of at least 24 bytes, as Standard Webhooks requires. An empty secret would let anyone forge
signatures.
"""


def _key_of(secret: str) -> bytes:
    found = isinstance(secret, str) and _SECRET.fullmatch(secret.strip())
    if not found:
        raise ValueError(
            "the webhook's secret is empty or malformed; only the first `caucus admin webhook add` prints it"
        )
    return b64decode(found[1])


def sign_webhook(secret: str, id: str, timestamp: int | str, body: str | bytes) -> str:
    """Computes the `webhook-signature` header, for testing your webhook receiver."""
    key = _key_of(secret)
    checked_type(body, (str, bytes, bytearray, memoryview), "body", "the raw request body as str or bytes")
    text = body.encode() if isinstance(body, str) else body
    signed = f"{id}.{timestamp}.".encode(errors="replace") + text
    digest = hmac.digest(key, signed, hashlib.sha256)
    return f"v1,{b64encode(digest).decode()}"


def verify_webhook(secret: str, headers: Mapping[str, str], body: str | bytes, *, now: float | None = None) -> Any:
    """Verifies a webhook's signature and timestamp, and returns its parsed body.

    `body` is the raw request body. Raises the CaucusError `bad_signature` if verification fails, and a ValueError if
    the secret is empty or malformed.
    """
    if not hasattr(headers, "items"):
        raise TypeError("headers must map header names to values")
    checked_type(now, int | float | None, "now", "a Unix time in seconds")
    given = {name.lower(): value for name, value in headers.items()}
    timestamp = given.get("webhook-timestamp", "")
    expected = sign_webhook(secret, given.get("webhook-id", ""), timestamp, body)
    age = (time.time() if now is None else now) - (int(timestamp) if re.fullmatch("[0-9]{1,15}", timestamp) else 0)
    signatures = given.get("webhook-signature", "").split(" ")
    if not abs(age) <= _AGE_MAX_S or not any(
        hmac.compare_digest(expected.encode(), signature.encode(errors="replace")) for signature in signatures
    ):
        raise CaucusError("bad_signature", "the webhook signature is invalid or has expired")
    return json.loads(body)
