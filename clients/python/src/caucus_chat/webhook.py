"""Signatures of webhooks, as https://www.standardwebhooks.com says."""

import hashlib
import hmac
import json
import re
import time
from base64 import b64decode, b64encode
from collections.abc import Mapping
from typing import Any

from .errors import CaucusError

_AGE_MAX_S = 300
"""Older or newer requests are refused, so that nobody can repeat them."""
_SECRET = re.compile(r"(?:whsec_)?([A-Za-z0-9+/]{32,}={0,2})")
"""At least 24 bytes, as the standard says. Anybody could sign with an empty
secret."""


def _key_of(secret: str) -> bytes:
    found = isinstance(secret, str) and _SECRET.fullmatch(secret.strip())
    if not found:
        raise ValueError(
            "the webhook's secret is empty or malformed; only the first `caucus admin webhook add` prints it"
        )
    return b64decode(found[1])


def sign_webhook(secret: str, id: str, timestamp: int | str, body: str | bytes) -> str:
    """Returns the header `webhook-signature`, for tests of your receiver."""
    key = _key_of(secret)
    text = body.encode() if isinstance(body, str) else body
    signed = f"{id}.{timestamp}.".encode(errors="replace") + text
    digest = hmac.digest(key, signed, hashlib.sha256)
    return f"v1,{b64encode(digest).decode()}"


def verify_webhook(secret: str, headers: Mapping[str, str], body: str | bytes, *, now: float | None = None) -> Any:
    """Returns the content of a webhook.

    Raises a CaucusError `bad_signature` if Caucus has not sent it just now.
    `body` is the text or the bytes as they arrived, not parsed. Raises a
    ValueError if the secret is empty or malformed.
    """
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
