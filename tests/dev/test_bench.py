import json
import os
import signal
import subprocess
from pathlib import Path

import pytest

from bench import __main__ as bench
from bench import commands, options, table
from bench.errors import BenchError
from bench.observer import Observer
from bench.options import Options
from bench.stage import moved
from bench.table import Sample
from bench.usage import classify_process
from dev.harness.workspace import Workspace
from dev.toolchain import ControlPlaneBinaries, Engine, Toolchain
from tests.support.waiting import until

TOOLS = Toolchain(
    Engine(Path("/tools/bin"), Path("/tools/home")),
    ControlPlaneBinaries(("etcd",), ("apiserver",), None, ("kubernetes", "kubectl")),
)
PROJECT = Workspace(Path("/project"), TOOLS, Path("/kubeconfig"))


def took(*seconds, mb=0.0):
    return [Sample(it, mb) for it in seconds]


def test_a_goal_is_met_up_to_its_limit_by_the_medians():
    samples = {
        1000: {table.FIRST: took(11.1), table.ENGINE: took(10)},
        50: {table.FIRST: took(9, 2.4, 1), table.ENGINE: took(2, 2, 7)},
    }

    assert [line[2:] for line in table.goals(samples)] == [
        ("50", "2.40", "2.00", "1.200", "1.2", "met"),
        ("1,000", "11.10", "10.00", "1.110", "1.1", "NOT MET"),
    ]


def test_a_size_without_a_goal_shows_the_nearest_in_brackets():
    samples = {500: {table.FIRST: took(5.75), table.ENGINE: took(5)}}

    assert table.goals(samples)[0][-2:] == ("1.1 at 1,000", "(not met)")


def test_work_without_its_yardstick_gets_no_verdict():
    assert table.report({50: {table.CHANGE: took(1), table.DIFF: took(2)}}) == ""


def test_the_watcher_counts_with_its_p95_and_its_most_memory():
    watcher = [*took(*range(1, 30), mb=50), Sample(99, 65)]

    lines = table.goals({1000: {table.WATCHER: watcher, table.FULL: took(100, 90, 500)}})

    assert [line[3:] for line in lines] == [
        ("29.00", "100.00", "0.290", "0.35", "met"),
        ("65.0", "", "", "64", "NOT MET"),
    ]


def test_ten_stacks_are_judged_by_time_and_by_memory():
    samples = {1000: {table.AMONG: took(5, mb=600), table.ALONE: took(5, mb=400)}}

    assert [line[-3:] for line in table.goals(samples)] == [
        ("1.000", "1.25", "met"),
        ("1.500", "1.25", "NOT MET"),
    ]


def test_the_time_for_each_host_must_not_grow():
    samples = {
        50: {table.CHANGE: took(1), table.AMONG: took(1, mb=9), table.NOTHING: took(1)},
        500: {table.CHANGE: took(2), table.AMONG: took(11, mb=9)},
    }

    assert table.growth(samples) == [
        (table.CHANGE, "20.000", "4.000", "0.200", "1", "met"),
        (table.AMONG, "20.000", "22.000", "1.100", "1", "NOT MET"),
    ]


@pytest.mark.parametrize(
    ("engine", "phases"),
    [
        ([11, 12, 17], ("1.00", "6.00", "3.00")),
        ([], ("10.00", "0.00", "0.00")),
        ([9, 14, 20, 25], ("4.00", "6.00", "0.00")),
    ],
)
def test_a_profile_divides_a_run_at_the_start_and_the_end_of_the_engine(engine, phases):
    samples = {50: {table.CHANGE: [Sample.between(10, 20, engine, 0)]}}

    assert table.profiles(samples) == [(table.CHANGE, "50", *phases)]


def test_each_sample_is_written_at_once_and_a_failed_part_spares_the_next(tmp_path):
    run = bench.Bench(Options(), tmp_path)

    def fail():
        run.record(50, table.NOTHING, Sample(1))
        raise BenchError("no objects")

    run.attempt("one", fail)
    written = json.loads((tmp_path / "results.json").read_text())
    run.attempt("two", lambda: run.record(50, table.DIFF, Sample(4)))

    assert written == {"50": {table.NOTHING: [{"seconds": 1, "mb": 0, "phases": None}]}}
    assert "0.250" in (tmp_path / "results.txt").read_text()
    assert run.failed == ["one"]


def test_a_single_row_has_a_file_of_its_own():
    assert bench.Bench(Options(("change",), (50,))).file.name == "results-change-50.json"


