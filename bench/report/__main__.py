"""Turns the results of the benchmarks into tables, an HTML report and a comparison.

Exit code 1: a node lost messages or reported errors, or a full run lacks a
figure.

Usage: python3 bench/report actors PROGRAM   runs caucus_bench, and prints one table
       python3 bench/report begin DIRECTORY     records the state of the machine
       python3 bench/report table DIRECTORY     prints the tables
       python3 bench/report write DIRECTORY PAGE.html NUMBERS.json
       python3 bench/report compare BEFORE.json AFTER.json
       python3 bench/report document DIRECTORY  publishes the results in build/day or build/goals
       python3 bench/report readme DIRECTORY    updates docs/speed
"""

import json
import pathlib
import sys

from actors import actor_rows, measure_medians
from compare import figure_changes, part_changes
from document import document_files, results_file
from figures import bad_parts
from page import page
from readme import readme_files
from run import Run, facts_of_here
from tables import as_text, figure_rows, peer_rows, scenario_rows

ROOT = pathlib.Path(__file__).resolve().parents[2]


def show(run):
    print(f"machine: {run.facts['cores']} cores, Linux {run.facts['kernel']}; the load generator shares them")
    # The last column, each server's guarantees, is too wide for a terminal, so only the HTML report has it.
    short_peers = [row[:-1] for row in peer_rows(run)]
    for found in (list(figure_rows(run)), short_peers, list(scenario_rows(run))):
        if len(found) > 1:
            print(as_text(found) + "\n")
    bad = list(bad_parts(run))
    for line in bad:
        print("problem: " + line)
    return 1 if bad else 0


def main(arguments):
    match arguments:
        case ["actors", program]:
            print(as_text(actor_rows(measure_medians(program))))
        case ["begin", directory]:
            (pathlib.Path(directory) / "facts.json").write_text(json.dumps({**facts_of_here(), "whole": True}))
        case ["table", directory]:
            return show(Run.of_directory(directory))
        case ["write", directory, html_file, json_file]:
            run = Run.of_directory(directory)
            run.save(json_file)
            pathlib.Path(html_file).write_text(page(run))
            return show(run)
        case ["compare", before, after]:
            runs = Run.of_file(before), Run.of_file(after)
            print(as_text(figure_changes(*runs)) + "\n")
            print(as_text(part_changes(*runs)))
        case ["document", directory]:
            run = Run.of_directory(directory)
            if not run.measured:
                sys.exit(f"{directory} has no results")
            if bad := list(bad_parts(run)):
                sys.exit("no document was changed, because this run has problems: " + "; ".join(bad))
            for path, text in document_files(ROOT, run).items():
                path.write_text(text, "utf-8")
            run.save(ROOT / results_file(run))
        case ["readme", directory]:
            run = Run.of_directory(directory)
            for path, text in readme_files(ROOT, run).items():
                path.write_text(text, "utf-8")
            run.save(ROOT / "docs/speed/run.json")
        case _:
            sys.exit(__doc__)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
