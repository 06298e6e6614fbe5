"""Computes the performance results labelled F1 to F12 in docs/internals/scaling.md from a run."""

import dataclasses

from run import is_bad

# The smallest and the largest cluster that scripts/bench/spread.sh measures.
SPREAD_NODES = (3, 15)


@dataclasses.dataclass
class Figure:
    name: str
    value: float | None
    unit: str
    goal: str = ""
    reached: bool | None = None  # None: no goal, or not measured
    beside: str = ""  # what the value is compared with: a baseline or another server
    limit: float | None = None  # the value of `beside`, in the same unit

    @property
    def ratio(self):
        return self.value / self.limit if self.value and self.limit else None


def at_most(name, value, unit, most, beside="", limit=None):
    return Figure(
        name, value, unit, f"<= {number(most)} {unit}", None if value is None else value <= most, beside, limit
    )


def at_least(name, value, unit, least, beside="", limit=None):
    return Figure(
        name, value, unit, f">= {number(least)} {unit}", None if value is None else value >= least, beside, limit
    )


def by_ratio(name, value, unit, beside, limit, most=None, least=None):
    """Returns a result whose target is a ratio to a baseline, rather than an absolute value."""
    made = Figure(name, value, unit, beside=beside, limit=limit)
    made.goal = f"<= {most}x" if most else f">= {least}x"
    if made.ratio:
        made.reached = made.ratio <= most if most else made.ratio >= least
    return made


def number(value):
    if value is None:
        return "-"
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:,.3g}"


def sync_us(run, *names):
    """Returns the lowest median disk sync time among the benchmarks NAMES. Taking the lowest keeps a briefly busy disk
    from making the target easier."""
    found = [run.get(name, "p50_us") for name in names]
    return min((value for value in found if value), default=None)


def fan_out(run):
    cost = run.get("fanout-1000", "server", "cpu_us_per_unit")
    name = "F1 CPU per delivery, 1 -> 1000, fixed rate"
    yield Figure(name, cost, "us", beside="a send() loop", limit=run.get("sockets-send", "cpu_us_per_send"))
    yield by_ratio(name, cost, "us", "an io_uring loop", run.get("sockets-uring", "cpu_us_per_send"), most=1.5)
    yield Figure("   delivery p99, 1 -> 1000, fixed rate", run.get("fanout-1000", "delivery", "p99_us"), "us")
    yield at_least("F2 deliveries, 1 -> 100, saturated", run.get("fanout-100", "deliveries_per_s"), "/s", 600_000)
    for size in (100, 1000):
        yield against_cheapest_peer(run, size)


def against_cheapest_peer(run, size):
    """The target: in a room of SIZE members, Caucus uses no more CPU per delivery than any other server."""
    costs = {
        name.split("-")[1]: run.get(name, "server", "cpu_us_per_unit")
        for name in run.measured
        if name.startswith("room-") and name.endswith(f"-{size}")
    }
    ours = costs.pop("caucus", None)
    cost, peer = min(((cost, peer) for peer, cost in costs.items() if cost), default=(None, "none"))
    return by_ratio(
        f"F2 CPU per delivery in the room of {size}", ours, "us", f"the best other server, {peer}", cost, most=1
    )


def peers_durable(run):
    """Compares Caucus with a Redis server that also syncs to disk before it acknowledges."""
    peer = "room-redis_chat_durable-"
    yield Figure(
        "   16 users who all send, durable",
        run.get("room-caucus-16", "messages_per_s"),
        "/s",
        beside="Redis with fsync",
        limit=run.get(peer + "16", "messages_per_s"),
    )
    yield Figure(
        "   ack p50 between 2 users, durable",
        run.get("room-caucus-2", "ack", "p50_us"),
        "us",
        beside="Redis with fsync",
        limit=run.get(peer + "2", "ack", "p50_us"),
    )


def sends(run):
    sync = sync_us(run, "disk-before", "disk-after")
    yield at_most(
        "F3 ack p50, 1 in flight", run.get("send-1", "ack", "p50_us"), "us", (sync or 0) + 500, "one fdatasync", sync
    )
    yield at_least(
        "F3 durable messages, 256 in flight",
        run.get("send-256", "acks_per_s"),
        "/s",
        20_000,
        "one per fdatasync",
        1e6 / sync if sync else None,
    )
    yield by_ratio(
        "   server CPU per message, event feed without consumers",
        run.get("send-256", "server", "cpu_us_per_unit"),
        "us",
        "without the feed",
        run.get("send-no-feed", "server", "cpu_us_per_unit"),
        most=1.05,
    )


