"""Chooses the node for each request over HTTP, and moves on when that node is dead
or hangs (decision 0110)."""

import asyncio
import contextlib
import re
import ssl
from collections.abc import Iterable, Iterator
from typing import Any

import httpx

from .errors import CaucusError

WAIT_S = 30
"""How long a request for events waits for the next one. Caucus allows no more."""
_ANSWER_S = WAIT_S + 15.0
"""Longer than Caucus works on a request."""
_PROBE_TIMEOUT_S = 2.0
"""A node that has not answered /readyz by then counts as dead."""
_PROBE_INTERVAL_S = 3.0
"""How often a request that has no answer yet probes its node."""
_NODE_FAILURES = (502, 503, 504)
"""The node cannot serve the request, or its proxy cannot reach it."""

Urls = str | Iterable[str]
"""The address of a node, or those of several nodes of one cluster."""


def _checked_url(url: str) -> str:
    """Returns the node's address without a slash at its end."""
    if not re.fullmatch(r"https?://[^\s/?#@]+(/[^\s?#]*)?", url):
        raise ValueError("url must look like http://127.0.0.1:8080 or https://host.example/chat")
    return url.rstrip("/")


@contextlib.contextmanager
def network_errors() -> Iterator[None]:
    """Turns a failure of the connection into a CaucusError."""
    try:
        yield
    except (httpx.TransportError, ssl.SSLError) as error:
        raise CaucusError.from_network(error, lasting=isinstance(error, httpx.LocalProtocolError)) from error


class NodeList:
    """Connections to the API of some nodes. The caller closes them."""

    def __init__(self, urls: Urls, headers: dict[str, str], transport: httpx.AsyncBaseTransport | None = None) -> None:
        # Requests go to the first one.
        self._urls = [_checked_url(url) for url in ([urls] if isinstance(urls, str) else urls)]
        if not self._urls:
            raise ValueError("the list of URLs is empty")
        self._http = httpx.AsyncClient(timeout=_ANSWER_S, transport=transport, headers=headers)
        # Requests that hang can fill a pool, so probes have their own.
        self._probes = self._http if len(self._urls) == 1 else httpx.AsyncClient(transport=transport)

    async def aclose(self) -> None:
        await self._http.aclose()
        await self._probes.aclose()

    async def send(self, method: str, path: str, *, repeat: bool, **options: Any) -> httpx.Response:
        """Sends a request. `options` are `stream`, and those of `httpx.Request`.

        With `repeat`, tries each node at most once. Without it, looks for a ready
        node first, because a failure does not tell whether the request has arrived.
        Raises a CaucusError if no node answers.
        """
        if len(self._urls) > 1:
            if repeat:
                return await self._try_each(method, path, options)
            if ready := await self._find_ready(self._urls[0]):
                self._urls.sort(key=lambda url: url != ready)
        return await self._send_to(self._urls[0], method, path, **options)

    async def _try_each(self, method: str, path: str, options: dict[str, Any]) -> httpx.Response:
        response = None
        errors = []
        for url in list(self._urls):
            try:
                response = await self._watch(url, asyncio.create_task(self._send_to(url, method, path, **options)))
                if response.status_code not in _NODE_FAILURES:
                    break
            except CaucusError as error:
                errors.append(error)
            self._urls.remove(url)
            self._urls.append(url)
        if response is None:
            raise max(errors, key=lambda error: error.retry)
        return response

    async def _send_to(
        self, url: str, method: str, path: str, *, stream: bool = False, **options: Any
    ) -> httpx.Response:
        request = self._http.build_request(method, f"{url}/api/v1/{path}", **options)
        with network_errors():
            response = await self._http.send(request, stream=stream)
            if not response.is_success:
                await response.aread()
        return response

    async def _watch(self, url: str, attempt: asyncio.Task[httpx.Response]) -> httpx.Response:
        """Gives `attempt` up when another node is ready and `url` is not. A timeout
        could not tell a node that hangs from a long poll or a slow network."""
        try:
            while True:
                await asyncio.wait([attempt], timeout=_PROBE_INTERVAL_S)
                ready = None if attempt.done() else await self._find_ready(url)
                if attempt.done():
                    return attempt.result()
                if ready not in (url, None):
                    raise CaucusError.disconnected()
        finally:
            attempt.cancel()

    async def _find_ready(self, first: str) -> str | None:
        for url in dict.fromkeys([first, *self._urls]):
            with contextlib.suppress(CaucusError), network_errors():
                response = await self._probes.get(f"{url}/readyz", timeout=_PROBE_TIMEOUT_S)
                if response.is_success:
                    return url
        return None
