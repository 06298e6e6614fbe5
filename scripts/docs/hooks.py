"""MkDocs hooks that publish the repository's Markdown unchanged.

The documents link to files outside docs/, so the site mirrors the repository's paths.
The navigation is derived from the index, docs/README.md.
"""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parents[2]
LINK_TARGET = re.compile(r'(?:\]\(|\bsrc(?:set)?=")([^)"#\s]+)')
SERVED_UNCHANGED = {".md", ".png", ".svg", ".jpg", ".webp", ".gif", ".json", ".yaml"}


def resolve(page, target):
    """Returns the repository path that a relative link on `page` points to."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))


def on_config(config):
    """Makes a tab of each `##` heading of the index, a section of each `###`, and an entry of each row or item."""
    index = "docs/README.md"
    section = [{"Overview": "README.md"}, {"All documents": index}]
    config.nav = [{"Home": section}]
    for line in (ROOT / index).read_text().splitlines():
        if line.startswith("## "):
            tab = section = []
            config.nav.append({line[3:]: tab})
        elif line.startswith("### "):
            section = []
            tab.append({line[4:]: section})
        elif entry := re.match(r"[|-] \[(.+?)\]\((.+?)\)", line):
            section.append({entry[1]: resolve(index, entry[2])})


def on_files(files, config):
    """Returns the theme's files, the README, all pages in docs/, and every file that they link to."""
    site = Files(file for file in files if file.src_dir != config.docs_dir)
    pending = ["README.md", *(f"docs/{file.src_uri}" for file in files.documentation_pages())]
    while pending:
        path = pending.pop()
        source = ROOT / path
        if path in site.src_uris or path.startswith(("../", "/")) or not source.is_file():
            continue  # MkDocs reports links to missing files
        # The extension .txt makes browsers display source code instead of downloading it.
        destination = None if source.suffix in SERVED_UNCHANGED else f"{path}.txt"
        site.append(File(path, str(ROOT), config.site_dir, config.use_directory_urls, dest_uri=destination))
        if source.suffix == ".md":
            pending += [resolve(path, target) for target in LINK_TARGET.findall(source.read_text())]
    return site
