"""One run of the benchmarks: the results of each part (a single benchmark), by name."""

import datetime
import json
import os
import pathlib
import platform
import re
import subprocess


class Run:
    """`measured` maps the name of each benchmark to the JSON that it wrote."""

    def __init__(self, facts, measured):
        self.facts = facts
        self.measured = measured
        # True if all benchmarks were run, in which case a missing result is an error.
        self.whole = facts.get("whole", False)

    @classmethod
    def of_directory(cls, directory):
        """Reads DIRECTORY/NAME.json for every benchmark; one that failed has no file. facts.json describes the machine
        when the run began."""
        measured = {}
        for path in sorted(pathlib.Path(directory).glob("*.json")):
            try:
                measured[path.stem] = json.loads(path.read_text())
            except ValueError:
                pass  # the program was killed while it wrote this file
        # Drop Google Benchmark's `context`, because it reveals the host name and local paths.
        measured.get("actors", {}).pop("context", None)
        return cls(measured.pop("facts", None) or facts_of_here(), measured)

    @classmethod
    def of_file(cls, path):
        text = json.loads(pathlib.Path(path).read_text())
        return cls(text["facts"], text["measured"])

    def save(self, path):
        pathlib.Path(path).write_text(json.dumps({"facts": self.facts, "measured": self.measured}, indent=1) + "\n")

    def get(self, name, *path):
        """Returns a value from the benchmark NAME. None if it is missing, or if the node failed, which makes the
        timings meaningless."""
        value = self.measured.get(name)
        if is_bad(name, value):
            return None
        for key in path:
            if not isinstance(value, dict) or key not in value:
                return None
            value = value[key]
        return value

    def actor(self, name, key="items_per_second"):
        """The value KEY of the Google Benchmark result NAME. None if it is
        missing or has failed."""
        for row in self.get("actors", "benchmarks") or []:
            if re.sub(r"/(real_time|iterations:\d+)", "", row["name"]) == name:
                return None if row.get("error_occurred") else row.get(key)
        return None

    def curve(self, prefix, *path):
        """Points (NUMBER, value) from all benchmarks named PREFIX-NUMBER, sorted."""
        points = []
        for name in self.measured:
            number = name.removeprefix(prefix + "-")
            value = self.get(name, *path) if number.isdigit() else None
            if value is not None:
                points.append((int(number), value))
        return sorted(points)

    def largest(self, prefix):
        """The largest NUMBER of all benchmarks named PREFIX-NUMBER, or None."""
        numbers = [
            int(name.removeprefix(prefix + "-")) for name in self.measured if name.removeprefix(prefix + "-").isdigit()
        ]
        return max(numbers, default=None)


def was_only_slowed(part):
    """Whether the node rejected messages because of overload, and nothing else
    went wrong."""
    return (
        list(part.get("errors", ())) == ["rate_limited"]
        and part["delivered"] == part["expected"]
        and part["unanswered"] == part["sessions_lost"] == 0
    )


def is_bad(name, part):
    """Whether a Caucus node had errors or lost messages in this benchmark. The `members` and `rate` benchmarks may
    overload the node, so back-pressure is no failure there."""
    return isinstance(part, dict) and (
        part.get("good") is False
        and not (name.startswith(("members-", "rate-")) and was_only_slowed(part))
        or name.startswith("room-caucus-")
        and part.get("missing", 0) > 0
    )


def facts_of_here():
    root = pathlib.Path(__file__).resolve().parents[2]
    commit = subprocess.run(
        ["git", "-c", f"safe.directory={root}", "-C", str(root), "describe", "--always", "--dirty"],
        capture_output=True,
        text=True,
        check=False,
    )
    return {
        "when": datetime.datetime.now().isoformat(" ", "minutes"),
        "commit": commit.stdout.strip() or "unknown",
        "cores": os.cpu_count(),
        "kernel": platform.release(),
        "load_average": round(os.getloadavg()[0], 2),
    }
