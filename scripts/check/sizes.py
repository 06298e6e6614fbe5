#!/usr/bin/env python3
"""Checks the sizes of files and C++ functions.

Usage: sizes.py ROOT. Hints are informational; errors fail the check.

               hint above   error above
    file       600 lines
    function   40 lines     70 lines

An .ipp file without a template is an error, too.
"""

import pathlib
import re
import subprocess
import sys

FILE_LINES_HINT = 600
FUNCTION_LINES_HINT = 40
FUNCTION_LINES_MAX = 70
CXX = {".cpp", ".hpp", ".ipp", ".c", ".h"}
SOURCES = CXX | {".js", ".mjs", ".css", ".html", ".py", ".sh", ".cmake"}

# Matches comments, strings and preprocessor directives, which are blanked out before parsing.
NOT_CODE = re.compile(
    r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"'
    r"|(?<![0-9A-Fa-f])'(?:\\.|[^'\\\n])+'|^[ \t]*#(?:\\\n|[^\n])*",
    re.DOTALL | re.MULTILINE,
)
# A block that begins with one of these words is not a function.
OTHER_BLOCK = re.compile(r"^(?:inline\s+)?(?:namespace|class|struct|union|enum|extern|export)\b")
TEMPLATE = re.compile(r"^template\s*<[^{]*?>\s*(?=\w|\[)")


def is_function(head, before):
    """Whether the text before a brace is a function header.

    Our format has a space before the brace of a function's body and none
    before the brace of an initialiser: `f() {`, but `a_{1}`.
    """
    head = TEMPLATE.sub("", head.strip())
    return (
        "(" in head
        and before.isspace()
        and not OTHER_BLOCK.match(head)
        and not head.endswith(("=", "return", ",", "("))
    )


def functions(text):
    """Yields (first line, lines, head) of each outermost function."""
    code = NOT_CODE.sub(lambda m: "\n" * m.group(0).count("\n") or " ", text)
    # One entry per open brace: the start of a function, or None.
    open_braces = []
    head_start = 0
    for at, char in enumerate(code):
        if char == "{":
            head = code[head_start:at]
            inside = any(entry is not None for entry in open_braces)
            found = not inside and is_function(head, code[at - 1 : at])
            start = at - len(head.lstrip()) if found else None
            open_braces.append(start)
            if code[at - 1 : at].isspace() or at == 0:
                head_start = at + 1
        elif char == "}" and open_braces:
            start = open_braces.pop()
            if start is not None:
                lines = code.count("\n", start, at) + 1
                name = " ".join(code[start:at].split("(")[0].split())
                yield code.count("\n", 0, start) + 1, lines, name
            # The function header continues after a member initialiser (`a_{1}, b_{2} {`).
            if start is not None or not inside_initialiser(code, at):
                head_start = at + 1
        elif char == ";" and not any(e is not None for e in open_braces):
            head_start = at + 1


def inside_initialiser(code, at):
    """Whether the brace at AT closes a member initialiser."""
    follows = code[at + 1 : at + 40].lstrip()
    return follows.startswith((",", "{"))


def tracked(root):
    names = subprocess.run(
        [
            "git",
            "-c",
            f"safe.directory={root}",
            "-C",
            str(root),
            "ls-files",
            "-z",
            "--cached",
            "--others",
            "--exclude-standard",
        ],
        check=True,
        capture_output=True,
        text=True,
    ).stdout.split("\0")
    return [name for name in names if name and (root / name).is_file()]


def file_findings(root, name):
    """Yields (place, is an error, text) for one file."""
    path = root / name
    if path.suffix not in SOURCES:
        return
    text = path.read_text(errors="replace")
    lines = text.count("\n")
    if lines > FILE_LINES_HINT and "DO NOT EDIT" not in text.partition("\n")[0]:
        yield name, False, f"{lines} lines; split the file if it has two subjects"
    if path.suffix == ".ipp" and not re.search(r"^template\s*<", text, re.MULTILINE):
        yield name, True, "an .ipp file is for templates; use .hpp and .cpp"
    if path.suffix in CXX:
        for line, length, head in functions(text):
            if length > FUNCTION_LINES_HINT:
                yield (f"{name}:{line}", length > FUNCTION_LINES_MAX, f"{length} lines in {head}")


def main():
    root = pathlib.Path(sys.argv[1]).resolve()
    names = tracked(root)
    findings = []
    for name in names:
        findings += file_findings(root, name)
    for place, is_error, text in findings:
        print(f"{place}: {'error' if is_error else 'hint'}: {text}")
    errors = sum(is_error for _, is_error, _ in findings)
    print(f"sizes: {errors} errors, {len(findings) - errors} hints")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
