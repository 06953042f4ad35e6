"""Tests the command line: what it prints where, and its exit codes."""

import gc
import io
import json
import os
import re
import runpy
from collections.abc import Iterator
from importlib import import_module
from importlib.metadata import entry_points
from pathlib import Path

import pytest

from pic.cli import main
from pic.cli.verbs import SUMMARIES
from pic.core.errors import EXIT_CODES
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, Api, fill_cluster, ingress, serving
from tests.support.command_line import complains, lines_with, prints
from tests.support.fakes import ENVIRONMENT, Terminal, run_pic
from tests.support.wording import says

WEB = """
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: prod, uid: uid-1}
spec:
  ingressClassName: pangolin
  rules:
    - host: app.example.com
      http: &all
        paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]
    - http: *all
"""


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "web.yaml").write_text(WEB)
    return tmp_path


Capture = pytest.CaptureFixture[str]
PLAN_FILES = ("plan", "--offline", "--manifests", "web.yaml")
# Loaded here and not by the first command line, so that their coverage counts wherever that runs.
MODULES = [import_module(f"pic.cli.verbs.{name}") for name in SUMMARIES]
VERBS = (
    "import",
    "init",
    "doctor",
    "plan",
    "diff",
    "preview",
    "up",
    "status",
    "explain",
    "acknowledge",
    "site",
    "page",
    "history",
    "drift",
    "watch",
    "snapshot",
    "comment",
    "admission",
    "destroy",
    "help",
    "completion",
    "version",
)


def failure(capsys: Capture, *words: str) -> tuple[int, str]:
    """Return the exit code and standard error; standard output must be empty."""
    code, out, err = run_pic(capsys, *words)
    assert out == ""
    return code, err


def help_text(capsys: Capture, *words: str) -> tuple[object, str]:
    """Return the exit code of `--help`, and its text."""
    with pytest.raises(SystemExit) as caught:
        main.main([*words, "--help"])
    output = capsys.readouterr()
    return caught.value.code, output.out + output.err


def test_every_verb_has_a_module_that_adds_and_runs_it() -> None:
    assert [hasattr(module, "add") and hasattr(module, "run") for module in MODULES] == [
        True for _ in VERBS
    ]


def test_the_help_names_every_verb_and_every_exit_code(capsys: Capture) -> None:
    code, text = help_text(capsys)

    assert code == 0
    assert text.endswith(main.format_epilog() + "\n")
    verbs = text.partition("\noptions:\n")[0]
    assert set(VERBS) <= set(re.findall(r"\w+", verbs))
    codes = text[text.index(main.format_epilog()) :]
    assert re.findall(r"^  (\d+) +(.+)$", codes, re.MULTILINE) == [
        (str(code), meaning) for code, meaning in EXIT_CODES.items()
    ]


def test_the_help_shows_the_daily_verbs_first_and_all_in_groups(capsys: Capture) -> None:
    text = help_text(capsys)[1].partition("\noptions:\n")[0]

    groups = dict(re.findall(r"^(.+):\n((?:  .+\n)+)", text, re.MULTILINE))
    first, more = groups.values()
    daily = re.findall(r"^  (\w+)", first, re.MULTILINE)
    others = re.findall(r"[:,] +(\w+)", more)

    assert daily == ["init", "diff", "up", "status", "explain", "acknowledge", "doctor", "destroy"]
    assert sorted(daily + others) == sorted(VERBS)
    assert says(more)
    assert max(map(len, text.splitlines())) <= 80


@pytest.mark.parametrize("verb", VERBS)
def test_the_help_of_a_verb_fits_a_terminal_and_has_examples(capsys: Capture, verb: str) -> None:
    code, text = help_text(capsys, verb)

    assert code == 0
    description, example, _ = text.partition(f":\n  pic {verb}")
    assert example
    assert max(map(len, description.splitlines())) <= 80


@pytest.mark.parametrize(
    "words", [[], ["fly"], ["plan", "--fly"], ["plan", "--output", "xml"], ["plan", "--config"]]
)
def test_wrong_usage_is_exit_code_2(capsys: Capture, words: list[str]) -> None:
    code, text = failure(capsys, *words)

    assert code == 2
    assert text.startswith("usage: pic ")


