"""Resumable uploads (tus) and downloads. Shared by `CaucusClient` and `CaucusServer`."""

import asyncio
import base64
import io
import mimetypes
from abc import abstractmethod
from contextlib import AbstractAsyncContextManager, aclosing
from typing import BinaryIO

import httpx

from .checks import checked_file, checked_id, checked_type, given
from .commands import Commands
from .errors import CaucusError, report_retry, retry_wait
from .node_list import network_errors
from .sender import cid_or_new
from .transport import Access, error_of

_CHUNK_BYTES = 1024 * 1024
"""The largest request body that nginx accepts by default."""
_FAILURES_MAX = 10


class _Upload:
    def __init__(self, content: BinaryIO, metadata: dict[str, str]) -> None:
        self._content = content
        self._size = content.seek(0, io.SEEK_END)
        self._metadata = ",".join(
            f"{key} {base64.b64encode(value.encode()).decode()}" for key, value in metadata.items()
        )
        self.id = ""
        self.is_fresh = (
            False  # whether any content was sent; an earlier upload with the same `cid` may have sent it all
        )

    async def resume(self, access: Access) -> None:
        """Starts the upload, or resumes it from the server's offset."""
        if self.id:
            offset = int((await self._send(access, "HEAD", {}))["Upload-Offset"])
        else:
            response = await self._send(
                access, "POST", {"Upload-Length": str(self._size), "Upload-Metadata": self._metadata}
            )
            self.id, offset = response["Location"].rpartition("/")[2], int(response.get("Upload-Offset", 0))
        while offset < self._size:
            self.is_fresh = True
            self._content.seek(offset)
            chunk = await asyncio.to_thread(self._content.read, min(_CHUNK_BYTES, self._size - offset))
            if not chunk:
                raise ValueError("the file was truncated during the upload")
            response = await self._send(
                access,
                "PATCH",
                {"Upload-Offset": str(offset), "Content-Type": "application/offset+octet-stream"},
                chunk,
            )
            offset = int(response["Upload-Offset"])

    async def _send(self, access: Access, method: str, headers: dict[str, str], chunk: bytes = b"") -> httpx.Headers:
        nodes, common = access
        response = await nodes.send(
            method,
            f"uploads/{self.id}".rstrip("/"),
            repeat=True,
            content=chunk,
            headers={"Tus-Resumable": "1.0.0", **common, **headers},
        )
        if response.is_success:
            return response.headers
        error = error_of(response)
        if self.id and response.status_code in (404, 409, 423):
            error.retry = True
        if response.status_code == 404:  # the node with the partial upload is down, so start again
            self.id = ""
        raise error


class FileCommands(Commands):
    """Methods for attachments and avatars."""

    @abstractmethod
    def _access(self) -> AbstractAsyncContextManager[Access]:
        """Provides the node list and headers for HTTP requests as this client's user."""

    async def upload(self, conv: str | None, content: bytes | BinaryIO, *, name: str, type: str | None = None) -> str:
        """Uploads an attachment for one message in `conv`, or the user's avatar if `conv` is None.

        Returns the file id once the file is stored durably. Attach it with `send(..., files=[{"id": id}])`. A file
        object must be seekable. `type` is guessed from `name` by default. Resumes after a lost connection, and gives
        up after ten failures.
        """
        checked_type(name, str | None, "name", "a str")
        checked_type(type, str | None, "type", "a str")
        file = io.BytesIO(content) if isinstance(content, bytes) else checked_file(content, "content", "seek")
        return (await self._upload(conv, file, name, type or mimetypes.guess_type(name)[0], cid_or_new())).id

    async def _upload(self, conv: str | None, content: BinaryIO, name: str, type_: str | None, cid: str) -> _Upload:
        conv = None if conv is None else checked_id(conv, "conv")
        upload = _Upload(content, given(conv=conv, cid=cid, filename=name, filetype=type_ or None))
        tries = 0
        while True:
            tries += 1
            try:
                async with self._access() as access:
                    await upload.resume(access)
                    return upload
            except CaucusError as error:
                if not error.retry or tries == _FAILURES_MAX:
                    raise
                report_retry(error)
                await asyncio.sleep(retry_wait(error, tries))

    async def download(self, file_id: str, into: BinaryIO) -> None:
        """Downloads a file to `into`. Does not resume, so `into` may hold partial data after a CaucusError."""
        await self._download(file_id, checked_file(into, "into", "write"))

    async def _download(self, file_id: str, into: BinaryIO) -> str:
        """Returns the MIME type with which the server has served the file."""
        links = (await self.file_links([checked_id(file_id, "file_id")]))["links"]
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
                return str(response.headers.get("Content-Type", ""))
