"""Measures the table of docs/guides/choose.md and prints it: caucus-redis, with
two settings of Redis, beside caucusd. In each, eight users write for 80 s. One
client is offline for the first minute. Then the store is killed (kill -9) and started
again. Takes about 7 minutes.

Usage: python3 bench/choose.py BUILD_DIR        (or ./dev bench --choose)
"""

import concurrent.futures
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[1]
IS_SMOKE_TEST = bool(os.environ.get("CAUCUS_TEST_SMOKE"))
WRITERS, AWAY_S, KILLED_AFTER_S, END_S = (2, 2, 2, 3) if IS_SMOKE_TEST else (8, 60, 80, 90)
PAUSE_S = 0.005  # between two messages of one writer
PEERS = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "caucus/peers/debian/usr")


class Rejected(Exception):
    """The server rejected the request, temporarily or permanently."""


def free_ports(count):
    return subprocess.run(
        ["bash", "-c", f'. "{ROOT}/scripts/lib.sh"; free_ports {count}'], check=True, capture_output=True, text=True
    ).stdout.split()


class Server:
    """A chat server, and the process that stores its messages."""

    def __init__(self, build, directory, redis_settings):
        self.port, self.redis_port = free_ports(2)
        self.directory, self.processes = directory, []
        listen = ["--listen", f"127.0.0.1:{self.port}"]
        if redis_settings is None:
            self.store = [
                build / "caucusd",
                "--data",
                directory / "data",
                *listen,
                "--registration",
                "open",
                "--connections-per-user",
                "0",
                "--commands-per-second",
                "0",
                "--user-commands-per-second",
                "0",
            ]
            self.start_store()
        else:
            program = shutil.which("redis-server") or PEERS / "bin/redis-server"
            self.store = [
                program,
                "--port",
                self.redis_port,
                "--bind",
                "127.0.0.1",
                "--dir",
                directory,
                *redis_settings,
            ]
            self.start_store()
            self.wait_for(self.redis_port)
            self.run(
                [
                    build / "caucus-redis",
                    *listen,
                    "--redis",
                    f"127.0.0.1:{self.redis_port}",
                    "--connections-per-user",
                    "0",
                    "--user-commands-per-second",
                    "0",
                ]
            )
        self.wait_for(self.port)

    def run(self, command):
        libraries = ":".join(map(str, PEERS.glob("lib/*-linux-gnu")))
        with open(self.directory / "log", "a", encoding="utf-8") as log:
            process = subprocess.Popen(
                list(map(str, command)), stdout=log, stderr=log, env={**os.environ, "LD_LIBRARY_PATH": libraries}
            )
        self.processes.append(process)
        return process

    def start_store(self):
        self.storing = self.run(self.store)

    def wait_for(self, port):
        end = time.monotonic() + 30
        while subprocess.run(
            ["bash", "-c", f"exec 3<>/dev/tcp/127.0.0.1/{port}"], stderr=subprocess.DEVNULL, check=False
        ).returncode:
            if time.monotonic() > end:
                sys.exit((self.directory / "log").read_text())
            time.sleep(0.1)

    def kill_store(self):
        self.storing.kill()
        self.storing.wait()

    def stop(self):
        for process in self.processes:
            process.terminate()
            process.wait()


class User:
    """A REST API client that retries failed requests."""

    def __init__(self, server, user):
        self.port, self.link, self.token = server.port, None, ""
        who = {"user": user, "password": "only for a benchmark"}
        self.retry(lambda: self.post("register", who))
        self.token = self.retry(lambda: self.post("login", who))["token"]

    def post(self, path, body):
        try:
            self.link = self.link or http.client.HTTPConnection("127.0.0.1", int(self.port), timeout=10)
            self.link.request(
                "POST",
                "/api/v1/" + path,
                json.dumps(body),
                {"Content-Type": "application/json", "Authorization": "Bearer " + self.token},
            )
            response = self.link.getresponse()
            body = json.loads(response.read())
        except (OSError, ValueError, http.client.HTTPException):
            self.link = None
            raise
        if response.status >= 400:
            raise Rejected(body)
        return body

    def ask(self, op, **fields):
        (response,) = self.post("commands", [{"op": op, **fields}])
        if "ok" not in response:
            raise Rejected(response)
        return response["ok"]

    @staticmethod
    def retry(action, seconds=20):
        end = time.monotonic() + seconds
        while True:
            try:
                return action()
            except (OSError, ValueError, http.client.HTTPException, Rejected):
                if time.monotonic() > end:
                    raise
                time.sleep(0.1)

    def read(self, conv, seq, last=float("inf")):
        """Returns the idempotency keys (cids) of the messages after SEQ, up to seq LAST."""
        found = set()
        while seq < last:
            page = self.retry(lambda after=seq: self.ask("msg.history", conv=conv, after=after, limit=100))["messages"]
            if not page:
                break
            found.update(one["cid"] for one in page)
            seq = page[-1]["seq"]
        return found


