"""Runs the actor benchmark, and makes the table of `./dev bench`."""

import collections
import json
import os
import statistics
import subprocess
import sys

from figures import number
from run import Run
from tables import with_unit

# A Limit is the baseline that a Row is compared with. `name` is a benchmark in caucus_bench, which reports each
# operation as one Google Benchmark item.
Limit = collections.namedtuple("Limit", "title name")
Row = collections.namedtuple("Row", "actor operation name limit")
REQUEST = Limit("CAF request", "bare_request")
ENQUEUE = Limit("CAF message", "bare_enqueue/1000")
SOCKET = Limit("TCP socket", "bare_socket/4096")
ROWS = (
    Row("connection", "validate and ack a send", "send_through_connection", REQUEST),
    Row("presence", "notify 1 of 1,000 users", "presence_to_peers/1000", ENQUEUE),
    Row("conversation", "store a message in memory", "post_messages/0", REQUEST),
    Row("sequencer", "lease a message id", "lease_ids_by_actor/1", REQUEST),
    Row("fan-out", "reach 1 of 1,000 clients", "fan_out_to_connections/1000", ENQUEUE),
    Row("link", "carry 200 bytes, no TLS", "link_plain/4096", SOCKET),
)

# The benchmarks run round-robin, so that a brief slowdown of the machine does not skew a median.
ROUNDS = 1 if os.environ.get("CAUCUS_TEST_SMOKE") else 5
SECONDS_MAX = 30


def measure_ns(program, name, seconds_max=SECONDS_MAX):
    """Returns the time per operation, or exits if there is no result. Each benchmark runs
    in its own process, so that an error can name the benchmark that hung or crashed."""

    def fail(why):
        sys.exit(f"\nerror: the benchmark {name} {why}".rstrip())

    try:
        done = subprocess.run(
            [
                program,
                f"--benchmark_filter=^{name}(/real_time)?$",
                "--benchmark_min_time=0.2",
                "--benchmark_format=json",
            ],
            capture_output=True,
            text=True,
            timeout=seconds_max,
            check=False,
        )
    except subprocess.TimeoutExpired:
        fail(f"did not end within {seconds_max} s")
    if done.returncode != 0:
        fail(f"ended with code {done.returncode}\n{done.stderr}")
    results = json.loads(done.stdout)
    rate = Run({}, {"actors": results}).actor(name)
    if not rate:
        fail("has no result\n" + "\n".join(row.get("error_message", "") for row in results["benchmarks"]))
    return 1e9 / rate


def measure_medians(program):
    """Returns {benchmark: nanoseconds}, and shows the progress on one line."""
    times = {name: [] for row in ROWS for name in (row.name, row.limit.name)}
    print(f"==> measuring {ROUNDS} rounds:", end="", flush=True)
    for round_number in range(1, ROUNDS + 1):
        print(f" {round_number}", end="", flush=True)
        for name, found in times.items():
            found.append(measure_ns(program, name))
    print("\n")
    return {name: statistics.median(found) for name, found in times.items()}


def actor_rows(times):
    yield "actor", "one operation", "time", "baseline", "ratio"
    for row in ROWS:
        time, limit = times[row.name], times[row.limit.name]
        yield (
            row.actor,
            row.operation,
            with_unit(time, "ns"),
            f"{row.limit.title}: {with_unit(limit, 'ns')}",
            f"{number(time / limit)}x",
        )
