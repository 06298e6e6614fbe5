#!/usr/bin/python3
"""Fails if a Debian package whose files Caucus bundles has a pending update.

Usage: pending_updates.py PACKAGE...

Every update counts, because Debian also ships security fixes in point releases, and then removes them from its
security archive. The package lists are downloaded into a temporary directory. The check therefore needs no root,
and cannot pass on stale lists.
"""

import platform
import sys
import tempfile

import apt
import apt_pkg

CODENAME = platform.freedesktop_os_release()["VERSION_CODENAME"]


def is_security(origin):
    return origin.archive.endswith("-security")


def open_fresh_cache(directory):
    apt_pkg.config.set("Dir::State::lists", directory)
    apt_pkg.config.set("Dir::Cache", directory)
    apt_pkg.config.set("APT::Sandbox::User", "root")  # the user _apt cannot read the directory
    apt_pkg.config.clear("APT::Update")  # the system's hooks expect root, and the real lists
    cache = apt.Cache(memonly=True)
    cache.update(raise_on_error=False)  # an unrelated package source may be broken
    cache.open()
    return cache


def find_update(package):
    """Returns the newest pending version, if any. A pin cannot hide a security update."""
    offered = [one for one in package.versions if one == package.candidate or any(map(is_security, one.origins))]
    return max((one for one in offered if one > package.installed), default=None)


def main(names):
    with tempfile.TemporaryDirectory() as directory:
        cache = open_fresh_cache(directory)
        lists = apt_pkg.Cache(None).file_list
        if not any(map(is_security, lists)) or not any(one.codename == CODENAME for one in lists):
            sys.exit("error: cannot check for security updates: apt must reach the main and the security archive")
        pending = {name: update for name in sorted(set(names)) if (update := find_update(cache[name]))}
        for name, update in pending.items():
            print(f"{name} {cache[name].installed.version} -> {update.version}", file=sys.stderr)
    if pending:
        sys.exit(
            "error: these bundled libraries have pending updates. Install them, and run this again:\n"
            f"  sudo apt-get update && sudo apt-get install --only-upgrade {' '.join(pending)}"
        )


if __name__ == "__main__":
    main(sys.argv[1:])
