#!/usr/bin/env python3
"""Implements ./dev cluster: runs a local cluster and shows its status.

Usage: local_cluster.py PROGRAMS [ARGS]. PROGRAMS is the directory with caucusd and
caucus. The nodes find each other by multicast.

`start` and `add` run in another terminal. They write the node's number to a
named pipe in the cluster's directory, and the running cluster starts the node.
"""

import argparse
import fcntl
import hashlib
import http.client
import json
import os
import pathlib
import random
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import time

NODES_MAX = 9
# The smallest cluster that keeps its quorum when one node fails.
NODES_FOR_A_FAULT = 3
START_TIMEOUT_S = 300
RESPONSE_TIMEOUT_S = 2
START_POLL_S = 0.2
TABLE_POLL_S = 1
SAFE = "healthy: the cluster tolerates the failure of any one node"
MOVING = "the cluster is rebalancing"
PROBLEM = re.compile(r"^caucusd:| (warning|error|critical) ")
SETUP_LINK = re.compile(r" msg=setup link=(\S+)")


def fail(text):
    sys.exit(f"error: {text}")


def pick_port(taken):
    """Returns a free port. See free_ports in lib.sh for the range."""
    while True:
        port = random.randrange(10100, 20000)
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        if port not in taken:
            return port


class Node:
    """A node and its directory. Its ports are persistent, so that web clients can reconnect."""

    def __init__(self, directory):
        self.directory = directory
        self.number = int(directory.name.removeprefix("node-"))
        self.port, self.link_port = map(int, (directory / "ports").read_text().split())
        self.url = f"http://127.0.0.1:{self.port}"
        self.process = None
        self.log = None
        self.setup_links = []

    def start(self, programs, cluster_name):
        data = self.directory / "data"
        line = [
            programs / "caucusd",
            "--data",
            data,
            "--cluster-name",
            cluster_name,
            "--files",
            self.directory.parent / "files",
            "--backup-to",
            self.directory.parent / "backups",
            "--listen",
            f"127.0.0.1:{self.port}",
            "--cluster-listen",
            f"127.0.0.1:{self.link_port}",
            "--local-registration",
            "127.0.0.1",
            "--node",
            str(self.number),
            "--bootstrap-expect",
            str(len(find_nodes(self.directory.parent))),
        ]
        with open(self.directory / "log", "ab") as log:
            self.log = open(log.name, errors="replace")
            self.log.seek(0, os.SEEK_END)
            # Use a new session, so that Ctrl-C reaches only this script. A second signal would
            # abort the node's graceful shutdown.
            self.process = subprocess.Popen(line, stdin=subprocess.DEVNULL, stderr=log, start_new_session=True)

    def read_news(self):
        """Returns a line for each new problem in the log, and one if the process has ended."""
        if not self.process:
            return []
        code = self.process.poll()
        lines = self.log.readlines()
        news = [f"node {self.number}: {line.rstrip()}" for line in lines if PROBLEM.search(line)]
        self.setup_links += SETUP_LINK.findall("".join(lines))
        if code is not None:
            how = f"signal {-code}" if code < 0 else f"code {code}"
            news.append(f"==> node {self.number} exited with {how}; its log is {self.log.name}")
            self.process = None
            self.log.close()
        return news

    def responds(self, path):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=RESPONSE_TIMEOUT_S)
        try:
            connection.request("GET", path)
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def ask_status(self, programs):
        """Returns the status of the whole cluster, or None."""
        try:
            status = json.loads(
                subprocess.run(
                    [
                        programs / "caucus",
                        "admin",
                        "status",
                        "--json",
                        "--url",
                        self.url,
                        "--data",
                        self.directory / "data",
                    ],
                    capture_output=True,
                    check=False,
                    timeout=RESPONSE_TIMEOUT_S,
                ).stdout
            )
            return status if "nodes" in status else None
        except (subprocess.SubprocessError, ValueError):
            return None


def find_nodes(data):
    nodes = [Node(ports.parent) for ports in data.glob("node-*/ports")]
    return sorted(nodes, key=lambda node: node.number)


def create_node(data):
    """Creates the next node's directory. Removed nodes keep theirs, so numbers are never reused."""
    nodes = find_nodes(data)
    if len(nodes) >= NODES_MAX:
        fail(f"the cluster already has the maximum of {NODES_MAX} nodes")
    ports = [port for node in nodes for port in (node.port, node.link_port)]
    for _ in range(2):
        ports.append(pick_port(ports))
    last = max((int(one.name.removeprefix("node-")) for one in data.glob("node-*")), default=0)
    directory = data / f"node-{last + 1}"
    directory.mkdir()
    (directory / "ports").write_text(f"{ports[-2]} {ports[-1]}\n")
    return Node(directory)


