"""Curves of one run: how costs grow with the size of the load."""


def scaled(points, by):
    return [(x, y * by) for x, y in points]


def by_members(run):
    yield (
        "Throughput by connections in one group",
        "connections",
        "per second",
        {"deliveries": run.curve("members", "deliveries_per_s"), "messages": run.curve("members", "acks_per_s")},
    )
    yield (
        "CPU by connections in one group",
        "connections",
        "us",
        {"server CPU per delivery": run.curve("members", "server", "cpu_us_per_unit")},
    )


def by_load(run):
    yield (
        "Latency by load, durable messages",
        "messages per second",
        "ms until acknowledged",
        {key: scaled(run.curve("rate", "ack", f"{key}_us"), 1e-3) for key in ("p50", "p99", "p99.9")},
    )
    yield (
        "CPU by load, durable messages",
        "messages per second",
        "us",
        {"server CPU per message": run.curve("rate", "server", "cpu_us_per_unit")},
    )
    yield (
        "Memory by number of connections",
        "connections",
        "bytes",
        {"memory per idle connection": run.curve("idle", "rss_bytes_per_session")},
    )


def by_nodes(run):
    def points(*path):
        found = [(n, run.get(f"cluster-{n}-many", *path)) for n in (1, 2, 3, 5)]
        return [(n, value) for n, value in found if value]

    sent = [
        (n, run.get(f"cluster-{n}-links", "bytes") / messages)
        for n, messages in points("expected")
        if run.get(f"cluster-{n}-links", "bytes")
    ]
    yield (
        "Cost by cluster size, all on this machine",
        "nodes",
        "",
        {
            "messages per second": points("acks_per_s"),
            "CPU of all nodes per message, us": points("server", "cpu_us_per_unit"),
            "bytes between nodes per message": sent,
        },
    )


def by_spread(run):
    many = "spread-2000x100"
    yield (
        "Bytes between nodes, each user on a random node",
        "nodes",
        "bytes between nodes per message",
        {
            "128 pairs, 1,000 bytes": run.curve("spread-128x1000", "link_bytes_per_send"),
            "2,000 pairs, 100 bytes": run.curve(many, "link_bytes_per_send"),
        },
    )
    yield (
        "2,000 pairs on random nodes, all on this machine",
        "nodes",
        "2,000 pairs",
        {
            "messages per second": run.curve(many, "acks_per_s"),
            "CPU of all nodes per message, us": run.curve(many, "server", "cpu_us_per_unit"),
            "delivery p99, ms": run.curve(many, "delivery_ms", "p99"),
        },
    )
    yield (
        "An idle cluster",
        "nodes",
        "% of a core",
        {"CPU of an idle node": run.curve("spread-idle", "cpu_percent_per_node")},
    )


def by_store(run):
    ready = [(n, sorted(times)[len(times) // 2]) for n, times in run.curve("start", "ready_ms")]
    yield (
        "Cost by stored messages, one node",
        "messages stored",
        "",
        {
            "startup time, ms": ready,
            "page of 50, p99, us": run.curve("pages", "page", "p99_us"),
            "durable messages per second": run.curve("full-send", "acks_per_s"),
            "bytes on disk per message": [(n, size / n) for n, size in run.curve("start", "bytes")],
        },
    )


def all_curves(run):
    """Yields each chart as (title, x label, y label, {series: [(x, y), ...]})."""
    for part in (by_members, by_load, by_nodes, by_spread, by_store):
        yield from part(run)
