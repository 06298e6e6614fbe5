"""Replaces the tables in docs/internals/scaling.md by those of a run."""
import sys

from curves import all_curves
from figures import number
from plots import exponent
from tables import figure_rows, peer_rows


def curve_rows(run):
    yield "what", "from", "measured", "grows as"
    for _, x_name, y_name, series in all_curves(run):
        for name, points in series.items():
            points = [(x, y) for x, y in points if y > 0]
            if len(points) > 1:
                yield (f"{name}, {y_name}".removesuffix(", "),
                       ", ".join(number(x) for x, _ in points) + " " + x_name,
                       ", ".join(number(y) for _, y in points),
                       f"x^{exponent(points):.2f}")


def peers_in_short(run):
    """The peers' rows without their guarantees, which bench/peers/README.md
    has."""
    rows = [row[:6] + row[8:9] for row in peer_rows(run)]
    rows[0] = rows[0][:-1] + ("the same, 1000 people, 20 sends a second",)
    return rows


def measured(run, *path):
    value = run.get(*path)
    if value is None:
        sys.exit(f"this run lacks {' '.join(path)}; no document was changed")
    return value


def need_rows(run, users, nodes):
    """Estimates what USERS cost on about NODES nodes, with the assumptions of
    scaling.md. NODES is a size that spread.sh measures."""
    sessions, sends, hearers, storm_s = users / 10, users * 0.0014, 5, 300
    cpu = ("server", "cpu_us_per_unit")
    memory = measured(run, "idle", "rss_bytes_per_session")
    pings = measured(run, "idle", *cpu)
    send = measured(run, "cluster-5-people", *cpu) * hearers
    send *= (measured(run, f"spread-2000x100-{nodes}", *cpu)
             / measured(run, "spread-2000x100-5", *cpu))
    delivery = measured(run, "fanout-1000", *cpu)
    back = measured(run, "storm", *cpu)
    yield "what", "cost of one", "in all"
    yield ("idle sessions, memory", f"{number(memory)} bytes",
           f"{memory * sessions / 2**30:.1f} GiB")
    rows = (("their pings", pings, "us a second", sessions),
            ("messages, each with five deliveries and the five marks that it came",
             send, f"us on {nodes} nodes together", sends),
            ("waking the sockets that were idle", delivery, "us a delivery",
             sends * hearers),
            ("everybody comes back within five minutes", back, "us",
             sessions / storm_s))
    for what, cost, unit, times in rows:
        yield (what, f"{number(cost)} {unit}",
               f"{cost * times / 1e6:.1f} cores")
    yield ("all of these", "",
           f"{sum(cost * times for _, cost, _, times in rows) / 1e6:.0f} cores")
    yield ("disk, three replicas", "200 bytes (the filler's text packs to "
           f"{number(packed(run))})", f"{users * 40 * 200 * 3 / 1e9:,.0f} GB a day")


def packed(run):
    most = run.largest("start")
    return measured(run, f"start-{most}", "bytes") / (most or 1)


def with_table(text, heading, rows):
    """Returns TEXT with the first table after HEADING replaced by ROWS."""
    head, rest = text.split(f"\n## {heading}\n", 1)
    lines = rest.split("\n")
    first = next(i for i, line in enumerate(lines) if line.startswith("|"))
    last = next(i for i, line in enumerate(lines[first:], first)
                if not line.startswith("|"))
    rows = ["| " + " | ".join(cell.strip() for cell in row) + " |"
            for row in rows]
    rows.insert(1, "|" + "---|" * (rows[0].count("|") - 1))
    return (f"{head}\n## {heading}\n"
            + "\n".join(lines[:first] + rows + lines[last:]))


def document(text, run):
    for heading, rows in (("The figures", figure_rows(run)),
                          ("Other servers in the same room", peers_in_short(run)),
                          ("How cost grows", curve_rows(run)),
                          ("What ten million users need",
                           need_rows(run, 10e6, 5)),
                          ("What a hundred million users need",
                           need_rows(run, 100e6, 15))):
        text = with_table(text, heading, rows)
    return text