def assess(nodes, status):
    """Returns a one-line summary of the cluster's health."""
    dead = [node.number for node in nodes if not node.process]
    if dead:
        return f"node {dead[0]} is down; restart it with: ./dev cluster start {dead[0]}"
    if not status:
        return "the cluster status is unavailable"
    rows = [row for row in status["nodes"] if row["state"] != "removed"]
    if len(rows) < len(nodes) or not all(row["up"] for row in rows):
        reached = {row["client_url"] for row in rows if row["up"]}
        missing = [str(node.number) for node in nodes if node.url not in reached]
        return f"the cluster cannot reach node {', '.join(missing)}"
    if status["health"] == "critical":
        return "not all shards have a leader yet"
    # `unsettled` counts the Raft groups whose replicas are not all voters yet.
    if status["unsettled"] or any(
        row["replicas"] != row["placed"] or (row["state"] == "active" and not row["placed"]) for row in rows
    ):
        return MOVING
    if not all(node.responds("/readyz") for node in nodes):
        return MOVING
    return SAFE


def format_table(nodes, status):
    rows = {row["client_url"]: row for row in status["nodes"]} if status else {}
    layout = "{:<6}{:<9}{:<24}{:<7}{:<10}{:<7}{}".format
    lines = [layout("NODE", "PID", "URL", "LEADS", "REPLICAS", "LAG", "CLIENTS")]
    for node in nodes:
        row = rows.get(node.url)
        figures = (
            ["-"] * 4
            if not (node.process and row and row["up"])
            else [row["leaders"], f"{row['replicas']}/{row['placed']}", row["lag"], row["connections"]]
        )
        lines.append(layout(node.number, node.process.pid if node.process else "down", node.url, *figures))
    return lines


class Screen:
    """Redraws the status table at the bottom of a terminal. If the output is a file
    or a pipe, prints the table whenever it changes."""

    def __init__(self):
        self.is_terminal = sys.stdout.isatty() and os.environ.get("TERM") != "dumb"
        self.table = []

    def show(self, news, table=()):
        lines = list(news)
        if self.is_terminal:
            if self.table:  # erase the previous table
                print(f"\r\x1b[{len(self.table)}A\x1b[J", end="")
            width = shutil.get_terminal_size().columns
            lines += [line[:width] for line in table]
        elif table != self.table:
            lines += table
        self.table = table
        print("".join(f"{line}\n" for line in lines), end="", flush=True)


class Cluster:
    def __init__(self, programs, data):
        self.programs = programs
        self.data = data
        # Derive a unique cluster name, so that other local clusters stay separate.
        self.name = "dev-" + hashlib.sha256(bytes(data)).hexdigest()[:16]
        self.nodes = []
        self.screen = Screen()
        self.must_stop = False
        self.was_safe = True  # the first table is shown after `await_safety`
        self.has_shown_setup = False

    def run(self, count):
        for name in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(name, lambda *_: setattr(self, "must_stop", True))
        while len(find_nodes(self.data)) < count:
            create_node(self.data)
        pipe = self.data / "requests"
        pipe.unlink(missing_ok=True)
        os.mkfifo(pipe, 0o600)
        requests = os.open(pipe, os.O_RDWR)  # O_RDWR prevents EOF when a writer closes
        try:
            for node in find_nodes(self.data):
                if node.responds("/healthz"):
                    fail(f"node {node.number} from an earlier run is still up at {node.url}; stop it first")
            for node in find_nodes(self.data):
                self.start_node(node.number)
            self.await_safety()
            while not self.must_stop:
                self.show_table()
                if select.select([requests], [], [], TABLE_POLL_S)[0]:
                    for number in os.read(requests, 4096).split():
                        self.was_safe = False
                        self.start_node(int(number))
        finally:
            self.stop_nodes()

    def start_node(self, number):
        node = next((node for node in self.nodes if node.number == number), None)
        if not node:
            node = Node(self.data / f"node-{number}")
            self.nodes.append(node)
        if node.process:
            try:
                node.process.wait(RESPONSE_TIMEOUT_S)  # the node may be exiting right now
            except subprocess.TimeoutExpired:
                return
            self.screen.show(node.read_news())
        node.start(self.programs, self.name)

    def read_news(self):
        return [line for node in self.nodes for line in node.read_news()]

    def ask_status(self):
        responses = (
            node.ask_status(self.programs) for node in self.nodes if node.process and node.responds("/healthz")
        )
        return next(filter(None, responses), None)

    def await_safety(self):
        self.screen.show([f"==> starting {len(self.nodes)} nodes; data and logs are in {self.data}"])
        began = time.monotonic()
        while not self.must_stop:
            self.screen.show(self.read_news())
            if not all(node.process for node in self.nodes):
                fail("the cluster failed to start")
            verdict = assess(self.nodes, self.ask_status())
            waited = time.monotonic() - began
            if verdict == SAFE:
                return self.screen.show(
                    [
                        *(
                            f"==> node {node.number} is at {node.url}, process {node.process.pid}"
                            for node in self.nodes
                        ),
                        f"==> ready after {waited:.1f} s; Ctrl-C stops all nodes",
                        "==> in another terminal, try: "
                        + ("kill -9 PID, ./dev cluster start NODE, " if len(self.nodes) >= NODES_FOR_A_FAULT else "")
                        + "./dev cluster add",
                    ]
                )
            if waited > START_TIMEOUT_S:
                fail(f"after {START_TIMEOUT_S} s, {verdict}")
            time.sleep(START_POLL_S)

    def show_table(self):
        status = self.ask_status()
        news = self.read_news()
        links = [link for node in self.nodes for link in node.setup_links]
        if links and not self.has_shown_setup:  # every node logs a setup link
            self.has_shown_setup = True
            news.append(f"==> to create the operator account, open {links[0]}")
        removed = [row["client_url"] for row in (status or {}).get("nodes", []) if row["state"] == "removed"]
        for node in [node for node in self.nodes if node.url in removed and not node.process]:
            (node.directory / "ports").unlink()  # a removed node cannot be restarted
            self.nodes.remove(node)
        verdict = assess(self.nodes, status)
        # Rebalancing a healthy cluster is safe: a replica is removed only after its replacement is
        # added.
        if verdict == MOVING and self.was_safe:
            verdict = SAFE
        self.was_safe = verdict == SAFE
        if verdict == SAFE and len(self.nodes) < NODES_FOR_A_FAULT:
            verdict = f"the cluster needs {NODES_FOR_A_FAULT} nodes to tolerate a node failure"
        self.screen.show(news, ["", *format_table(self.nodes, status), verdict])

    def stop_nodes(self):
        running = [node.process for node in self.nodes if node.process]
        for process in running:
            process.terminate()
        for process in running:
            process.wait()


