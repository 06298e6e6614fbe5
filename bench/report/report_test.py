"""Tests of the benchmark report."""

import json
import pathlib
import re
import sys
import tempfile
import unittest
import xml.etree.ElementTree as xml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

from actors import ROWS, actor_rows, measure_ns  # noqa: E402
from compare import figure_changes, part_changes  # noqa: E402
from document import DAY_FILE, TABLES, document_files, goal_rows, with_table  # noqa: E402
from figures import all_figures, bad_parts  # noqa: E402
from page import page, plots_of  # noqa: E402
from plots import decades, exponent, plot  # noqa: E402
from readme import chart, readme_files, times  # noqa: E402
from run import Run  # noqa: E402
from tables import as_text, figure_rows, peer_rows  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[2]
FACTS = {"when": "2026-01-01 00:00", "commit": "abc<", "cores": 2, "kernel": "6", "load_average": 0.1}


def run_of(**measured):
    return Run(FACTS, {name.replace("_", "-"): part for name, part in measured.items()})


class Report(unittest.TestCase):
    def test_a_figure_is_compared_with_the_limit_from_the_same_run(self):
        run = run_of(
            fanout_1000={"server": {"cpu_us_per_unit": 6}},
            sockets_send={"cpu_us_per_send": 10},
            sockets_uring={"cpu_us_per_send": 3},
        )
        send, uring = list(all_figures(run))
        self.assertAlmostEqual(send.ratio, 0.6)
        self.assertAlmostEqual(uring.ratio, 2)
        self.assertFalse(uring.reached)

    def test_without_a_limit_a_goal_is_neither_reached_nor_missed(self):
        run = run_of(fanout_1000={"server": {"cpu_us_per_unit": 6}})
        self.assertEqual([each.reached for each in all_figures(run)], [None, None])

    def test_an_acknowledgement_may_take_one_sync_and_half_a_millisecond(self):
        run = run_of(send_1={"ack": {"p50_us": 900}}, disk_before={"p50_us": 450}, disk_after={"p50_us": 700})
        figure = next(all_figures(run))
        self.assertEqual(figure.limit, 450)
        self.assertTrue(figure.reached)

    def test_a_failed_part_has_no_figures(self):
        part = {"good": False, "rss_bytes_per_session": 5000}
        self.assertEqual(list(all_figures(run_of(idle=part))), [])
        run = Run({**FACTS, "whole": True}, {"idle": part})
        rows = {row[0]: row for row in figure_rows(run)}
        self.assertEqual(rows["F4 memory per idle connection"][-1], "not measured")
        self.assertEqual(sum(name.startswith("F") for name in rows), 28)

    def test_messages_lost_with_a_killed_node_are_reported(self):
        part = {"good": False, "ack": {"max_us": 1e6}, "read_back": {"acknowledged": 9, "lost": 2, "doubled": 1}}
        wait, wrong = all_figures(run_of(cluster_kill=part))
        self.assertFalse(wait.reached)
        self.assertEqual((wrong.value, wrong.reached), (3, False))

    def test_a_delivery_is_compared_with_the_cheapest_other_server(self):
        run = Run(
            FACTS,
            {
                f"room-{peer}-100": {"server": {"cpu_us_per_unit": us}}
                for peer, us in (("caucus", 1), ("nats", 2), ("redis_chat", 4))
            },
        )
        [figure] = all_figures(run)
        self.assertEqual((figure.ratio, figure.reached), (0.5, True))
        self.assertIn("nats", figure.beside)

    def test_three_replicas_are_compared_with_one_node_and_with_jetstream(self):
        run = Run(
            FACTS,
            {
                name: {"server": {"cpu_us_per_unit": us}}
                for name, us in (("cluster-1-many", 50), ("cluster-3-many", 150), ("replicas-jetstream_3", 100))
            },
        )
        self.assertEqual([(each.ratio, each.reached) for each in all_figures(run)], [(3, False), (1.5, None)])

    def test_the_bytes_between_nodes_have_a_goal_for_each_size_and_a_curve(self):
        run = run_of(spread_128x1000_3={"link_bytes_per_send": 5000}, spread_128x1000_15={"link_bytes_per_send": 7001})
        self.assertEqual([each.reached for each in all_figures(run)], [True, False])
        self.assertEqual(sum(1 for each in plots_of(run) if each), 1)

    def test_an_incomplete_result_file_is_ignored(self):
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory)
            (path / "whole.json").write_text('{"good": false, "delivered": 1}')
            (path / "half.json").write_text('{"good": fal')
            (path / "actors.json").write_text('{"context": {"host_name": "x"}}')
            run = Run.of_directory(directory)
        self.assertEqual(run.measured["actors"], {})
        self.assertNotIn("half", run.measured)
        self.assertEqual(len(list(bad_parts(run))), 1)

    def test_curve_points_are_sorted_and_other_parts_ignored(self):
        run = run_of(members_100={"x": 2}, members_20={"x": 1}, members_x={"x": 9}, members_300={"y": 1})
        self.assertEqual(run.curve("members", "x"), [(20, 1), (100, 2)])

    def test_the_figures_come_from_the_fullest_node(self):
        run = run_of()
        for size, ms in ((1000, 10), (10_000_000, 400)):
            run.measured[f"start-{size}"] = {"ready_ms": [9999, ms, 1], "bytes": size}
        ready = list(all_figures(run))[-1]
        self.assertEqual(ready.value, 0.4)
        self.assertIn("1 M conversations, 10 M messages", ready.name)

    def test_google_benchmark_results_are_found_by_name(self):
        run = run_of(actors={"benchmarks": [{"name": "link_tls/4096/real_time", "items_per_second": 6e5}]})
        self.assertEqual(run.actor("link_tls/4096"), 6e5)
        self.assertIsNone(run.actor("link_tls/1"))

    def test_a_plot_is_well_formed_and_within_its_frame(self):
        text = plot("a < b", "x", "y", {"one & two": [(1, 5), (1000, 50_000)], "nothing": [(1, 0)]})
        tree = xml.fromstring(text)
        circles = list(tree.iter("circle"))
        self.assertEqual(len(circles), 2)
        for each in circles:
            self.assertTrue(0 <= float(each.get("cx")) <= 460)
            self.assertTrue(0 <= float(each.get("cy")) <= 300)
        self.assertEqual(plot("none", "x", "y", {"nothing": [(1, 0)]}), "")

    def test_the_exponent_of_a_curve_is_computed(self):
        self.assertAlmostEqual(exponent([(1, 3), (10, 300), (100, 30_000)]), 2)
        self.assertIsNone(exponent([(5, 1), (5, 2)]))

    def test_an_axis_has_at_least_two_marks(self):
        self.assertEqual(decades(10, 10), [10, 100])
        self.assertEqual(decades(0.5, 20), [0.1, 1, 10, 100])

    def test_a_page_has_the_figures_and_loads_nothing_from_the_network(self):
        run = run_of(
            members_10={"deliveries_per_s": 10, "acks_per_s": 1},
            fanout_100={
                "deliveries_per_s": 700_000,
                "connections": 100,
                "seconds": 1,
                "acks_per_s": 1,
                "generator": {"cpu_s": 0.5},
            },
        )
        text = page(run)
        self.assertIn("abc&lt;", text)
        self.assertIn("700,000 /s", text)
        self.assertNotIn("http", text)
        self.assertEqual(sum(1 for each in plots_of(run) if each), 1)

    def test_the_table_of_peers_has_their_guarantees(self):
        run = run_of()
        run.measured["room-nats-100"] = {"deliveries_per_s": 5}
        rows = list(peer_rows(run))
        self.assertEqual(len(rows), 2)
        self.assertIn("nothing is acknowledged", rows[1][-1])

    def test_the_first_table_after_a_heading_is_replaced(self):
        text = "# A\n\n## B\n\nSaid.\n\n| old |\n|---|\n| 1 |\n\n| kept |\n"
        self.assertEqual(
            with_table(text, "B", [("x", "y"), ("1", "  2")]),
            "# A\n\n## B\n\nSaid.\n\n| x | y |\n|---|---|\n| 1 | 2 |\n\n| kept |\n",
        )

    def test_the_published_tables_match_their_raw_results(self):
        for file in TABLES:
            for path, text in document_files(ROOT, Run.of_file(ROOT / file)).items():
                self.assertEqual(path.read_text("utf-8"), text)

    def test_the_rows_of_the_day_benchmark_reach_their_pages(self):
        run = Run.of_file(ROOT / DAY_FILE)
        run.measured["day-counts"]["rows"] += [{"name": "syncs", "value": 7, "max": 6}, {"name": "hits", "value": 1}]
        for nodes in (1, 3):
            run.measured[f"day-{nodes}"]["rows"].append({"name": "disk", "value": nodes, "unit": "MB"})
        pages = document_files(ROOT, run)
        self.assertIn("| syncs | 7 | <= 6 | no |", pages[ROOT / "docs/internals/scaling.md"])
        self.assertIn("| disk | 1 MB | 3 MB |", pages[ROOT / "docs/guides/sizing.md"])
        del run.measured["day-3"]
        with self.assertRaisesRegex(SystemExit, "day-3"):
            document_files(ROOT, run)

    def test_a_comparison_with_the_previous_release_has_a_ratio(self):
        run = run_of(day_compare_1={"rows": [{"name": "CPU", "value": 5, "unit": "ms", "baseline": 10, "max": 6}]})
        self.assertIn(("CPU", "5 ms", "the previous release: 10 ms", "0.50x", "<= 6 ms", "yes"), figure_rows(run))

    def test_a_goal_without_a_result_stays_in_the_published_table(self):
        _, *rows = goal_rows(run_of())
        self.assertEqual({row[-1] for row in rows}, {"not measured"})

    def test_the_readme_and_its_chart_match_their_run(self):
        run = Run.of_file(ROOT / "docs/speed/run.json")
        for path, text in readme_files(ROOT, run).items():
            self.assertEqual(path.read_text("utf-8"), text)
        self.assertTrue(xml.fromstring(chart(run)).tag.endswith("svg"))

    def test_the_readme_takes_no_run_in_which_caucus_lost_a_message(self):
        run = Run.of_file(ROOT / "docs/speed/run.json")
        run.measured["room-caucus-100"]["missing"] = 1
        with self.assertRaisesRegex(SystemExit, "room-caucus-100"):
            readme_files(ROOT, run)

    def test_ratios_are_rounded(self):
        self.assertEqual(
            [times(ratio) for ratio in (0.053, 0.97, 1.44, 3.26, 19.2)], ["0.05×", "1×", "1.4×", "3×", "19×"]
        )

    def test_two_runs_are_compared_by_figures_and_raw_numbers(self):
        before = run_of(fanout_100={"deliveries_per_s": 100, "same": 1})
        after = run_of(fanout_100={"deliveries_per_s": 150, "same": 1})
        self.assertIn("+50 %", as_text(figure_changes(before, after)))
        moved = list(part_changes(before, after))
        self.assertEqual([row[0] for row in moved[1:]], ["fanout-100.deliveries_per_s"])

    def test_a_saved_run_can_be_loaded(self):
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory) / "run.json"
            run_of(idle={"rss_bytes_per_session": 5000}).save(path)
            self.assertEqual(json.loads(path.read_text())["facts"], FACTS)
            rows = list(figure_rows(Run.of_file(path)))
        self.assertEqual(rows[1][-1], "yes")