def idle(run):
    yield at_most("F4 memory per idle connection", run.get("idle", "rss_bytes_per_session"), "bytes", 6 * 1024)
    yield at_most("F4 CPU per idle connection with pings", run.get("idle", "server", "cpu_us_per_unit"), "us/s", 1.5)


def cluster(run):
    yield at_least("F5 messages, 3 replicas, 5,500 /s offered", run.get("cluster-3-paced", "acks_per_s"), "/s", 5000)
    p99 = run.get("cluster-3-paced", "ack", "p99_us")
    yield at_most(
        "F5 ack p99 at that rate",
        p99 and p99 / 1000,
        "ms",
        60,
        "the longest fdatasync",
        (run.get("disk-cluster", "max_us") or 0) / 1000 or None,
    )
    sent = run.get("cluster-3-links", "bytes")
    messages = run.get("cluster-3-many", "expected")  # each has one recipient
    yield Figure("   bytes between nodes per message", sent / messages if sent and messages else None, "bytes")


def replication(run):
    cpu = ("server", "cpu_us_per_unit")
    three = "cluster-3-many"
    yield by_ratio(
        "F10 CPU per message, 3 replicas",
        run.get(three, *cpu),
        "us",
        "one node",
        run.get("cluster-1-many", *cpu),
        most=2.3,
    )
    for peer, name in (
        ("replicas-jetstream_3_durable", "JetStream with fsync"),
        ("replicas-jetstream_3", "JetStream without fsync"),
    ):
        if run.get(peer):
            yield Figure(
                "   CPU per message, 3 replicas", run.get(three, *cpu), "us", beside=name, limit=run.get(peer, *cpu)
            )
            yield Figure(
                "   messages, 3 replicas",
                run.get(three, "acks_per_s"),
                "/s",
                beside=name,
                limit=run.get(peer, "acks_per_s"),
            )
    yield at_most("F10 CPU of an idle node, 3 nodes", run.get("spread-idle-3", "cpu_percent_per_node"), "%", 1)


def spread(run):
    for nodes in SPREAD_NODES:
        yield at_most(
            f"F11 bytes between {nodes} nodes per message of 1,000 bytes",
            run.get(f"spread-128x1000-{nodes}", "link_bytes_per_send"),
            "bytes",
            7000,
        )


def large_groups(run):
    for members, online in ((20_000, 5_000), (100_000, 10_000)):
        part, name = f"group-{members}", f"Group of {members:,}"
        yield at_least(f"{name}: got every message across kill -9", run.get(part, "got_every_message"), "users", online)
        yield by_ratio(
            f"{name}, six online: bytes between nodes per message",
            run.get(part, "link_bytes_per_send", "large"),
            "bytes",
            "a group of six",
            run.get(part, "link_bytes_per_send", "six"),
            most=2,
        )
        yield at_most(f"{name}: max latency of a bystander chat", run.get(part, "quiet_pair_max_ms"), "ms", 1000)


def quiet_pairs(run):
    yield at_most(
        "CPU per message, 3 replicas, 400 pairs, 1,000 /s", run.get("pairs-400", "server", "cpu_us_per_unit"), "us", 700
    )
    yield by_ratio(
        "messages, 3 replicas, 2,000 pairs",
        run.get("pairs-2000", "acks_per_s"),
        "/s",
        "16 pairs",
        run.get("pairs-16", "acks_per_s"),
        least=0.5,
    )


