"""Sends one REST API request, and converts failures to CaucusError."""

import re
from typing import Any, cast
from urllib.parse import quote

import httpx

from .checks import Token, checked_id, checked_token
from .encoding import to_json
from .errors import CaucusError
from .node_list import NodeList

_CHECK_URL = "check that the URL is the base URL of a Caucus server, without /api/v1"

Access = tuple[NodeList, dict[str, str]]
"""The node list, and extra headers for each request."""


def path_of(*parts: str) -> str:
    """Joins ids into a URL path, validating and escaping them to prevent path traversal."""
    return "/".join(quote(checked_id(part), safe="") for part in parts)


def error_of(response: httpx.Response) -> CaucusError:
    try:
        problem = response.json()
        code, text = problem["code"], problem.get("detail", "")
    except (ValueError, TypeError, KeyError):
        problem = {}
        code, text = "unavailable", f"the server responded with HTTP {response.status_code}"
    # An upload's HEAD request gets a 404 without an error code after a failover.
    has_no_route = response.status_code in (404, 405) and response.request.method != "HEAD"
    if response.is_redirect or (has_no_route and code in ("unavailable", "bad_request")):
        text += f"; {_CHECK_URL}"
    wait = response.headers.get("Retry-After", "")
    return CaucusError(
        code,
        text,
        retry=(response.status_code == 429 or response.status_code >= 500) and code != "quota_exceeded",
        retry_after=float(wait) if wait.isdecimal() else 0,
        length=problem.get("err", problem).get("length"),
        reason=problem.get("reason"),
    )


def bearer(token: Token) -> dict[str, str]:
    """Returns the `Authorization` header for a token or API key."""
    token = checked_token(token)
    if not re.fullmatch("[!-~]+", token):
        raise ValueError("the token or key contains whitespace or another invalid character")
    return {"Authorization": f"Bearer {token}"}


async def send_request(
    access: Access, method: str, path: str, fields: dict[str, Any], *, repeat: bool
) -> dict[str, Any]:
    """Sends `fields` as query parameters for GET, and otherwise as JSON. Returns the response body.

    `repeat` allows retrying on another node after a failure.
    """
    nodes, headers = access
    if method == "GET":
        response = await nodes.send(method, path, repeat=repeat, params=fields, headers=headers)
    else:
        response = await nodes.send(
            method, path, repeat=repeat, content=to_json(fields), headers=headers | {"Content-Type": "application/json"}
        )
    if not response.is_success:
        raise error_of(response)
    try:
        return cast(dict[str, Any], response.json())
    except ValueError:
        raise CaucusError("cannot_connect", f"the response is not JSON; {_CHECK_URL}") from None