class ActorTable(unittest.TestCase):
    NAMES = {name for row in ROWS for name in (row.name, row.limit.name)}

    def measure(self, script, **options):
        """Measures the benchmark `a/1` with a shell script as the program."""
        with tempfile.TemporaryDirectory() as directory:
            program = pathlib.Path(directory) / "bench"
            program.write_text(f"#!/bin/sh\n{script}\n")
            program.chmod(0o700)
            return measure_ns(program, "a/1", **options)

    @staticmethod
    def printing(*rows):
        return f"echo '{json.dumps({'benchmarks': rows})}'"

    def test_six_actors_stand_beside_their_limits_in_80_columns(self):
        times = {name: 1200 if name.startswith("bare_") else 15_000 for name in self.NAMES}
        lines = as_text(actor_rows(times)).split("\n")
        self.assertEqual(
            [line.split()[0] for line in lines[1:]],
            ["connection", "presence", "conversation", "sequencer", "fan-out", "link"],
        )
        self.assertRegex(lines[1], "15,000 ns +CAF request: 1,200 ns +12.5x$")
        self.assertLessEqual(max(map(len, lines)), 80)

    def test_each_benchmark_of_the_table_exists(self):
        code = "".join(path.read_text() for path in ROOT.glob("bench/*.cpp"))
        for name in self.NAMES:
            function, _, argument = name.partition("/")
            self.assertRegex(
                code, re.escape(f"BENCHMARK({function})") + (rf"[^;]*Arg\({argument}\)" if argument else ";")
            )

    def test_a_rate_becomes_the_time_of_one_operation(self):
        row = {"name": "a/1/real_time", "items_per_second": 2e6}
        self.assertEqual(self.measure(self.printing(row)), 500)

    def test_a_benchmark_without_a_figure_is_an_error_that_names_it(self):
        failed = {"name": "a/1", "items_per_second": 2e6, "error_occurred": True, "error_message": "refused"}
        for script, why in (
            (self.printing(failed), "has no result\nrefused"),
            (self.printing(), "has no result"),
            ("echo no match >&2; exit 1", "ended with code 1\nno match"),
        ):
            with self.assertRaisesRegex(SystemExit, "a/1 " + why):
                self.measure(script)
        with self.assertRaisesRegex(SystemExit, "a/1 did not end"):
            self.measure("exec sleep 60", seconds_max=0.01)


if __name__ == "__main__":
    unittest.main()