def write(user, conv, number, over, confirmed):
    """Sends one message after the other. A message whose response is lost is sent
    again, as clients do. Adds (cid, seq) to CONFIRMED."""
    count = 0
    while not over.is_set():
        count += 1
        cid = f"{number}-{count}"
        while not over.is_set():
            try:
                sent = user.ask("msg.send", conv=conv, cid=cid, body={"text": f"message {count} of {number}"})
                confirmed.append((cid, sent["seq"]))
                break
            except (OSError, ValueError, http.client.HTTPException, Rejected):
                time.sleep(0.1)
        time.sleep(PAUSE_S)


def measure(server):
    """Returns two table cells: the messages that an offline client catches up on, and those lost in a crash."""
    users = [User(server, f"writer{i}") for i in range(WRITERS)]
    reader = User(server, "reader")
    conv = users[0].ask(
        "conv.create", kind="group", title="load", members=["reader", *(f"writer{i}" for i in range(1, WRITERS))]
    )["conv"]
    over, confirmed = threading.Event(), []
    begin = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        writing = [pool.submit(write, user, conv, i, over, confirmed) for i, user in enumerate(users)]
        try:
            time.sleep(AWAY_S)
            missed = list(confirmed)
            back = time.monotonic()
            found = reader.read(conv, 0, max(seq for _, seq in missed))
            took = time.monotonic() - back
            got = sum(cid in found for cid, _ in missed)
            time.sleep(max(0, begin + KILLED_AFTER_S - time.monotonic()))
            server.kill_store()
            before = list(confirmed)
            server.start_store()
            time.sleep(max(0, begin + END_S - time.monotonic()))
        finally:
            over.set()
        for each in writing:
            each.result()
    try:
        found = reader.read(conv, 0)
    except Rejected:  # the conversation itself is lost
        found = set()
    lost = sum(cid not in found for cid, _ in before)
    return (f"{got:,} of {len(missed):,}, in {took:.1f} s", f"{lost:,} of {len(before):,}")


def rooms(build, peer, directory):
    """Runs the chat room benchmark (caucus_rooms) against PEER, and returns the results as table cells."""
    subprocess.run(
        [ROOT / "scripts/bench/peers.sh", build, peer],
        check=True,
        stdout=sys.stderr,
        env={**os.environ, "CAUCUS_BENCH_RESULTS": str(directory)},
    )
    small, full = (json.loads((directory / f"room-{peer}-{size}.json").read_text()) for size in (16, 100))
    return (
        f"{small['messages_per_s']:,.0f}",
        f"{full['deliveries_per_s']:,.0f}",
        f"{full['server']['cpu_us_per_unit']:.2f} us",
    )


def main(build):
    if not IS_SMOKE_TEST:
        subprocess.run([ROOT / "bench/peers/install.sh"], check=True, stdout=sys.stderr)
    always = ["--appendonly", "yes", "--appendfsync", "always"]
    columns = []
    # Not in /tmp, which is often in memory: a sync must reach a disk.
    with tempfile.TemporaryDirectory(dir=build) as work:
        for peer, settings in (("redis_chat", []), ("redis_chat_durable", always), ("caucus", None)):
            if IS_SMOKE_TEST and settings is not None and not PEERS.exists():
                continue
            print(f"==> {peer}", file=sys.stderr)
            directory = pathlib.Path(work, peer)
            directory.mkdir()
            server = Server(build, directory, settings)
            try:
                cells = measure(server)
            finally:
                server.stop()
            columns.append(cells + rooms(build, peer, directory))
    names = (
        "Messages that a client receives after a minute offline",
        "Acknowledged messages lost by `kill -9` of the store",
        "Messages per second, 16 users",
        "Deliveries per second, 100 users",
        "CPU per delivery",
    )
    print("| | `caucus-redis` | with `appendfsync always` | `caucusd` |\n|---|---|---|---|")
    for row in zip(names, *columns):
        print("| " + " | ".join(row) + " |")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).resolve())
