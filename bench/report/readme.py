"""Makes the table and the chart of docs/speed/README.md from one run."""

import html
import math

from document import measured, with_table

# The chart's panels. Each has a title, the value that it shows, and bars. A bar has a label, a benchmark name, and
# whether the server syncs to disk before it acknowledges. Caucus is first.
PANELS = (
    (
        "Three replicas: messages stored per second",
        "acks_per_s",
        (
            ("Caucus", "cluster-3-many", True),
            ("NATS JetStream, sync always", "replicas-jetstream_3_durable", True),
            ("NATS JetStream, default", "replicas-jetstream_3", False),
        ),
    ),
    (
        "One server, a room of 100 users: deliveries per second",
        "deliveries_per_s",
        (
            ("Caucus", "room-caucus-100", True),
            ("Chat on Redis, sync always", "room-redis_chat_durable-100", True),
            ("NATS JetStream, default", "room-jetstream-100", False),
            ("Centrifugo", "room-centrifugo-100", False),
            ("Socket.IO", "room-socketio-100", False),
            ("ejabberd, no archive", "room-ejabberd-100", False),
        ),
    ),
)

# Each table row has a label, the JSON path of its value, the name of the Caucus benchmark, and two other servers: one
# that syncs to disk before it acknowledges, and one that does not.
ROWS = (
    (
        "Messages stored per second, three replicas",
        ("acks_per_s",),
        "cluster-3-many",
        (("NATS JetStream", "replicas-jetstream_3_durable"), ("NATS JetStream", "replicas-jetstream_3")),
    ),
    (
        "Deliveries per second, room of 100",
        ("deliveries_per_s",),
        "room-caucus-100",
        (("a chat on Redis", "room-redis_chat_durable-100"), ("Centrifugo", "room-centrifugo-100")),
    ),
    (
        "Acknowledgement latency",
        ("ack", "p50_us"),
        "room-caucus-2",
        (("a chat on Redis", "room-redis_chat_durable-2"), ("Centrifugo", "room-centrifugo-2")),
    ),
)

WIDTH, MARGIN, BAR_LEFT, BAR_WIDTH, LINE = 760, 20, 230, 370, 26
STYLE = """<style>
svg { --page: #fff; --text: #1f2328; --ours: #3b55ce; --other: #7d8590 }
@media (prefers-color-scheme: dark) {
  svg { --page: #0d1117; --text: #e6edf3; --ours: #7f97ff }
}
text { font: 14px system-ui, sans-serif; fill: var(--text) }
.strong { font-weight: 600 }
.page { fill: var(--page) }
.ours { fill: var(--ours); stroke: var(--ours) }
.synced { fill: var(--other); stroke: var(--other) }
.unsynced { fill: none; stroke: var(--other) }
</style>"""


def rounded(value, digits):
    """VALUE as text, with DIGITS significant digits."""
    return f"{round(value, digits - 1 - math.floor(math.log10(value))):,.10g}"


def times(ratio):
    """Formats RATIO with one significant digit, because runs vary widely. Uses two
    digits if the first is 1 or 2, where the rounding error would be too large."""
    return rounded(ratio, 2 if f"{ratio:e}"[0] in "12" else 1) + "×"


def ratio_rows(run):
    yield ("Caucus, compared with a server that", "also waits for the disk", "does not wait")
    for name, path, ours, others in ROWS:
        value = measured(run, ours, *path)
        words = "as long as" if path[-1].endswith("_us") else "as many as"
        yield name, *(f"**{times(value / measured(run, part, *path))}** {words} {other}" for other, part in others)


def label(x, y, text, is_strong=False):
    style = ' class="strong"' if is_strong else ""
    return f'<text x="{x:.0f}" y="{y}"{style}>{html.escape(text)}</text>'


def bar(x, y, width, style):
    return f'<rect x="{x}" y="{y - 13}" width="{width:.0f}" height="16" rx="2" class="{style}"/>'


def panel(run, top, title, key, bars):
    """Yields the SVG elements of one panel. Its axis is linear from 0."""
    yield label(MARGIN, top, title, True)
    values = [measured(run, part, key) for _, part, _ in bars]
    for i, ((name, _, syncs), value) in enumerate(zip(bars, values)):
        y, is_ours = top + LINE * (i + 1), i == 0
        width = BAR_WIDTH * value / max(values)
        yield label(MARGIN, y, name, is_ours)
        yield bar(BAR_LEFT, y, width, "ours" if is_ours else "synced" if syncs else "unsynced")
        yield label(BAR_LEFT + width + 8, y, rounded(value, 2), is_ours)


def chart(run):
    elements, y = [], 30
    for title, key, bars in PANELS:
        elements += panel(run, y, title, key, bars)
        y += LINE * (len(bars) + 1) + 18
    for x, style, text in (
        (MARGIN, "synced", "on disk when acknowledged"),
        (270, "unsynced", "on disk later, or never"),
    ):
        elements += bar(x, y, 16, style), label(x + 24, y, text)
    elements.append(label(500, y, f"{run.facts['cores']} cores, shared with the load"))
    return "\n".join(
        (
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {y + MARGIN}" role="img">',
            "<title>Throughput of Caucus and other servers in one run</title>",
            STYLE,
            '<rect width="100%" height="100%" rx="6" class="page"/>',
            *elements,
            "</svg>\n",
        )
    )


def readme_files(root, run):
    """Returns {path: new text} for the checkout ROOT. Exits if RUN lacks a
    figure."""
    readme = root / "docs/speed/README.md"
    return {
        readme: with_table(readme.read_text("utf-8"), "Results", ratio_rows(run)),
        root / "docs/speed/chart.svg": chart(run),
    }