def test_the_options_come_from_the_environment():
    environment = {
        "BENCH_ROWS": "watcher, first",
        "BENCH_HOSTS": "50,1000,500",
        "BENCH_ROUNDS": "1",
        "BENCH_NAIVE_ROUNDS": "0",
        "BENCH_WATCH_ROUNDS": "30",
        "BENCH_GUARD_HOSTS": "20",
        "BENCH_PIC": "pulumi",
        "BENCH_GROWTH": "",
        "BENCH_LARGE": "0",
    }

    assert options.read_options({}) == Options(options.ROWS, (50, 500), 3, 3, 9, 5000)
    assert options.read_options(environment) == Options(
        ("first", "watcher"), (50, 1000, 500), 1, 0, 30, 20, plain=True
    )


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("BENCH_HOSTS", "50,many", "BENCH_HOSTS is many; allowed: whole numbers from 1"),
        ("BENCH_ROUNDS", "0", "BENCH_ROUNDS is 0; allowed: whole numbers from 1"),
        ("BENCH_NAIVE_ROUNDS", "-1", "BENCH_NAIVE_ROUNDS is -1; allowed: whole numbers from 0"),
        ("BENCH_PIC", "helm", "BENCH_PIC is helm; allowed: pic, pulumi"),
        ("BENCH_ROWS", "all", f"BENCH_ROWS is all; allowed: {', '.join(options.ROWS)}"),
        ("BENCH_LARGE", "9", "BENCH_LARGE is not read: add its sizes to BENCH_HOSTS, with commas"),
    ],
)
def test_an_option_with_a_wrong_value_is_an_error(name: str, value: str, message: str) -> None:
    with pytest.raises(BenchError) as raised:
        options.read_options({name: value})

    assert str(raised.value) == message


def test_added_changed_and_removed_objects_have_moved() -> None:
    before = {"same": ("u1", 1), "changed": ("u2", 1), "removed": ("u3", 1)}
    after = {"same": ("u1", 1), "changed": ("u2", 2), "new": ("u4", 1)}

    assert (moved(before, after), moved(before, before)) == (3, 0)


def test_the_bench_runs_pic_up_or_plain_pulumi() -> None:
    pic, plain = commands.pic_up(PROJECT), commands.plain_up(PROJECT)

    assert pic.words[5:] == ("/project/.venv/bin/python", "-m", "pic", "up", "--stack", "dev")
    assert plain.words[5:10] == ("/tools/bin/pulumi", "up", "--yes", "--stack", "dev")
    assert pic.words[:5] == plain.words[:5] == commands.WITH_DEFAULTS
    assert pic.environment == plain.environment == {}


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        ("/bin/pulumi up --yes", "engine"),
        ("/home/plugins/pulumi-resource-kubernetes 127.0.0.1:1", "Kubernetes plugin"),
        ("python -u -m pic.pangolin_api.plugin 127.0.0.1:1", "provider"),
        ("python -u /bin/pulumi-language-python-exec --monitor 127.0.0.1:1", "pic"),
        ("python -m pic up", "pic"),
        ("python -P host.py --parent 1 --runner /bin/pulumi-language-python-exec", "other"),
        ("python -m pip list", "other"),
    ],
)
def test_processor_time_goes_to_the_kind_of_each_process(line: str, kind: str) -> None:
    assert classify_process(line.split()) == kind


def test_yardsticks_run_with_their_default_settings() -> None:
    defaults = ("env", "-u", "GOGC", "-u", "PULUMI_PARALLEL")

    diff = commands.kubectl_diff(PROJECT, Path("/objects.json"))

    assert commands.naive_up(PROJECT).words[:6] == (*defaults, "/tools/bin/pulumi")
    assert (diff.words[:7], diff.good) == ((*defaults, "kubernetes", "kubectl"), (0, 1))


@pytest.mark.parametrize(("verb", "is_engine"), [("up", True), ("version", False)])
def test_an_observer_measures_descendants_and_recognizes_the_engine(verb, is_engine):
    children = f"(exec -a pulumi bash -c 'sleep 60 & wait' {verb}) & wait"
    with subprocess.Popen(["bash", "-c", children], start_new_session=True) as root:
        try:
            observer = Observer(root.pid)
            until(lambda: len(observer.descendants()) == 2, "child and grandchild appear")
            with observer:
                until(lambda: observer.peak_mb, "a sample is taken")
        finally:
            os.killpg(root.pid, signal.SIGKILL)

    assert bool(observer.engine) is is_engine
