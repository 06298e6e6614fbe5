"""Replaces the tables in docs/internals/scaling.md by those of a run."""

import sys

from curves import all_curves
from figures import number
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
    yield "", "concurrent users per core", "delivery p99", "CPU utilisation", "memory"
    for name, part in (("one node", "day-1"), ("three nodes", "day-3")):
        yield (
            name,
            f"**{number(measured(run, part, 'users'))}**",
            f"{measured(run, part, 'delivery', 'p99_us') / 1000:.0f} ms",
            f"{100 * measured(run, part, 'server', 'cpu_share'):.0f} %",
            f"{number(measured(run, part, 'server', 'rss_bytes') / 1e6)} MB",
        )


def sizing_rows(run):
    yield "", "one node", "three nodes"
    for pair in zip(*(run.get(part, "rows") or [] for part in ("day-1", "day-3"))):
        yield pair[0]["name"], *(f"{number(row['value'])} {row.get('unit', '')}" for row in pair)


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
        ("Concurrent users per core", sizing_rows(run)),
        ("Benchmark results", figure_rows(run)),
        ("Other servers", peers_in_short(run)),
        ("How cost grows", curve_rows(run)),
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
