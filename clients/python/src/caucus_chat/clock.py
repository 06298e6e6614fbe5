"""Estimates the server's time, because this machine's clock may be wrong."""

import base64
import json
import time


class ServerClock:
    """Follows this machine's clock until `adjust` is called with a JWT."""

    def __init__(self) -> None:
        self._offset_s = 0.0

    def adjust(self, token: str, left_s: int | None) -> None:
        """`left_s` is the token's remaining lifetime according to the server. An API key has no expiry time."""
        try:
            claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
            self._offset_s = claims["exp"] - left_s - time.time()
        except LookupError, TypeError, ValueError:
            pass

    def now_ms(self) -> int:
        return round((time.time() + self._offset_s) * 1000)
