#!/usr/bin/env python3
"""Turns Debian's table of emoji codes into the rows of a C++ array.

Usage: emoji_codes.py emoji_codemap.go OUTPUT.inc. net/slack/emoji_codes.cpp includes
the result (docs/internals/decisions/0038).
"""
import pathlib
import re
import sys

# `":tada:": "\U0001f389",`. Go and C++ have the same escapes.
ROW = re.compile(r'^\s*":([a-z0-9_+-]+):":\s*"((?:\\[uU][0-9a-f]+|[#*0-9])+)",$',
                 re.MULTILINE)
ROWS_MIN = 1000


def main(source, output):
    rows = dict(ROW.findall(pathlib.Path(source).read_text(encoding="utf-8")))
    if len(rows) < ROWS_MIN:
        sys.exit(f"error: found only {len(rows)} emoji codes in {source}")
    pathlib.Path(output).write_text(
        "".join(f'{{"{code}", "{rows[code]}"}},\n' for code in sorted(rows)))


if __name__ == "__main__":
    main(*sys.argv[1:])
