"""Writes the report as one HTML file that loads nothing else."""

import html

from curves import all_curves
from figures import bad_parts
from plots import plot
from tables import figure_rows, peer_rows, scenario_rows

STYLE = """
body{font:15px/1.5 system-ui,sans-serif;margin:2rem auto;max-width:76rem;
padding:0 1rem;color:#222;background:#fff}
table{border-collapse:collapse;font-size:13px;margin:1rem 0;display:block;
overflow-x:auto}
th,td{text-align:left;padding:.3rem .7rem;border-bottom:1px solid #ddd;
vertical-align:top}
td.yes{color:#2d6a2d;font-weight:600}td.no{color:#b3261e;font-weight:600}
.plots{display:flex;flex-wrap:wrap;gap:1rem}
figure{margin:0;flex:1 1 26rem;max-width:36rem}figcaption{font-weight:600}
figure p{font-size:13px;margin:.2rem 0}figure span{margin-right:1rem}
svg{width:100%;height:auto;font-size:11px}svg text{fill:#555}
.grid{stroke:#e4e4e4}
"""


def table(rows):
    rows = list(rows)
    if len(rows) < 2:
        return "<p>Not measured in this run.</p>"
    head = "".join(f"<th>{html.escape(cell)}</th>" for cell in rows[0])
    body = "".join(
        "<tr>"
        + "".join(
            f'<td class="{cell}">{cell}</td>' if cell in ("yes", "no") else f"<td>{html.escape(str(cell))}</td>"
            for cell in row
        )
        + "</tr>"
        for row in rows[1:]
    )
    return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"


def plots_of(run):
    return [plot(*each) for each in all_curves(run)]


def page(run):
    facts = run.facts
    bad = "".join(f"<li>{html.escape(line)}</li>" for line in bad_parts(run))
    return f"""<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Caucus: benchmarks</title><style>{STYLE}</style></head><body>
<h1>Caucus: benchmarks</h1>
<p>{html.escape(str(facts["when"]))}, commit {html.escape(facts["commit"])},
{facts["cores"]} cores, Linux {html.escape(facts["kernel"])}, load average before
{facts["load_average"]}. Servers and the load generator share these cores, so
compare ratios rather than absolute values.</p>
<h2>Performance goals</h2>{table(figure_rows(run))}
<h2>Other servers</h2><p>All servers get the same load. CPU time is summed over
all processes of a server.</p>{table(peer_rows(run))}
<h2>Scenarios</h2>{table(scenario_rows(run))}
<h2>Curves</h2><div class="plots">{"".join(plots_of(run))}</div>
{f"<h2>Problems</h2><ul>{bad}</ul>" if bad else ""}
</body></html>
"""
