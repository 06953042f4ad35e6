"""Tests the program that runs inside this process."""

import subprocess
import sys
from pathlib import Path

import pytest

from pic.core.errors import EngineError, RefusedError
from pic.engine.declare.hooks import Hooks
from pic.engine.drive.inline import InlineProgram
from tests.support.fakes import FakeEngine


def test_the_error_of_the_program_replaces_the_error_of_the_engine(
    tmp_path: Path,
) -> None:
    def refuse(_: Hooks) -> None:
        raise RefusedError("no")

    engine = FakeEngine(tmp_path, {})

    with pytest.raises(RefusedError, match=r"^no$"):
        InlineProgram(refuse).run(engine.up)

    def broken(_: Hooks) -> None:
        raise KeyError

    with pytest.raises(EngineError, match=r"^the program failed$"):
        InlineProgram(broken).run(engine.up)


# Imports are two thirds of a small run that has nothing to do.
NOT_NEEDED = {
    # For a pass of the engine.
    *("pulumi", "pulumi_kubernetes", "grpc", "asyncio", "semver"),
    # For some backends and clusters.
    *("kubernetes", "obstore", "psycopg", "python_socks"),
    # For some hosts and paths.
    *("idna", "publicsuffixlist", "re2"),
    # For other verbs.
    *("jinja2", "tabulate", "shtab", "prometheus_client", "urllib.request"),
    *("pic.cli.verbs.diff", "pic.cli.doctor", "pic.component", "pic.forge", "pic.watch.loop"),
    *("pic.planning.explain.explanation", "pic.report.advice.reasons", "pic.snapshot.files"),
    # For targets that a stack may not have.
    *("pic.targets.pangolin_api.client.client", "pic.targets.pihole.client"),
}


@pytest.mark.slow
def test_up_starts_without_what_only_some_runs_need() -> None:
    code = (
        "import sys, pic.cli.main, pic.engine.drive.driver;"
        " pic.cli.main.build_parser(['up']); print(*sys.modules)"
    )

    loaded = set(subprocess.check_output([sys.executable, "-c", code], text=True).split())

    assert "pic.cli.verbs.up" in loaded
    assert loaded & NOT_NEEDED == set()


def test_the_command_line_starts_without_any_client() -> None:
    code = (
        "import sys; from pic.cli import main;"
        " clients = {'pulumi', 'kubernetes', 'urllib3', 'jinja2', 'pic.cluster.listing'};"
        " print(clients & set(sys.modules))"
    )

    process = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True
    )

    assert process.stdout == "set()\n"


@pytest.mark.slow
def test_the_watcher_loads_neither_reports_nor_readers_of_files() -> None:
    code = (
        "import sys, pic.cli.verbs.watch, pic.watch.watcher;"
        " print({'tabulate', 'pic.report.plans.text',"
        " 'pic.snapshot.files.manifests'} & set(sys.modules))"
    )

    assert subprocess.check_output([sys.executable, "-c", code], text=True) == "set()\n"
