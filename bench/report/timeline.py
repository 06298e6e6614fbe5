"""Draws the latency, memory and CPU time of a long `day` run as one SVG file."""

import math

from plots import COLOURS

WIDTH, LEFT, RIGHT = 760, 56, 20
TOP, PANEL, GAP = 56, 120, 48


def round_up(value):
    """Rounds VALUE up to 1, 2, 5, 10, 20 and so on."""
    power = 10 ** math.floor(math.log10(max(value, 1)))
    return next(step * power for step in (1, 2, 5, 10) if step * power >= value)


def panels_of(samples):
    """Returns the data of each chart: {title: {series name: values}}."""

    def latency(key):
        return [sample["delivery"][key] / 1000 for sample in samples]

    spans = zip([{"seconds": 0, "cpu_s": 0}, *samples], samples)
    return {
        "Delivery, ms": {"median": latency("p50_us"), "99 %": latency("p99_us")},
        "Memory of all nodes, MB": {"": [sample["rss_bytes"] / 1e6 for sample in samples]},
        "CPU of all nodes, % of a core": {
            "": [100 * (end["cpu_s"] - start["cpu_s"]) / (end["seconds"] - start["seconds"]) for start, end in spans]
        },
    }


def panel(title, lines, xs, top):
    highest = round_up(max(map(max, lines.values())))
    for share in (0, 0.5, 1):
        y = top + PANEL * (1 - share)
        yield f'<path stroke="#ddd" d="M{LEFT} {y}H{WIDTH - RIGHT}"/>'
        yield (f'<text x="{LEFT - 6}" y="{y + 4}" text-anchor="end">{share * highest:g}</text>')
    for (name, values), colour in zip(lines.items(), COLOURS):
        points = " ".join(f"{x:.1f},{top + PANEL * (1 - value / highest):.1f}" for x, value in zip(xs, values))
        yield f'<polyline fill="none" stroke="{colour}" points="{points}"/>'
        title += f'<tspan dx="12" fill="{colour}">{name}</tspan>'
    yield f'<text x="{LEFT}" y="{top - 10}">{title}</text>'


def timeline(day):
    """DAY is the result of a `long-day-NODES` benchmark, as bench/day.mjs writes it."""

    def x_of(seconds):
        return round(LEFT + (WIDTH - LEFT - RIGHT) * seconds / day["seconds"], 1)

    panels = panels_of(day["timeline"])
    bottom = TOP + len(panels) * (PANEL + GAP) - GAP
    began, ended = map(x_of, day["purge_s"])
    parts = [
        '<rect width="100%" height="100%" fill="#fff"/>',
        f'<text x="{LEFT}" y="20" font-weight="600">{day["users"]:,} users on '
        f"{day['nodes']} node(s) and one core</text>",
        f'<rect x="{began}" y="{TOP}" width="{max(ended - began, 2):.1f}" height="{bottom - TOP}" fill="#f3e3b5"/>',
        f'<text x="{began}" y="{TOP - 10}">purge</text>',
    ]
    xs = [x_of(sample["seconds"]) for sample in day["timeline"]]
    for i, (title, lines) in enumerate(panels.items()):
        parts += panel(title, lines, xs, TOP + i * (PANEL + GAP))
    minutes = int(day["seconds"] / 60)
    for minute in range(0, minutes + 1, round_up(minutes / 8)):
        parts.append(f'<text x="{x_of(60 * minute)}" y="{bottom + 18}" text-anchor="middle">{minute} min</text>')
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="0 0 '
        f'{WIDTH} {bottom + 30}" font-family="sans-serif" font-size="12">\n' + "\n".join(parts) + "\n</svg>\n"
    )