def overload(run):
    for shape, name in (
        ("pairs", "overload in 32 pairs"),
        ("room", "overload in a room of 3,000"),
        ("commands", "overload in 1,000 pairs"),
        ("failover", "3,000 users reconnect after a node failure"),
    ):
        part = f"overload-{shape}"
        yield at_most(f"F12 max latency of a bystander chat, {name}", run.get(part, "quiet_ms", "max"), "ms", 500)
        first, _, last = run.get(part, "quiet_ms", "thirds") or (None,) * 3
        yield Figure(
            f"   median latency in the last third of the run ({shape})",
            last,
            "ms",
            beside="the first third",
            limit=first,
        )
        if shape != "failover":
            yield by_ratio(
                f"F12 deliveries, {name}",
                run.get(part, "deliveries_per_s"),
                "/s",
                "at capacity",
                run.get(part, "peak_deliveries_per_s"),
                least=0.8,
            )


def killed(run):
    """Reads the result even if the benchmark failed: run.get() would hide lost messages."""
    part = run.measured.get("cluster-kill", {})
    gap = part.get("ack", {}).get("max_us")
    wait = at_most("F6 max latency after a node was killed", gap and gap / 1e6, "s", 0.5)
    wait.reached = wait.reached and part.get("good")
    yield wait
    found = part.get("read_back")
    wrong = found["lost"] + found["doubled"] if found and found.get("whole", True) else None
    yield Figure(
        "F6 acknowledged messages lost or duplicated in the failover",
        wrong,
        "",
        "0",
        None if wrong is None else wrong == 0,
    )


def growth(run):
    most = (None if run.whole else run.largest("start")) or 10_000_000
    page = run.get(f"pages-{most}", "page", "p99_us")
    yield at_most(f"F7 page of 50 out of {most / 1e7:g} M messages, p99", page, "us", 1000)
    yield Figure(
        f"   durable messages with {most / 1e6:g} M messages stored",
        run.get(f"full-send-{most}", "acks_per_s"),
        "/s",
        beside="an empty node",
        limit=run.get("send-256", "acks_per_s"),
    )
    ready = run.get(f"start-{most}", "ready_ms")
    yield at_most(
        f"F9 startup time with {most / 1e7:g} M conversations, {most / 1e6:g} M messages",
        ready and sorted(ready)[len(ready) // 2] / 1000,
        "s",
        1,
    )


def actors(run):
    rate = run.actor("fan_out_to_connections/1000")
    bare = run.actor("bare_enqueue/1000")
    yield at_most(
        "F8 fan-out to actors, per recipient", rate and 1e6 / rate, "us", 0.5, "a bare enqueue", bare and 1e6 / bare
    )
    bare = run.actor("bare_request")
    yield at_least(
        "F8 ids leased, 64 at a time",
        run.actor("lease_ids_by_actor/64"),
        "/s",
        1e7,
        "64 per bare request",
        bare and 64 * bare,
    )
    yield at_least(
        "F8 cluster link with TLS, 200 B",
        run.actor("link_tls/4096"),
        "/s",
        500_000,
        "without TLS",
        run.actor("link_plain/4096"),
    )


def real_clients(run):
    for nodes, users in run.curve("day", "users"):
        yield Figure(f"concurrent users per core, {nodes} node(s)", users, "")
    for part in ("day-counts", "day-compare-1", "day-compare-3", "attention"):
        for row in run.get(part, "rows") or []:
            result = row["name"], row["value"], row.get("unit", "")
            baseline = {"beside": "the previous release", "limit": row["baseline"]} if "baseline" in row else {}
            yield at_most(*result, row["max"], **baseline) if "max" in row else Figure(*result, **baseline)


# The results that `./dev bench --goals` measures.
GOALS = (fan_out, sends, idle, cluster, killed, growth, actors, replication, spread, quiet_pairs, overload)


def all_figures(run):
    """Yields the report's results. If only some benchmarks ran, omits the results that were not measured."""
    for part in (real_clients, *GOALS, peers_durable, large_groups):
        for figure in part(run):
            if run.whole or figure.value is not None:
                yield figure


def bad_parts(run):
    """Yields a line for each benchmark in which a node failed, and for each result that a full run lacks."""
    for name, part in run.measured.items():
        if is_bad(name, part):
            said = (
                "errors",
                "errand_errors",
                "delivered",
                "expected",
                "missing",
                "sessions_lost",
                "unanswered",
                "read_back",
            )
            yield f"{name}: " + ", ".join(f"{key} {part[key]}" for key in said if part.get(key))
    for figure in all_figures(run):
        if figure.value is None and figure.goal:
            yield f"{figure.name}: not measured"
