"""Derives the REST API and WebSocket URLs from a server URL, so that all entry points accept the same forms."""

import contextlib
import re
from collections.abc import Iterable
from urllib.parse import SplitResult, urlsplit

from .checks import checked_type

Urls = str | Iterable[str]
"""The URL of one node, or the URLs of several nodes in the same cluster."""

# The error omits the value, which is a secret if the caller has swapped the URL and the token.
_MALFORMED = "url must look like http://127.0.0.1:8080 or https://host.example/chat"


def url_list(urls: Urls) -> list[str]:
    """Returns the `url` argument as a non-empty list."""
    values = list(urls) if isinstance(urls, Iterable) and not isinstance(urls, str) else [urls]
    if not values:
        raise ValueError("url must not be an empty list")
    return [checked_type(url, str, "url", "a str or a list of str") for url in values]


def _parse(url: str) -> SplitResult:
    """Parses a URL, converts its scheme to HTTP(S), and reduces its path to the path prefix."""
    with contextlib.suppress(ValueError):
        parts = urlsplit(url)
        if re.fullmatch(r"(?i)(http|ws)s?://[^\s#]+", url.strip()) and parts.hostname and parts.port != 0:
            prefix = parts.path.rstrip("/").removesuffix("/ws").rstrip("/")
            return parts._replace(scheme=parts.scheme.replace("ws", "http"), path=prefix)
    raise ValueError(_MALFORMED)


def http_url(url: str) -> str:
    """Returns the base URL for HTTP requests, without a trailing slash. Only a WebSocket URL may have a query."""
    parts = _parse(url)
    if "@" in parts.netloc or (parts.query and not url.startswith("ws")):
        raise ValueError(_MALFORMED)
    return parts._replace(query="").geturl()


def socket_url(url: str) -> str:
    """Returns the URL of the WebSocket endpoint."""
    parts = _parse(url)
    return parts._replace(scheme=parts.scheme.replace("http", "ws"), path=f"{parts.path}/ws").geturl()


def printable_url(url: object) -> str:
    """Returns a URL without its credentials and query, for error messages."""
    return re.sub(r"(?<=//)[^/]*@|\?.*", "", str(url))
