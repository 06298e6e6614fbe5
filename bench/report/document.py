"""Replaces the tables in docs/internals/scaling.md by those of a run."""

import sys

from curves import all_curves
from figures import SPREAD_NODES, number
from plots import exponent
from tables import figure_rows, peer_rows


def curve_rows(run):
    yield "metric", "sizes", "measured", "grows as"
    for _, x_name, y_name, series in all_curves(run):
        for name, points in series.items():
            points = [(x, y) for x, y in points if y > 0]
            if len(points) > 1:
                yield (
                    f"{name}, {y_name}".removesuffix(", "),
                    ", ".join(number(x) for x, _ in points) + " " + x_name,
                    ", ".join(number(y) for _, y in points),
                    f"x^{exponent(points):.2f}",
                )


def peers_in_short(run):
    """Returns the table that compares chat servers, without the guarantees that bench/peers/README.md lists."""
    rows = [row[:6] + row[8:9] for row in peer_rows(run)]
    rows[0] = rows[0][:-1] + ("CPU per delivery, 1000 users, 20 messages per second",)
    return rows


def measured(run, *path):
    value = run.get(*path)
    if value is None:
        sys.exit(f"this run lacks {' '.join(path)}; no document was changed")
    return value


def day_rows(run):
    yield "", "concurrent users per core", "all runs", "memory"
    for name, part in (("one node", "day-1"), ("three nodes", "day-3")):
        yield (
            name,
            f"**{number(measured(run, part, 'users'))}**",
            " / ".join(map(number, measured(run, part, "runs"))),
            f"{number(measured(run, part, 'server', 'rss_bytes') / 1e6)} MB",
        )


def need_rows(run, users):
    """Estimates the resources for USERS from the three-node `day` run, with the
    assumptions of scaling.md."""
    online, nodes = users / 10, max(SPREAD_NODES)
    cpu = ("server", "cpu_us_per_unit")
    people = measured(run, "day-3", "users")
    memory = measured(run, "day-3", "server", "rss_bytes") / people
    growth = measured(run, f"spread-2000x100-{nodes}", *cpu) / measured(run, "spread-2000x100-3", *cpu)
    yield "item", "unit cost", "total"
    yield (f"{number(online)} concurrent users", f"{number(people)} per core", f"{number(online / people)} cores")
    yield (
        f"with the cost of a message on {nodes} nodes instead of 3",
        f"{growth:.2f} times",
        f"{number(online / people * growth)} cores",
    )
    yield (
        "memory, with the caches of small nodes",
        f"{number(memory / 1e3)} KB",
        f"{number(memory * online / 1e9)} GB",
    )
    yield (
        "disk, three replicas",
        f"200 bytes (the benchmark's text compresses to {number(packed(run))})",
        f"{users * 40 * 200 * 3 / 1e9:,.0f} GB a day",
    )


def packed(run):
    most = run.largest("start")
    return measured(run, f"start-{most}", "bytes") / (most or 1)


def with_table(text, heading, rows):
    """Returns TEXT with the first table after HEADING replaced by ROWS."""
    head, rest = text.split(f"\n## {heading}\n", 1)
    lines = rest.split("\n")
    first = next(i for i, line in enumerate(lines) if line.startswith("|"))
    last = next(i for i, line in enumerate(lines[first:], first) if not line.startswith("|"))
    rows = ["| " + " | ".join(cell.strip() for cell in row) + " |" for row in rows]
    rows.insert(1, "|" + "---|" * (rows[0].count("|") - 1))
    return f"{head}\n## {heading}\n" + "\n".join(lines[:first] + rows + lines[last:])


def document(text, run):
    for heading, rows in (
        ("Concurrent users per core", day_rows(run)),
        ("Benchmark results", figure_rows(run)),
        ("Other servers", peers_in_short(run)),
        ("How cost grows", curve_rows(run)),
        ("Estimate for ten million users", need_rows(run, 10e6)),
        ("Estimate for a hundred million users", need_rows(run, 100e6)),
    ):
        text = with_table(text, heading, rows)
    return text


def document_files(root, run):
    """Returns {path: new text} for the checkout ROOT."""
    scaling, readme = root / "docs/internals/scaling.md", root / "README.md"
    return {
        scaling: document(scaling.read_text("utf-8"), run),
        readme: with_table(readme.read_text("utf-8"), "How fast", day_rows(run)),
    }
