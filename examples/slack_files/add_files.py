#!/usr/bin/env python3
"""Downloads the attachments that a Slack export links to, and adds them to the zip file.

`caucus import slack` then imports them. Run this again to retry failed downloads.
Usage: add_files.py EXPORT.zip
"""

import json
import sys
import urllib.request
import zipfile


def list_files(export):
    """Yields the id, download URL and media type of each file that Slack hosts."""
    for name in export.namelist():
        if not name.endswith(".json") or "__uploads/" in name:
            continue
        try:
            rows = json.loads(export.read(name))
        except ValueError:
            continue  # the import reports this file
        for row in rows if isinstance(rows, list) else []:
            for file in row.get("files") or [row.get("file") or {}]:
                if file.get("url_private_download", "").startswith("http") and not file.get("is_external"):
                    yield file["id"], file["url_private_download"], file.get("mimetype")


def download(url, mimetype):
    with urllib.request.urlopen(url, timeout=60) as response:
        # Slack answers a revoked link with its login page.
        if response.headers.get_content_type() == "text/html" != mimetype:
            raise OSError("Slack wants a login: the export's file links have expired")
        return response.read()


def main(path):
    added = failed = 0
    with zipfile.ZipFile(path, "a") as export:
        present = {name.split("__uploads/")[1].split("/")[0] for name in export.namelist() if "__uploads/" in name}
        for file_id, url, mimetype in list(list_files(export)):
            if file_id in present:
                continue
            present.add(file_id)
            try:
                export.writestr(f"__uploads/{file_id}/file", download(url, mimetype))
                added += 1
            except OSError as error:
                print(f"{file_id}: {error}", file=sys.stderr)
                failed += 1
    print(f"files added: {added}, failed: {failed}")
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) != 2 or not zipfile.is_zipfile(sys.argv[1]):
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1]))
