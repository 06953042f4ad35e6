"""Tests `pic watch`, from its command line to the end of its process."""

import argparse
import gc
import os
import re
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, redirect_stderr
from pathlib import Path
from typing import Self
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest

from dev.harness.workspace import ROOT
from pic.cli import common, main
from pic.cli.verbs import watch
from pic.cluster.listing import CORE, NETWORKING, PANGOLIN
from pic.core.errors import SettingsError
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support.api import REGISTER_NAMESPACE, Answer, Api, ingress, service, tunnel
from tests.support.command_line import lines_with
from tests.support.fakes import ENVIRONMENT, HOST, project, run_pic
from tests.support.waiting import until
from tests.support.wording import says

LEASE = "/apis/coordination.k8s.io/v1/namespaces/ops/leases/pic-prod"
NOTE = f"{CORE}/namespaces/{REGISTER_NAMESPACE}/configmaps/pic-prod-watcher"
WITHOUT_PULUMI = {**ENVIRONMENT, "PATH": "/nowhere", "PYTHONPATH": str(ROOT)}
ANY_PORT = {r"\b\d{4,5}\b": "<port>"}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    """Work in a project whose cluster has lists with a version."""
    with project(tmp_path, monkeypatch) as server:
        set_list(server, f"{NETWORKING}/ingresses", "Ingress", ingress("web", HOST))
        set_list(server, f"{CORE}/services", "Service", service("prod"))
        set_list(server, f"{PANGOLIN}/pangolintunnels", "PangolinTunnel", tunnel("prod"))
        set_list(server, f"{PANGOLIN}/pangolinorganizations", "PangolinOrganization")
        set_list(server, f"{PANGOLIN}/pangolinresources", "PangolinResource")
        server.set_answers(NOTE, Answer({}))
        yield server


def set_list(api: Api, path: str, kind: str, *items: object) -> None:
    body = {"kind": f"{kind}List", "metadata": {"resourceVersion": "7"}, "items": items}
    api.set_answers(path, Answer(body))


class Terminal:
    """Keeps what the watcher and its children write, and stops the watcher on a condition.

    The capture of pytest cannot be used: reading it while another thread writes loses lines.
    """

    def __init__(self, path: Path, condition: Callable[[str], object]) -> None:
        self.path = path / "stderr"
        self.condition = condition
        self.thread = threading.Thread(target=self.end)
        self.stack = ExitStack()

    @property
    def text(self) -> str:
        return self.path.read_text()

    def __enter__(self) -> Self:
        file = self.stack.enter_context(self.path.open("a", buffering=1, encoding="utf-8"))
        stderr = os.dup(2)
        self.stack.callback(os.close, stderr)
        self.stack.callback(os.dup2, stderr, 2)
        os.dup2(file.fileno(), 2)
        self.stack.enter_context(redirect_stderr(file))
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.thread.join()
        self.stack.close()

    def end(self) -> None:
        try:
            # Some wait for another process of pic, which a busy machine starts slowly.
            until(lambda: self.condition(self.text), "what the test waits for", 120)
        finally:
            # A watcher that has failed handles no signal any more: this one would end pytest.
            if signal.getsignal(signal.SIGTERM) is not signal.SIG_DFL:
                os.kill(os.getpid(), signal.SIGTERM)


def logged(text: str) -> list[str]:
    """Return the whole lines of a text log, without their times."""
    return [line.partition(" ")[2] for line in text.split("\n")[:-1]]


def has_failed(text: str) -> bool:
    """Say whether the watcher has logged that it repeats a run within 30 seconds."""
    return any(it.startswith("WARN") and "30" in it for it in logged(text))


def is_watching(text: str) -> bool:
    """Say whether the watcher has named its stack."""
    return "prod" in text


@pytest.mark.slow
@pytest.mark.usefixtures("api")
def test_the_watcher_follows_runs_and_stops_on_a_signal(tmp_path: Path) -> None:
    with Terminal(tmp_path, has_failed) as terminal:
        words = ["watch", "--listen", "127.0.0.1:0", "--log-format", "text", "--quiet"]
        code = main.main(words, {**WITHOUT_PULUMI, "PIC_PROGRAM": "pic"})

    lines = logged(terminal.text)
    assert code == 0
    assert says(lines[:3], "/healthz", "/readyz", "/metrics", "prod", varying=ANY_PORT)
    assert any("pulumi" in line and "PATH" in line for line in lines)
    assert says(lines[-3:], "WARN", 30, "not ready")