def run_cluster(programs, data, count):
    try:
        data.mkdir(parents=True, exist_ok=True)
        lock = open(data / "lock", "w")
    except OSError as error:
        fail(f"cannot use {data} as a directory: {error.strerror}")
    with lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            fail(f"another cluster uses {data}; stop it, or choose another directory with --data")
        Cluster(programs, data).run(count)


def request_start(data, number):
    """Requests that the running cluster start a node, or add one if `number` is None."""
    try:
        requests = os.open(data / "requests", os.O_WRONLY | os.O_NONBLOCK)
    except OSError:
        fail(f"no cluster is running in {data}; start ./dev cluster, or specify its directory with --data")
    node = (
        create_node(data)
        if number is None
        else next((node for node in find_nodes(data) if node.number == number), None)
    )
    if not node:
        fail(f"there is no node {number}; add a node with: ./dev cluster add")
    if node.responds("/healthz"):
        fail(f"node {number} is already running")
    log = open(node.directory / "log", "a+", errors="replace")  # read only new lines
    os.write(requests, f"{node.number}\n".encode())
    deadline = time.monotonic() + START_TIMEOUT_S
    while not node.responds("/healthz"):
        for line in log.readlines():
            if re.match("caucusd: (?!ignoring)", line):  # a fatal startup error
                fail(f"node {node.number} failed to start: {line.rstrip()}")
        if time.monotonic() > deadline:
            fail(f"node {node.number} is not responding; its log is {node.directory}/log")
        time.sleep(START_POLL_S)
    print(f"==> node {node.number} is at {node.url}")


def main():
    home = pathlib.Path(os.environ.get("XDG_DATA_HOME") or pathlib.Path.home() / ".local/share")
    parser = argparse.ArgumentParser(
        prog="./dev cluster", usage="%(prog)s [--release] [--nodes N] [--data DIR] [start NODE | add]"
    )
    parser.add_argument(
        "--nodes",
        type=int,
        choices=range(1, NODES_MAX + 1),
        default=3,
        metavar="N",
        help=f"minimum number of nodes, 1 to {NODES_MAX} (default: 3)",
    )
    parser.add_argument(
        "--data",
        type=pathlib.Path,
        default=home / "caucus-cluster",
        metavar="DIR",
        help="the cluster's directory (default: %(default)s)",
    )
    parser.add_argument(
        "action",
        nargs="?",
        choices=["start", "add"],
        metavar="start NODE | add",
        help="in a running cluster: restart a stopped node, or add a new one",
    )
    parser.add_argument("node", nargs="?", type=int, help=argparse.SUPPRESS)
    args = parser.parse_intermixed_args(sys.argv[2:])
    if (args.action == "start") != (args.node is not None):
        parser.error("start requires a node id, and add takes no argument")
    if args.action:
        request_start(args.data.resolve(), args.node)
    else:
        run_cluster(pathlib.Path(sys.argv[1]), args.data.resolve(), args.nodes)


if __name__ == "__main__":
    main()
