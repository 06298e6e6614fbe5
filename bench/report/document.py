"""Generates the published tables of `./dev bench --day` and `./dev bench --goals`."""

import sys

from figures import GOALS, number
from tables import rows_of_figures, with_unit

DAY_PARTS = {"one node": "day-1", "three nodes": "day-3"}
# The results that the README shows. The sizing guide shows all others.
README_ROWS = ("concurrent users", "delivery p99", "peak memory")


def measured(run, *path):
    value = run.get(*path)
    if value is None:
        sys.exit(f"this run lacks {' '.join(path)}; no document was changed")
    return value


def day_rows(run):
    yield "", "concurrent users per core", "delivery p99", "CPU utilisation", "peak memory"
    for name, part in DAY_PARTS.items():
        values = {row["name"]: row["value"] for row in measured(run, part, "rows")}
        users, p99, memory = (values[row] for row in README_ROWS)
        cpu = 100 * measured(run, part, "server", "cpu_share")
        yield name, f"**{number(users)}**", f"{p99:.0f} ms", f"{cpu:.0f} %", f"{number(memory)} MB"


def sizing_rows(run):
    yield "", *DAY_PARTS
    for pair in zip(*(measured(run, part, "rows") for part in DAY_PARTS.values())):
        if pair[0]["name"] not in README_ROWS:
            yield pair[0]["name"], *(with_unit(row["value"], row.get("unit", "")) for row in pair)


def count_rows(run):
    yield "figure", "measured", "goal", "met"
    for row in measured(run, "day-counts", "rows"):
        # The sizing guide has the serial share, whose goal applies to a node at its capacity.
        if "max" in row and not row["name"].startswith("serial share"):
            yield row["name"], number(row["value"]), f"<= {row['max']}", "yes" if row["value"] <= row["max"] else "no"


def goal_rows(run):
    """Returns a row for every goal, even if the run lacks its result."""
    return rows_of_figures(figure for part in GOALS for figure in part(run) if figure.goal)


def with_table(text, heading, rows):
    """Returns TEXT with the first table after HEADING replaced by ROWS."""
    head, rest = text.split(f"\n## {heading}\n", 1)
    lines = rest.split("\n")
    first = next(i for i, line in enumerate(lines) if line.startswith("|"))
    last = next(i for i, line in enumerate(lines[first:], first) if not line.startswith("|"))
    rows = ["| " + " | ".join(cell.strip() for cell in row) + " |" for row in rows]
    rows.insert(1, "|" + "---|" * (rows[0].count("|") - 1))
    return f"{head}\n## {heading}\n" + "\n".join(lines[:first] + rows + lines[last:])


# Maps each file of raw results to its tables, as (page, heading, rows).
DAY_FILE, GOALS_FILE = "docs/internals/measured_day.json", "docs/internals/measured.json"
TABLES = {
    DAY_FILE: (
        ("README.md", "How fast", day_rows),
        ("docs/guides/sizing.md", "Measured", sizing_rows),
        ("docs/internals/scaling.md", "Work per user", count_rows),
    ),
    GOALS_FILE: (("docs/internals/scaling.md", "Performance goals", goal_rows),),
}


def results_file(run):
    """Returns the file in which RUN is published."""
    return DAY_FILE if any(name.startswith("day-") for name in run.measured) else GOALS_FILE


def document_files(root, run):
    """Returns {path: new text} for the checkout ROOT."""
    return {
        root / page: with_table((root / page).read_text("utf-8"), heading, rows(run))
        for page, heading, rows in TABLES[results_file(run)]
    }
