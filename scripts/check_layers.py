#!/usr/bin/env python3
"""Fails when a file includes something that its folder may not know about.

Usage: check_layers.py ROOT. Prints one line per forbidden include.
"""
import pathlib
import re
import sys

# The folders that each folder may include. Each folder knows only those above
# it.
MAY_INCLUDE = {
    "model": {"model"},
    "cluster": {"cluster", "model"},
    "replication": {"replication", "model"},
    "storage": {"storage", "model"},
    "auth": {"auth", "model"},
    "net": {"net", "model"},
    "push": {"push", "model"},
    "actors": {"actors", "cluster", "replication", "storage", "net", "auth",
               "push", "model"},
    "web": {"web"},
    "node": {"node", "web", "actors", "cluster", "replication", "storage",
             "net", "auth", "push", "model"},
    "cli": {"cli", "node", "net", "auth", "model"},
    # Of actors/ only headers that need no other file.
    "redis": {"redis", "actors", "web", "net", "auth", "model"},
}

# The folders in actors/ that a folder in actors/ may include, beside itself.
# Each may include the files of actors/ itself, and every interface.hpp.
ROOMS = {"shard": {"conversation", "presence"}}

# The folders that may include each library (named by the first part of the
# include's path, or all of it), and the kinds of files that may. Heavy headers
# stay out of our own headers, because they add seconds to each file that sees
# them.
ANYWHERE = {".hpp", ".h", ".cpp", ".ipp", ".c"}
NOT_IN_HEADERS = {".cpp", ".ipp", ".c"}
LIBRARIES = {
    "caf": ({"actors", "node", "redis"}, ANYWHERE),
    "boost": ({"net", "node", "cli", "redis"}, NOT_IN_HEADERS),
    "boost/pfr.hpp": ({"model"}, ANYWHERE),
    "nlohmann": ({"auth", "net", "push", "node", "cli"}, NOT_IN_HEADERS),
    "nlohmann/json_fwd.hpp": ({"cli"}, ANYWHERE),  # declares only names
    "rocksdb": ({"storage"}, {".cpp"}),
    "sodium": ({"auth"}, NOT_IN_HEADERS),
    "sodium.h": ({"auth"}, NOT_IN_HEADERS),
    "jwt.h": ({"auth"}, NOT_IN_HEADERS),
    "curses.h": ({"cli"}, {".cpp"}),
    "curl": ({"push"}, {".cpp"}),
    "hiredis": ({"redis", "cli"}, {".cpp"}),
    "openssl": ({"auth", "net", "push", "actors"}, NOT_IN_HEADERS),
    "raft.h": ({"replication"}, {".c", ".h"}),
}

# actors/ may include a header of these folders only if that header does not
# include a heavy library, not even through other headers. So an actor test
# compiles without Boost, RocksDB or JSON.
OUTER = {"net", "storage", "auth", "push"}
HEAVY = {"boost", "nlohmann", "rocksdb", "sodium", "sodium.h", "jwt.h",
         "openssl", "curl"}

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]')


def includes(path):
    """Yields (line number, included path)."""
    for number, line in enumerate(path.read_text().splitlines(), 1):
        match = INCLUDE.match(line)
        if match:
            yield number, match.group(1)


def heavy_below(root, target, seen):
    """The heavy library that the header TARGET includes in the end, or None."""
    path = root / target
    if target in seen or not path.is_file():
        return None
    seen.add(target)
    for _, inner in includes(path):
        top = inner.split("/")[0]
        found = top if top in HEAVY else heavy_below(root, inner, seen)
        if found:
            return found
    return None


def room(path):
    """The folder in actors/ that holds PATH, or "" for actors/ itself."""
    parts = pathlib.PurePath(path).parts
    return parts[1] if len(parts) > 2 else ""


def problem(root, path, target):
    """Says what is wrong with one include, or None."""
    home = path.relative_to(root).parts[0]
    top = target.split("/")[0]
    if top in MAY_INCLUDE and top not in MAY_INCLUDE[home]:
        return f"{home}/ may not include {top}/"
    if home == top == "actors" and not target.endswith("/interface.hpp"):
        here, there = room(path.relative_to(root)), room(target)
        if there not in {"", here} | ROOMS.get(here, set()):
            return f"actors/{here} may not include actors/{there}/"
    if home == "actors" and top in OUTER:
        heavy = heavy_below(root, target, set())
        if heavy:
            return f"actors/ may not include {target}: it includes {heavy}, maybe through another header"
    library = target if target in LIBRARIES else top
    if library in LIBRARIES:
        homes, kinds = LIBRARIES[library]
        if home not in homes:
            return f"{home}/ may not include {library}"
        if path.suffix not in kinds:
            return f"{library} may not be included by a {path.suffix} file"
    return None


def problems(root):
    for home in MAY_INCLUDE:
        for path in sorted((root / home).rglob("*")):
            if path.suffix not in ANYWHERE:
                continue
            for number, target in includes(path):
                text = problem(root, path, target)
                if text:
                    yield f"{path.relative_to(root)}:{number}: {text}"


def main():
    found = list(problems(pathlib.Path(sys.argv[1]).resolve()))
    for line in found:
        print(line)
    print(f"layers: {len(found)} forbidden includes")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
