"""Runs the command line and the Pulumi program on a simulated Windows and a simulated macOS."""

import json
import os
import shlex
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.cli.verbs import SUMMARIES
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, fill_cluster, ingress, serving
from tests.support.command_line import complains
from tests.support.systems import System
from tests.support.wording import says

pytestmark = pytest.mark.slow

HOST = "app.example.com"
OFFLINE = f"--offline --manifests {shlex.quote(str(ROOT / 'dev' / 'try'))}"
REFUSED = ("init", "doctor", "preview", "up", "history", "drift", "watch", "destroy")
# Command lines, each with a word of its output.
RUNNING = {
    "--version": "pic ",
    "version": "pic ",
    "up --help": "--acknowledge",
    "help": "limits",
    "completion bash": "destroy",
    "comment --help": "usage",
    "import --help": "PANGOLIN_API_KEY",
    "site --help": "newt",
    "acknowledge --help": "DIGEST",
    f"plan {OFFLINE}": "shop.example.com",
    f"page {OFFLINE}": "shop.example.com",
    "plan": HOST,
    "diff": HOST,
    "status": HOST,
    f"explain {HOST}": HOST,
    "snapshot": HOST,
    "admission": "ValidatingAdmissionPolicy",
}
EACH = """
import contextlib, io, json, shlex, sys
from pic.cli.main import main
results = []
for line in sys.argv[1:]:
    out, err = (io.TextIOWrapper(io.BytesIO(), write_through=True) for _ in range(2))
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
        try:
            code = main(shlex.split(line))
        except SystemExit as end:
            code = end.code
    results.append([code, *(it.buffer.getvalue().decode() for it in (out, err))])
print(json.dumps(results))
"""


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Provide a stack whose cluster is in the kubeconfig of a user of Windows."""
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    (tmp_path / ".kube").mkdir()
    monkeypatch.delenv("HOME", raising=False)
    monkeypatch.delenv("KUBECONFIG")
    monkeypatch.setenv("USERPROFILE", str(tmp_path))
    with serving() as api:
        fill_cluster(api, [ingress("web", HOST)])
        api.kubeconfig(tmp_path / ".kube" / "config")
        yield tmp_path


def test_every_verb_is_tried_on_windows() -> None:
    assert {*SUMMARIES} - {*REFUSED} - {line.split()[0] for line in RUNNING} == set()


def run_each(system: System, lines: Iterable[str], cwd: Path) -> list[list[object]]:
    """Run command lines in one process; return the exit code and both streams of each."""
    done = system.run("-c", EACH, *lines, cwd=cwd)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_on_windows_a_verb_that_cannot_run_names_wsl_and_writes_nothing(
    windows: System, tmp_path: Path
) -> None:
    results = run_each(windows, (f"{verb} --stack prod" for verb in REFUSED), tmp_path)

    for verb, (code, out, err) in zip(REFUSED, results, strict=True):
        assert complains((code, out, err), 2, f"pic {verb}", "WSL")
    assert list(tmp_path.iterdir()) == []


def test_on_windows_a_verb_without_the_engine_runs(windows: System, project: Path) -> None:
    results = run_each(windows, RUNNING, project)

    for (line, word), (code, printed, errors) in zip(RUNNING.items(), results, strict=True):
        # The host is asked for and not deployed, so status fails.
        assert (code, word in printed) == (6 if line == "status" else 0, True), (line, errors)


def test_on_windows_the_page_of_a_live_stack_names_wsl(windows: System, project: Path) -> None:
    done = windows.run("-m", "pic", "page", cwd=project)

    assert done.returncode == 2
    assert says(done.stderr, "WSL")


def test_on_windows_a_stack_with_a_pihole_names_wsl(
    windows: System, project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = {"piholeUrl": "http://127.0.0.1:1", "piholeTargetIp": "192.0.2.1"}
    StackFile(project, "prod").write_settings({"targets": ["pangolin", "pihole"], **settings})
    monkeypatch.setenv("PIHOLE_PASSWORD", "unused")

    done = windows.run("-m", "pic", "diff", cwd=project)

    assert done.returncode == 2
    assert says(done.stderr, "Pi-hole", "WSL")


def test_on_windows_the_program_fails_with_the_error_that_pulumi_shows_alone(
    windows: System,
) -> None:
    done = windows.run(ROOT / "__main__.py")

    assert says(done.stderr.splitlines()[-1].partition("RunError: ")[2], "WSL")


@pytest.mark.parametrize("system", ["macos", "windows"])
def test_every_module_can_be_imported(system: str, request: pytest.FixtureRequest) -> None:
    code = """
import importlib, pkgutil, sys, pic
names = [it.name for it in pkgutil.walk_packages(pic.__path__, "pic.")]
if sys.platform == "win32":
    names = [it for it in names if it != "pic.core.supervisor"]
print(all(map(importlib.import_module, names)), "pic.cluster.endpoint" in names)
"""

    assert request.getfixturevalue(system).output(code) == "True True"


def test_on_macos_a_silent_connection_is_probed_after_30_seconds(macos: System) -> None:
    code = """
import socket
from pic.cluster.endpoint import KEEP_ALIVE
with socket.socket() as connection:
    for option in KEEP_ALIVE:
        connection.setsockopt(*option)
    print(connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPALIVE))
"""

    assert macos.output(code) == "30"


def test_on_macos_the_folder_of_locks_does_not_depend_on_the_login(
    macos: System, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))

    folder = macos.output("from pic.core import private_folder; print(private_folder.locate({}))")

    assert Path(folder).parts == ("/", "tmp", f"pic-{os.getuid()}")