def test_a_plan_of_files_as_text(capsys: Capture) -> None:
    backend = "/ → web:80"

    assert prints(
        run_pic(capsys, *PLAN_FILES), 0, "app.example.com", "public", backend, "EmptyHost"
    )


def test_a_plan_of_files_as_json(capsys: Capture) -> None:
    code, out, _ = run_pic(capsys, *PLAN_FILES, "--output", "json")

    report = json.loads(out)
    assert code == 0
    assert says(report["notices"][0].pop("message"))
    assert report == {
        "version": 1,
        "resources": [
            {
                "host": "app.example.com",
                "namespace": "prod",
                "name": "pic-prod-web-7144d925",
                "owners": [{"namespace": "prod", "name": "web"}],
                "held": False,
                "labels": {
                    "pic.ingress.k8s.io/name": "web",
                    "pic.ingress.k8s.io/namespace": "prod",
                    "pic.ingress.k8s.io/stack": "pic.offline",
                    "pic.ingress.k8s.io/uid": "uid-1",
                },
                "spec": {
                    "enabled": True,
                    "name": "app.example.com",
                    "protocol": "http",
                    "tunnelRef": {"name": "default"},
                    "httpConfig": {
                        "domainName": "example.com",
                        "subdomain": "app",
                        "sso": False,
                        "blockAccess": False,
                    },
                    "targets": [{"ip": "web.prod.svc.cluster.local", "port": 80, "method": "http"}],
                },
            }
        ],
        "records": [],
        "notices": [
            {
                "level": "Warning",
                "reason": "EmptyHost",
                "object": {"kind": "Ingress", "namespace": "prod", "name": "web"},
                "host": None,
                "hosts": ["app.example.com"],
            }
        ],
        "sources": {
            "counts": {"refused": 0, "held": 0, "exposed": 1, "ignored": 0},
            "near": [],
        },
    }


def test_a_plan_of_standard_input(capsys: Capture, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(WEB.encode())))

    code, out, _ = run_pic(capsys, "plan", "--offline", "--manifests", "-")

    assert code == 0
    assert "app.example.com" in out


def test_a_variable_that_differs_from_a_setting_is_a_notice(root: Path, capsys: Capture) -> None:
    StackFile(root, "prod").write_settings({"backendScheme": "http"})

    _, out, _ = run_pic(capsys, *PLAN_FILES, "--stack", "prod", PIC_BACKEND_SCHEME="https")

    assert lines_with(out, "EmptyHost")
    assert says(
        lines_with(out, "SettingDiffers"), "PIC_BACKEND_SCHEME", "https", "pic:backendScheme"
    )


@pytest.mark.parametrize(
    ("line", "facts"),
    [
        ("plan --offline", ["--offline", "--manifests"]),
        ("plan", ["pic init --stack"]),
        ("plan --stack prod", ["stacks/Pulumi.prod.yaml", "pic init --stack prod"]),
        ("plan --stack a/b/c", ["a/b/c", 100]),
        ("plan --offline --manifests web.yaml --config x --config =y", ["--config", "x", "=y"]),
        ("plan --offline --manifests nowhere", ["nowhere"]),
        ("init --stack example", ["stacks/Pulumi.example.yaml", "pic init --stack prod"]),
    ],
    ids=["offline", "no stack", "absent stack", "stack name", "pairs", "absent file", "example"],
)
def test_invalid_usage_is_one_message_and_exit_code_2(
    capsys: Capture, line: str, facts: list[object]
) -> None:
    assert complains(run_pic(capsys, *line.split()), 2, *facts)


def test_all_invalid_settings_are_reported_at_once_without_a_traceback(capsys: Capture) -> None:
    flags = ["--config", "maxRemovals=x", "--config", "events=y", "--config", "tunel=z"]

    assert complains(
        run_pic(capsys, *PLAN_FILES, *flags), 2, "pic:tunel", "pic:maxRemovals", "pic:events"
    )


def test_with_several_stacks_the_user_has_to_name_one(root: Path, capsys: Capture) -> None:
    for stack in ("prod", "dev"):
        StackFile(root, stack).write_settings({"adopt": True})

    assert complains(run_pic(capsys, "plan"), 2, "--stack", "dev", "prod")


def test_an_unreachable_cluster_is_exit_code_5(root: Path, capsys: Capture) -> None:
    StackFile(root, "prod").write_settings({"adopt": True})

    assert complains(run_pic(capsys, "plan"), 5, "KUBECONFIG", "pic:context")


