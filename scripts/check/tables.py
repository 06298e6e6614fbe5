#!/usr/bin/env python3
"""Checks that storage_format.md shows the tables as table_list.hpp declares them.

With --update, regenerates all columns except the hand-written notes.
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/storage_format.md"
HEAD = "| Table | Key suffix | Row | Cleanup | Notes |\n|---|---|---|---|---|\n"


def describe_rule(owner, rule):
    rule = re.sub(r"\.since\([\w:]+\)", "", rule)
    rule = re.sub(r"with\(data_table::(\w+)\)", r"with `\1`", rule)
    rule = re.sub(r"^by_(handler|command)", "by the state machine", rule).replace("by_sweep", "by the sweep")
    rule = re.sub(r'\.except\("(.*)"\)', r" (kept: \1)", rule)
    rule = re.sub(r'\("(.*)"\)', r" (\1)", rule)
    return f"*{owner.replace('_', ' ')}:* {rule}"


def describe_tables(notes):
    source = (ROOT / "storage/format/table_list.hpp").read_text()
    for number, name, row, key, rest in re.findall(
        r"^CAUCUS_TABLE\((\d+), (\w+), (\w+),\s+\((.*?)\),(.*?\))$", source, re.M | re.S
    ):
        rules = [
            describe_rule(*rule)
            for rule in re.findall(r"\.(\w+) = (.*)[,)]$", rest, re.M)
            if rule[0] not in ("of_shard", "purge")
        ]
        cells = [f"{number} {name}", key and f"`{key}`", f"`{row}`", "<br>".join(rules), notes.get(number, "")]
        yield f"| {' | '.join(cells)} |\n"


def main():
    page = PAGE.read_text()
    shown = re.search(re.escape(HEAD) + r"((?:\|.*\n)*)", page)[1]
    declared = "".join(describe_tables(dict(re.findall(r"^\| (\d+) .*\| (.*) \|$", shown, re.M))))
    if "--update" in sys.argv:
        PAGE.write_text(page.replace(HEAD + shown, HEAD + declared))
    elif shown != declared:
        sys.exit(f"{PAGE.relative_to(ROOT)} is out of date: run scripts/check/tables.py --update")


if __name__ == "__main__":
    main()
