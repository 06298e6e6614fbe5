"""Curves as inline SVG: logarithmic axes, one line per series."""

import html
import math

WIDTH, HEIGHT = 460, 300
LEFT, RIGHT, TOP, BOTTOM = 62, 14, 30, 44
COLOURS = ("#0b6e99", "#c4531a", "#4c7a34", "#7a4a9e", "#8a6d1a")


def decades(low, high):
    """Powers of ten from below LOW to above HIGH; at least two of them."""
    first = math.floor(math.log10(low))
    last = max(math.ceil(math.log10(high)), first + 1)
    return [10.0**power for power in range(first, last + 1)]


def short(value):
    for bound, letter in ((1e6, " M"), (1e3, " k")):
        if value >= bound:
            return f"{value / bound:g}{letter}"
    return f"{value:g}"


def exponent(points):
    """The k of y = c * x^k that fits best; None where x does not change."""
    logs = [(math.log(x), math.log(y)) for x, y in points]
    mean_x = sum(x for x, _ in logs) / len(logs)
    mean_y = sum(y for _, y in logs) / len(logs)
    spread = sum((x - mean_x) ** 2 for x, _ in logs)
    if spread == 0:
        return None
    return sum((x - mean_x) * (y - mean_y) for x, y in logs) / spread


class Axes:
    def __init__(self, points):
        self.x = decades(min(x for x, _ in points), max(x for x, _ in points))
        self.y = decades(min(y for _, y in points), max(y for _, y in points))

    @staticmethod
    def _share(value, marks):
        low, high = math.log10(marks[0]), math.log10(marks[-1])
        return (math.log10(value) - low) / (high - low)

    def at(self, x, y):
        return (
            LEFT + self._share(x, self.x) * (WIDTH - LEFT - RIGHT),
            HEIGHT - BOTTOM - self._share(y, self.y) * (HEIGHT - TOP - BOTTOM),
        )


def grid(axes, x_name, y_name):
    right, bottom = WIDTH - RIGHT, HEIGHT - BOTTOM
    for mark in axes.x:
        x, _ = axes.at(mark, axes.y[0])
        yield f'<path class="grid" d="M{x:.1f} {TOP}V{bottom}"/>'
        yield (f'<text x="{x:.1f}" y="{bottom + 16}" text-anchor="middle">{short(mark)}</text>')
    for mark in axes.y:
        _, y = axes.at(axes.x[0], mark)
        yield f'<path class="grid" d="M{LEFT} {y:.1f}H{right}"/>'
        yield (f'<text x="{LEFT - 6}" y="{y + 4:.1f}" text-anchor="end">{short(mark)}</text>')
    yield (f'<text x="{right}" y="{HEIGHT - 8}" text-anchor="end">{html.escape(x_name)}</text>')
    yield f'<text x="4" y="14">{html.escape(y_name)}</text>'


def plot(title, x_name, y_name, series):
    """Draws SERIES, {name: [(x, y), ...]}, as HTML; "" if no point is above
    0."""
    series = {name: [(x, y) for x, y in points if x > 0 and y > 0] for name, points in series.items()}
    series = {name: points for name, points in series.items() if points}
    if not series:
        return ""
    axes = Axes([point for points in series.values() for point in points])
    parts = list(grid(axes, x_name, y_name))
    legend = []
    for i, (name, points) in enumerate(series.items()):
        colour = COLOURS[i % len(COLOURS)]
        places = [axes.at(x, y) for x, y in points]
        line = " ".join(f"{x:.1f},{y:.1f}" for x, y in places)
        parts.append(f'<polyline fill="none" stroke="{colour}" stroke-width="2" points="{line}"/>')
        for (x, y), (of, value) in zip(places, points):
            parts.append(
                f'<circle cx="{x:.1f}" cy="{y:.1f}" r="3" fill="{colour}"><title>{of:,}: {value:,.4g}</title></circle>'
            )
        power = exponent(points)
        grows = "" if power is None else f", grows as x^{power:.2f}"
        legend.append(f'<span style="color:{colour}">{html.escape(name)}{grows}</span>')
    return (
        f"<figure><figcaption>{html.escape(title)}</figcaption>"
        f"<p>{' '.join(legend)}</p>"
        f'<svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img">'
        f"{''.join(parts)}</svg></figure>"
    )