@pytest.fixture
def api(root: Path) -> Iterator[Api]:
    with serving() as server:
        fill_cluster(server, [ingress("web", "app.example.com")])
        server.kubeconfig(root / ENVIRONMENT["KUBECONFIG"])
        yield server


@pytest.mark.parametrize("flags", [[], ["--quiet"]], ids=["plain", "quiet"])
@pytest.mark.usefixtures("api")
def test_a_plan_of_the_cluster_prints_progress_on_a_terminal(
    root: Path, capsys: Capture, monkeypatch: pytest.MonkeyPatch, flags: list[str]
) -> None:
    StackFile(root, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    monkeypatch.setattr("sys.stderr", terminal := Terminal())

    code, out, _ = run_pic(capsys, "plan", *flags)

    assert (code, terminal.getvalue() == "") == (0, bool(flags))
    assert says(terminal.getvalue())
    assert says(out.splitlines()[-1], 1, 0)


def test_ctrl_c_is_exit_code_130(capsys: Capture, monkeypatch: pytest.MonkeyPatch) -> None:
    class Interrupted(io.BytesIO):
        def read(self, _: int | None = -1, /) -> bytes:
            raise KeyboardInterrupt

    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(Interrupted()))

    assert complains(run_pic(capsys, "plan", "--offline", "--manifests", "-"), 130)


def test_a_closed_pipe_is_no_error(monkeypatch: pytest.MonkeyPatch) -> None:
    reading, writing = os.pipe()
    os.close(reading)
    with os.fdopen(writing, "w") as closed:
        monkeypatch.setattr("sys.stdout", closed)

        assert main.main(PLAN_FILES, ENVIRONMENT) == 0


@pytest.mark.parametrize(("encoding", "arrow"), [("ascii", b"->"), ("utf-8", "→".encode())])
def test_arrows_are_escaped_where_the_encoding_lacks_them(
    monkeypatch: pytest.MonkeyPatch, encoding: str, arrow: bytes
) -> None:
    output = io.BytesIO()
    monkeypatch.setattr("sys.stdout", io.TextIOWrapper(output, encoding=encoding))

    assert main.main(PLAN_FILES, ENVIRONMENT) == 0
    assert b"/ " + arrow + b" web:80" in output.getvalue()


def test_standard_output_may_be_any_stream(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stdout", output := io.StringIO())

    assert main.main(PLAN_FILES, ENVIRONMENT) == 0
    assert "app.example.com" in output.getvalue()


@pytest.fixture
def garbage_collection() -> Iterator[None]:
    """Turn the garbage collector on again, which `python -m pic` turns off."""
    yield
    gc.unfreeze()
    gc.enable()


@pytest.mark.usefixtures("garbage_collection")
@pytest.mark.usefixtures("needs_installed_pic")
def test_the_installed_command_collects_no_garbage(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.argv", ["pic", "plan"])
    (script,) = entry_points(group="console_scripts", name="pic")

    code = runpy.run_module(script.module)[script.attr]()

    assert (code, gc.isenabled()) == (2, False)


@pytest.mark.usefixtures("garbage_collection")
def test_the_module_runs_the_command_line(monkeypatch: pytest.MonkeyPatch, capsys: Capture) -> None:
    monkeypatch.setattr("sys.argv", ["pic", "plan"])

    with pytest.raises(SystemExit) as caught:
        runpy.run_module("pic", run_name="__main__")

    assert not gc.isenabled()
    assert caught.value.code == 2
    assert "pic init --stack" in capsys.readouterr().err


@pytest.mark.parametrize("form", ["text", "json", "markdown"])
def test_a_move_from_another_controller(capsys: Capture, form: str) -> None:
    code, out, err = run_pic(capsys, *PLAN_FILES, "--from", "nginx", "--output", form)

    assert (code, err) == (0, "")
    assert json.loads(out)["others"] == 1 if form == "json" else says(out, "ingress-nginx", 0, 1)


def test_a_move_needs_a_known_controller(capsys: Capture) -> None:
    code, text = failure(capsys, *PLAN_FILES, "--from", "envoy")

    assert (code, "envoy" in text, "nginx" in text) == (2, True, True)
