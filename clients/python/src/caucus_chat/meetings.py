"""Creates and recognises links to meeting rooms. The twin of clients/javascript/client/meetings.js."""

import re
import secrets
from collections.abc import Mapping
from typing import Any

from .checks import checked_type

_ROOM_BYTES = 16


class MeetingLinks:
    """Methods for the server's `call-url` setting, which the `hello` response reports."""

    hello: dict[str, Any]

    def new_meeting_url(self) -> str | None:
        """Returns the URL of a new, unguessable room, or None without `call-url`. Send it in a message's text."""
        template: str | None = self.hello.get("call_url")
        return template.replace("{room}", secrets.token_hex(_ROOM_BYTES)) if template else None

    def meeting_url_of(self, message: Mapping[str, Any]) -> str | None:
        """Returns the first word of the message's text that `new_meeting_url` could have returned, or None."""
        text = checked_type(message, Mapping, "message", "a dict").get("body", {}).get("text")
        start, _, end = self.hello.get("call_url", "").partition("{room}")
        if not start or not isinstance(text, str):
            return None
        # Only hexadecimal digits are safe in every part of a URL, including the host.
        url = re.compile(f"{re.escape(start)}[0-9a-f]{{{2 * _ROOM_BYTES}}}{re.escape(end)}")
        return next(filter(url.fullmatch, text.split()), None)
