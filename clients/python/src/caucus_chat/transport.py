"""Sends one REST API request, and converts failures to CaucusError."""

import re
from typing import Any, cast
from urllib.parse import quote

import httpx

from .checks import checked_id
from .encoding import to_json
from .errors import CaucusError
from .node_list import NodeList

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
    wait = response.headers.get("Retry-After", "")
    return CaucusError(
        code,
        text,
        retry=(response.status_code == 429 or response.status_code >= 500) and code != "quota_exceeded",
        retry_after=float(wait) if wait.isdecimal() else 0,
        length=problem.get("err", problem).get("length"),
        reason=problem.get("reason"),
    )


def bearer(token: str) -> dict[str, str]:
    """Returns the `Authorization` header for a token or API key."""
    if not isinstance(token, str) or not re.fullmatch("[!-~]+", token):
        raise ValueError("the token or key is empty or contains whitespace or another invalid character")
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
        raise CaucusError(
            "cannot_connect", "the response is not JSON; check that the URL points to a Caucus server"
        ) from None
