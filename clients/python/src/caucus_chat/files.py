"""Uploads with tus, and downloads. Both classes share them."""

import asyncio
import base64
import io
import mimetypes
from abc import abstractmethod
from contextlib import AbstractAsyncContextManager, aclosing
from typing import BinaryIO

import httpx

from .checks import checked_id, given
from .commands import Commands
from .errors import CaucusError, retry_wait
from .node_list import network_errors
from .sender import cid_or_new
from .transport import Access, error_of

_CHUNK_BYTES = 1024 * 1024
"""By default, nginx takes no larger body."""
_FAILURES_MAX = 10


class _Upload:
    def __init__(self, content: BinaryIO, metadata: dict[str, str]) -> None:
        self._content = content
        self._size = content.seek(0, io.SEEK_END)
        self._metadata = ",".join(
            f"{key} {base64.b64encode(value.encode()).decode()}" for key, value in metadata.items()
        )
        self._id = ""

    async def resume(self, access: Access) -> str:
        """Sends what the node lacks. Returns the file's id."""
        if self._id:
            offset = int((await self._send(access, "HEAD", {}))["Upload-Offset"])
        else:
            answer = await self._send(
                access, "POST", {"Upload-Length": str(self._size), "Upload-Metadata": self._metadata}
            )
            self._id, offset = answer["Location"].rpartition("/")[2], 0
        while offset < self._size:
            self._content.seek(offset)
            chunk = await asyncio.to_thread(self._content.read, min(_CHUNK_BYTES, self._size - offset))
            if not chunk:
                raise ValueError("the file was truncated during the upload")
            answer = await self._send(
                access,
                "PATCH",
                {"Upload-Offset": str(offset), "Content-Type": "application/offset+octet-stream"},
                chunk,
            )
            offset = int(answer["Upload-Offset"])
        return self._id

    async def _send(self, access: Access, method: str, headers: dict[str, str], chunk: bytes = b"") -> httpx.Headers:
        nodes, common = access
        response = await nodes.send(
            method,
            f"uploads/{self._id}".rstrip("/"),
            repeat=True,
            content=chunk,
            headers={"Tus-Resumable": "1.0.0", **common, **headers},
        )
        if response.is_success:
            return response.headers
        error = error_of(response)
        if self._id and response.status_code in (404, 409, 423):
            error.retry = True
        if response.status_code == 404:  # the node with the first part has died
            self._id = ""
        raise error


class FileCommands(Commands):
    """Files of messages, and avatars."""

    @abstractmethod
    def _access(self) -> AbstractAsyncContextManager[Access]:
        """Reaches a node over HTTP, as the user of this object."""

    async def upload(self, conv: str | None, content: bytes | BinaryIO, *, name: str, type: str | None = None) -> str:
        """Uploads a file for one message in `conv`, or with None for the user's
        avatar. Returns its id once it is durable: `send(..., files=[{"id": id}])`.

        An open file must be able to seek. `type` defaults to a guess from `name`.
        Continues after a lost connection, and gives up at the tenth failure.
        """
        upload = _Upload(
            io.BytesIO(content) if isinstance(content, bytes) else content,
            given(
                conv=None if conv is None else checked_id(conv, "conv"),
                cid=cid_or_new(),
                filename=name,
                filetype=type or mimetypes.guess_type(name)[0],
            ),
        )
        tries = 0
        while True:
            tries += 1
            try:
                async with self._access() as access:
                    return await upload.resume(access)
            except CaucusError as error:
                if not error.retry or tries == _FAILURES_MAX:
                    raise
                await asyncio.sleep(retry_wait(error, tries))

    async def download(self, file_id: str, into: BinaryIO) -> None:
        """Writes a file's bytes to `into`. Does not resume: after a CaucusError,
        `into` may have a part of them."""
        links = (await self.file_links([file_id]))["links"]
        if not links:
            raise CaucusError("message_not_found", "file not found")
        path = links[0]["path"].removeprefix("/api/v1/")
        with network_errors():
            async with (
                self._access() as (nodes, _),
                aclosing(await nodes.send("GET", path, repeat=True, stream=True)) as response,
            ):
                if not response.is_success:
                    raise error_of(response)
                async for chunk in response.aiter_bytes(_CHUNK_BYTES):
                    await asyncio.to_thread(into.write, chunk)
