"""Makes the tables of the report, for the terminal and for HTML."""

from figures import all_figures, number

# Name and guarantees of each server; bench/peers/README.md has the details.
PEERS = {
    "caucus": (
        "Caucus",
        "synced to disk before the acknowledgement; total order; retries are deduplicated; offline delivery",
    ),
    "redis_chat": ("Redis approach", "not on disk; total order; retries are deduplicated"),
    "redis_chat_durable": (
        "Redis approach, appendfsync always",
        "on disk before the acknowledgement; total order; retries are deduplicated",
    ),
    "socketio": ("Socket.IO with its Redis adapter", "nothing is stored; acknowledged when forwarded"),
    "centrifugo": ("Centrifugo, history in memory", "not on disk; retries create duplicates"),
    "nats": ("NATS", "nothing is stored, nothing is acknowledged"),
    "jetstream": (
        "NATS with a stream (JetStream)",
        "acknowledged when written, synced every 2 minutes; no conversations or members",
    ),
    "ejabberd": ("ejabberd, group chat without an archive", "nothing is stored, nothing is acknowledged"),
}


def with_unit(value, unit):
    return "-" if value is None else f"{number(value)} {unit}".strip()


def figure_rows(run):
    return rows_of_figures(all_figures(run))


def rows_of_figures(figures):
    yield "figure", "measured", "baseline from the same run", "ratio", "goal", "met"
    for each in figures:
        beside = each.beside and f"{each.beside}: " + with_unit(each.limit, each.unit)
        yield (
            each.name,
            with_unit(each.value, each.unit),
            beside,
            f"{each.ratio:.2f}x" if each.ratio else "",
            each.goal,
            "not measured" if each.value is None else {None: "", True: "yes", False: "no"}[each.reached],
        )


def peer_rows(run):
    yield (
        "server",
        "2 users: delivery p50",
        "ack p50",
        "16 users: messages",
        "100 users: deliveries",
        "CPU per delivery",
        "1000 users, 20 messages/s: delivery p50",
        "p99",
        "CPU per delivery",
        "guarantees",
    )
    for key, (name, promises) in PEERS.items():
        rooms = [f"room-{key}-{size}" for size in (2, 16, 100, 1000)]
        if not any(room in run.measured for room in rooms):
            continue

        def ms(room, *path):
            value = run.get(room, *path)
            return with_unit(value and value / 1000, "ms")

        pair, small, full, paced = rooms
        yield (
            name,
            ms(pair, "delivery", "p50_us"),
            ms(pair, "ack", "p50_us") if run.get(pair, "ack", "count") else "none",
            with_unit(run.get(small, "messages_per_s"), "/s"),
            with_unit(run.get(full, "deliveries_per_s"), "/s"),
            with_unit(run.get(full, "server", "cpu_us_per_unit"), "us"),
            ms(paced, "delivery", "p50_us"),
            ms(paced, "delivery", "p99_us"),
            with_unit(run.get(paced, "server", "cpu_us_per_unit"), "us"),
            promises,
        )


def scenario_rows(run):
    yield (
        "scenario",
        "connections",
        "messages",
        "deliveries",
        "other requests",
        "p50",
        "p99",
        "p99.9",
        "server CPU per unit",
        "generator's CPU",
    )
    most = run.largest("start")
    for name in (
        "day-1",
        "day-3",
        "send-256",
        "fanout-100",
        "fanout-1000",
        "groups",
        "history",
        "storm",
        f"full-send-{most}",
        f"full-history-{most}",
    ):
        part = run.get(name)
        if not part:
            continue
        spent = part["generator"]["cpu_s"] / part["seconds"]
        latency = next((part[key] for key in ("delivery", "ack", "errand") if part.get(key, {}).get("count")), {})
        yield (
            name,
            number(part["connections"]),
            with_unit(part["acks_per_s"], "/s"),
            with_unit(part["deliveries_per_s"], "/s"),
            with_unit(part.get("errands_per_s"), "/s"),
            *(with_unit(latency.get(f"{key}_us", 0) / 1000, "ms") for key in ("p50", "p99", "p99.9")),
            with_unit(part.get("server", {}).get("cpu_us_per_unit"), "us"),
            f"{spent * 100:.0f} % of a core",
        )


def as_text(rows):
    rows = [tuple(str(cell) for cell in row) for row in rows]
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    return "\n".join("  ".join(f"{cell:<{width}}" for cell, width in zip(row, widths)).rstrip() for row in rows)