@pytest.mark.slow
@pytest.mark.usefixtures("api")
def test_changed_settings_restart_the_watcher_and_invalid_ones_are_logged(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pic.watch.loop.SETTINGS_SECONDS", 0.05)
    file = StackFile(tmp_path, "prod")
    steps: list[tuple[Callable[[str], bool], object]] = [
        (has_failed, "many"),
        (lambda text: "pic:maxRemovals" in text, 7),
    ]

    def has_restarted(text: str) -> bool:
        if steps and steps[0][0](text):
            file.write_settings({"maxRemovals": steps.pop(0)[1]})
        lines = logged(text)
        return not steps and lines[0] in lines[1:]

    with Terminal(tmp_path, has_restarted) as terminal:
        assert main.main(["watch", "--listen", "", "--log-format", "text"], WITHOUT_PULUMI) == 0

    lines = logged(terminal.text)
    assert says(lines_with("\n".join(lines), "pic:maxRemovals")[:1], "ERROR", "many")
    assert says(lines[lines.index(lines[0], 1) - 1])


def test_a_watcher_without_the_lease_starts_no_run(
    api: Api, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    api.refuse(LEASE, 403, "you may not")
    runs: list[float] = []
    monkeypatch.setattr(watch.Health, "record_run_start", lambda _, now: runs.append(now))

    words = ["watch", "--leader-elect", "--lease-namespace", "ops", "--listen", ""]
    with Terminal(tmp_path, lambda text: "leases" in text) as terminal:
        assert main.main(words, WITHOUT_PULUMI) == 0

    assert says(lines_with(terminal.text, "leases")[-1:], "get", "create", "update")
    assert runs == []


@pytest.mark.usefixtures("api")
def test_a_page_with_its_own_address_is_not_beside_the_metrics(tmp_path: Path) -> None:
    words = ["watch", "--page", "--listen=127.0.0.1:0", "--page-listen=127.0.0.1:0"]
    with Terminal(tmp_path, is_watching) as terminal:
        assert main.main(words, WITHOUT_PULUMI) == 0

    assert says(terminal.text.splitlines()[:2], "/healthz", "/readyz", "/metrics", varying=ANY_PORT)


@pytest.mark.usefixtures("api")
def test_the_watcher_turns_the_garbage_collector_on(tmp_path: Path) -> None:
    gc.disable()
    try:
        with Terminal(tmp_path, is_watching):
            assert main.main(["watch", "--listen", ""], WITHOUT_PULUMI) == 0
        assert gc.isenabled()
    finally:
        gc.enable()


@pytest.mark.usefixtures("api")
def test_a_lease_needs_a_namespace(tmp_path: Path) -> None:
    file = tmp_path / "namespace"
    options = argparse.Namespace(lease_namespace=None)

    with pytest.raises(SettingsError) as caught:
        watch._find_lease_namespace(options, file)  # noqa: SLF001
    file.write_text("ops\n")

    assert says(caught.value, "--lease-namespace")
    assert watch._find_lease_namespace(options, file) == "ops"  # noqa: SLF001


@pytest.mark.usefixtures("api")
def test_invalid_settings_end_the_watcher_with_their_exit_code(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert run_pic(capsys, "watch", "--config", "resyncPeriod=never")[0] == SettingsError.exit_code


@pytest.mark.parametrize(
    ("value", "address"),
    [
        ("", None),
        (":8080", ("", 8080)),
        ("127.0.0.1:0", ("127.0.0.1", 0)),
        ("[::1]:9", ("::1", 9)),
    ],
)
def test_the_address_is_a_host_and_a_port(value: str, address: tuple[str, int] | None) -> None:
    assert watch._parse_address(value) == address  # noqa: SLF001


@pytest.mark.parametrize("value", ["8080x", "host:", "host:99999", "host"])
def test_an_invalid_address_is_an_error(value: str, capsys: pytest.CaptureFixture[str]) -> None:
    code, _, err = run_pic(capsys, "watch", "--listen", value)

    assert code == 2
    assert says(err.splitlines()[-1], "--listen", value, "HOST:PORT")


def test_a_run_gets_the_arguments_of_the_watcher() -> None:
    words = ["watch", "--config", "a=1", "--config", "b=2", "--log-format", "json", "--quiet"]
    options = main.build_parser(words).parse_args(words)

    assert watch._build_run_arguments(options, "prod", {}) == [  # noqa: SLF001
        *(
            "up",
            "--stack",
            "prod",
            "--allow-held",
            "--log-only",
            "--config",
            "a=1",
            "--config",
            "b=2",
        ),
        *("--log-format", "json", "--quiet"),
    ]


@pytest.mark.parametrize(
    ("flags", "in_pod", "register", "publishes"),
    [
        ((), "", "pic", False),
        ((), "10.0.0.1", "pic", True),
        ((), "10.0.0.1", "", False),
        (("--publish",), "", "pic", True),
        (("--no-publish",), "10.0.0.1", "pic", False),
    ],
)
def test_a_watcher_in_a_pod_publishes_beside_its_register(flags, in_pod, register, publishes):
    words = ["watch", "--config", "a=1", *flags]
    options = main.build_parser(words).parse_args(words)
    config = stack_config.build("prod", Settings(register_namespace=register))

    command = watch._build_publish_command(  # noqa: SLF001
        options, "prod", config, {"KUBERNETES_SERVICE_HOST": in_pod}
    )

    expected = ["status", "--stack", "prod", "--publish", "--quiet", "--config", "a=1"]
    expected += ["--log-format", "text"]
    assert command[3:] == (expected if publishes else [])


def test_the_page_gets_the_settings_of_the_watcher(tmp_path: Path) -> None:
    words = ["watch", "--config", "a=1", "--log-format", "json", "--page"]
    options = main.build_parser(words).parse_args(words)

    assert watch._build_page_command(options, "prod", tmp_path / "new")[1:] == [  # noqa: SLF001
        *("-m", "pic", "page", "--stack", "prod", "--last", "10", "--out", str(tmp_path / "new")),
        *("--quiet", "--quick", "--config", "a=1", "--log-format", "json"),
    ]


@pytest.mark.slow
@pytest.mark.usefixtures("api")
def test_the_watcher_serves_the_page_if_asked(tmp_path: Path) -> None:
    pages: list[str] = []

    def is_served(text: str) -> bool:
        if ports := re.findall(r"port (\d+)", "".join(lines_with(text, "/metrics"))):
            try:
                with urlopen(f"http://127.0.0.1:{ports[0]}/", timeout=60) as page:
                    pages.append(page.read().decode())
            except HTTPError as error:
                error.close()
        return bool(pages)

    with Terminal(tmp_path, is_served) as terminal:
        words = ["watch", "--listen", "127.0.0.1:0", "--page", "--quiet"]
        code = main.main(words, {**WITHOUT_PULUMI, "PULUMI_BACKEND_URL": f"file://{tmp_path}"})

    assert code == 0
    assert says(lines_with(terminal.text, "/metrics"), "/healthz", varying=ANY_PORT)
    assert f'<th scope="row">{HOST}</th>' in pages[0]


@pytest.mark.parametrize(
    ("words", "environment", "steals"),
    [
        ([], {}, False),
        ([], {"KUBERNETES_SERVICE_HOST": "10.0.0.1"}, True),
        (["--leader-elect"], {}, True),
        (["--no-leader-elect"], {"KUBERNETES_SERVICE_HOST": "10.0.0.1"}, False),
    ],
)
def test_runs_steal_locks_only_if_the_watcher_is_elected(
    words: list[str], environment: dict[str, str], *, steals: bool
) -> None:
    options = main.build_parser(["watch", *words]).parse_args(["watch", *words])

    arguments = watch._build_run_arguments(options, "prod", environment)  # noqa: SLF001

    steal = ["--steal-locks"] if steals else []
    flags = ["--allow-held", "--log-only", "--log-format", "text", *steal]
    assert arguments == ["up", "--stack", "prod", *flags]


@pytest.mark.usefixtures("api")
def test_a_deleted_stack_file_changes_nothing(tmp_path: Path) -> None:
    options = main.build_parser(["watch", "--stack", "prod"]).parse_args(
        ["watch", "--stack", "prod"]
    )
    current = common.load_deployable_stack(options, {})
    changed = watch._SettingsCheck(options, {}, current)  # noqa: SLF001
    file = StackFile(tmp_path, "prod")
    untouched = changed()
    file.write_settings({"events": True})
    same_settings = changed()
    file.write_settings({"events": False})
    other_settings = changed()
    file.path.unlink()

    assert (untouched, same_settings, other_settings, changed()) == (False, False, True, False)


@pytest.mark.usefixtures("api")
def test_an_edit_while_the_watcher_starts_is_seen(tmp_path):
    words = ["watch", "--stack", "prod"]
    options = main.build_parser(words).parse_args(words)
    current = common.load_deployable_stack(options, {})
    StackFile(tmp_path, "prod").write_settings({"events": False})

    assert watch._SettingsCheck(options, {}, current)()  # noqa: SLF001
