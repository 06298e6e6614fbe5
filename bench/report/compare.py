"""Compares two runs of the benchmarks."""

from figures import all_figures
from tables import with_unit


def leaves(value, path=()):
    """Yields every number in nested dictionaries, with its key path."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from leaves(inner, (*path, key))
    elif isinstance(value, (int, float)) and not isinstance(value, bool):
        yield path, value


def figure_changes(before, after):
    """Rows of the figures that both runs have, with the change in per cent."""
    old = {(each.name, each.beside): each for each in all_figures(before)}
    yield "figure", "before", "after", "change", "ratio before", "after"
    for new in all_figures(after):
        was = old.get((new.name, new.beside))
        if was is None or None in (was.value, new.value):
            continue
        change = f"{(new.value / was.value - 1) * 100:+.0f} %" if was.value else ""
        yield (
            new.name,
            with_unit(was.value, was.unit),
            with_unit(new.value, new.unit),
            change,
            *(f"{each.ratio:.2f}x" if each.ratio else "" for each in (was, new)),
        )


def part_changes(before, after, least=0.2):
    """Rows of the 40 raw numbers that changed most, each by LEAST or more."""
    old = dict(leaves(before.measured))
    moved = []
    for path, new in leaves(after.measured):
        was = old.get(path)
        if was and new and path[-1] != "count":
            factor = new / was
            if max(factor, 1 / factor) >= 1 + least:
                moved.append((max(factor, 1 / factor), path, was, new))
    yield "raw number", "before", "after", "factor"
    for _, path, was, new in sorted(moved, reverse=True)[:40]:
        yield ".".join(path), f"{was:,.4g}", f"{new:,.4g}", f"{new / was:.2f}x"
