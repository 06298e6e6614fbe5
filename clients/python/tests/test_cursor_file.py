"""CursorFile never loses a cursor silently."""

import pathlib
import tempfile
import unittest
from unittest import mock

from caucus_chat import CursorFile


class CursorFileTest(unittest.TestCase):
    def test_a_failed_save_keeps_the_old_cursor_and_an_empty_file_is_an_error(self):
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "cursor")
        cursor = CursorFile(path)
        self.assertIsNone(cursor.load())
        cursor.save("old")
        with mock.patch("os.fsync", side_effect=OSError):
            self.assertRaises(OSError, cursor.save, "new")
        self.assertEqual(cursor.load(), "old")
        path.write_text("")
        self.assertRaises(ValueError, cursor.load)
