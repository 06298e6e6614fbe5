#!/usr/bin/env python3
"""Fails if the version of an SDK or the Helm chart differs from CMakeLists.txt.

Usage: version.py [--update]

npm, pip and Helm need the number in their own files. --update writes it there.
"""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
COPIES = [
    "clients/javascript/package.json",
    "clients/python/pyproject.toml",
    "examples/marketplace/package-lock.json",
    "deploy/helm/caucus/Chart.yaml",
]


def main():
    version = re.search(r"set\(CAUCUS_VERSION (\S+)\)", (ROOT / "CMakeLists.txt").read_text())[1]
    for name in COPIES:
        text = (ROOT / name).read_text()
        found = re.search(r'(?:"caucus-chat",?|name: caucus)\s+"?version"? ?[:=] "(.*)"', text)
        if "--update" in sys.argv:
            (ROOT / name).write_text(text[: found.start(1)] + version + text[found.end(1) :])
        elif found[1] != version:
            sys.exit(f"{name} has version {found[1]} instead of {version}: run scripts/check/version.py --update")


if __name__ == "__main__":
    main()
