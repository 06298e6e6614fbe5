"""Stores a cursor so that it survives a crash."""

import os
import pathlib


class CursorFile:
    """Stores a feed cursor, or `CaucusClient.position`, in a file atomically.

    After a crash, the file has the old cursor or the new one. The class also writes
    `PATH.tmp`. Give each process its own file.
    """

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self._path = pathlib.Path(path)

    def load(self) -> str | None:
        """Returns the cursor, or None if the file does not exist.

        Raises a ValueError if the file is empty and an OSError if it is unreadable,
        because starting without the cursor would skip events.
        """
        try:
            cursor = self._path.read_text("utf-8").strip()
        except FileNotFoundError:
            return None
        if not cursor:
            raise ValueError(f"{self._path} is empty. Delete it to start without a cursor, which may skip events.")
        return cursor

    def save(self, cursor: str) -> None:
        """Blocks until the cursor is on disk."""
        if not cursor or not isinstance(cursor, str):
            raise TypeError("the cursor must be a non-empty str")
        with open(f"{self._path}.tmp", "w", encoding="utf-8") as file:
            file.write(cursor)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, self._path)
        if os.name == "posix":  # Windows cannot sync a directory
            directory = os.open(self._path.parent, os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)
