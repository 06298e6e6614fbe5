"""Forwards a message as a new message of the user's own. The twin of clients/javascript/client/forward.js."""

import contextlib
import tempfile
from collections.abc import Mapping
from typing import Any, cast

from .checks import checked_id, checked_type, given
from .encoding import to_json
from .errors import CaucusError
from .files import FileCommands
from .sender import cid_or_new
from .types import Ack, Body, FileRef, UploadedFile

_BODY_BYTES_MAX = 16 * 1024
"""The server's limit on a message body. A streamed or imported message can be larger."""
_CID_BYTES_MAX = 60
"""The server accepts a `cid` of 64 bytes. That of an upload is the message's, with a suffix."""


def _check_message(message: Mapping[str, Any]) -> None:
    checked_type(message, Mapping, "message", "a dict, such as a `message` event")
    checked_type(message.get("body", {}), Mapping, 'message["body"]', "a dict")
    for file in checked_type(message.get("files", []), list | tuple, 'message["files"]', "a list"):
        checked_type(file, Mapping, 'each of message["files"]', "a dict with id, name and type")
        for field in "id", "name", "type":
            checked_type(file.get(field), str, f'the {field} of each of message["files"]', "a str")


class ForwardCommands(FileCommands):
    """The method `forward`."""

    async def forward(self, conv: str, message: Mapping[str, Any], *, cid: str | None = None) -> Ack:
        """Sends the text and the files of `message` to `conv`, as a new message of the user's own.

        The new message reveals nothing else of its source, and mentions nobody. Its body has `forwarded: True`,
        unless the user lacks the `custom` permission in `conv`, or the text leaves no room for it. The files are
        downloaded and uploaded again, so they count towards the user's quota, and outlive the original.

        After an error with `retry`, repeat the call with the same `cid`, of at most 60 bytes. It stores nothing twice.
        """
        checked_id(conv, "conv")
        _check_message(message)
        cid = cid_or_new(checked_type(cid, str | None, "cid", "a str"))
        if not 0 < len(cid.encode()) <= _CID_BYTES_MAX:
            raise ValueError(f"cid must have 1 to {_CID_BYTES_MAX} bytes")
        text = message.get("body", {}).get("text")
        plain: Body = {"text": text} if text and isinstance(text, str) else {}
        marked: Body = {**plain, "forwarded": True}
        originals = message.get("files", [])
        if not plain and not originals:
            raise CaucusError("bad_request", "the message has neither text nor files to forward")
        if len(to_json(plain)) > _BODY_BYTES_MAX:
            raise CaucusError("too_large", "the message is too long to forward")
        body = marked if len(to_json(marked)) <= _BODY_BYTES_MAX else plain
        fresh: list[str] = []
        try:
            files = [await self._copy_attachment(conv, file, f"{cid}.{i}", fresh) for i, file in enumerate(originals)]
            try:
                # Without `mentions`, the server would notify the users whom the text names.
                return await self.send(conv, body, cid=cid, mentions=[], files=files or None)
            except CaucusError as error:
                if error.code != "forbidden" or error.reason:
                    raise
            # Only the marker needs the permission `custom`.
            return await self.send(conv, plain, cid=cid, mentions=[], files=files or None)
        except CaucusError as error:
            # After a temporary error, the message may be stored, and a retry reuses the copies.
            for file_id in [] if error.retry else fresh:
                with contextlib.suppress(CaucusError):  # the server deletes the copy after a day
                    await self.cancel_upload(file_id)
            raise

    async def _copy_attachment(self, conv: str, file: UploadedFile, cid: str, fresh: list[str]) -> FileRef:
        """Adds to `fresh` the uploads that were incomplete before, so that no earlier attempt has attached them."""

        async def copy(file_id: str, name: str, type_: str | None, upload_cid: str) -> str:
            with tempfile.TemporaryFile() as content:
                # The server serves most types as application/octet-stream, but not those of thumbnails.
                served_type = await self._download(file_id, content)
                upload = await self._upload(conv, content, name, served_type if type_ is None else type_, upload_cid)
            if upload.is_fresh:
                fresh.append(upload.id)
            return upload.id

        ref = given(width=file.get("width"), height=file.get("height"), preview=file.get("preview"))
        ref["id"] = await copy(file["id"], file["name"], file["type"], cid)
        if "thumbnail" in file:
            try:
                ref["thumbnail"] = await copy(file["thumbnail"], "thumbnail", None, f"{cid}t")
            except CaucusError as error:
                if error.code != "message_not_found":
                    raise
        return cast(FileRef, ref)
