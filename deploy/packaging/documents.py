"""Copies the documentation into a package, keeping the source tree's layout.

Usage: documents.py TREE DESTINATION

A link to a file that the package lacks, such as source code, is replaced with that file's path.
"""

import posixpath
import re
import shutil
import sys
from pathlib import Path

OTHER_FILES = {
    "README.md",
    "CHANGELOG.md",
    "SECURITY.md",
    "deploy/README.md",
    "clients/javascript/README.md",
    "clients/python/README.md",
    "docs/screenshots/group_desk_dark.png",
}
LINK = re.compile(r"!?\[([^][]*)\]\(([^)#\s]+)[^)\s]*\)")


def replace_dead_links(tree, page, packaged):
    def replace(link):
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page), link[2]))
        if target in packaged or not (tree / target).exists():  # a URL, or code that resembles a link
            return link[0]
        return link[1] if target in link[1] else f"{link[1]} (`{target}` in the source tree)"

    return LINK.sub(replace, (tree / page).read_text())


def main(tree, destination):
    documents = (str(path.relative_to(tree)) for path in tree.glob("docs/**/*") if path.is_file())
    packaged = OTHER_FILES | {name for name in documents if not name.startswith("docs/screenshots/")}
    for name in packaged:
        (destination / name).parent.mkdir(parents=True, exist_ok=True)
        if name.endswith(".md"):
            (destination / name).write_text(replace_dead_links(tree, name, packaged))
        else:
            shutil.copyfile(tree / name, destination / name)


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
