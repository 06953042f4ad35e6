"""Tests that each verb, in each format, names a target that it could not read, and ends with 5."""

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
import urllib3

from pic.settings.stack_file import StackFile
from pic.targets.pihole.client.v6_session import Session
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.command_line import OS_ERRORS, TIME_AND_BUILD
from tests.support.fakes import run_pic
from tests.support.outline import Outline
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

REVIEWS = ("text", "json", "markdown", "html")
COMMANDS = [
    *(f"plan --output {it}" for it in REVIEWS[:3]),
    *(
        f"{verb} --expect-no-changes --output {it}"
        for verb in ("diff", "preview")
        for it in REVIEWS
    ),
    *(f"{verb} --output {it}" for verb in ("status", f"explain {HOST}") for it in REVIEWS[:2]),
    "page",
    "snapshot --out gap.json",
    "diff --snapshot gap.json",
]


class Answering(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, kind, body = self.server.answer
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.do_GET()

    def log_message(self, *_):
        """Keep standard error for pic."""


@pytest.fixture(
    params=[
        (401, "application/json", b'{"session": {"valid": false}}'),
        (200, "text/html", b"<html></html>"),
        None,
    ],
    ids=["wrong secret", "HTML answer", "server down"],
)
def url(request):
    with HTTPServer(("127.0.0.1", 0), Answering, bind_and_activate=False) as server:
        # A port that is bound but does not listen refuses connections, and no other test gets it.
        server.server_bind()
        server.answer = request.param
        if request.param:
            server.server_activate()
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        if request.param:
            server.shutdown()


def words_of(page):
    return " | ".join(" ".join(it.split()) for it in Outline(page).text if it.strip())


@pytest.mark.slow
@pytest.mark.parametrize("target", ["pangolin-api", "pihole"])
def test_an_unread_target_is_never_an_empty_one(target, url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    # The clients try again as usual, but without their pauses.
    monkeypatch.setattr(urllib3.Retry, "sleep", lambda *_, **__: None)
    monkeypatch.setattr(Session.__init__, "__defaults__", (0,))
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    values = {
        "pangolin-api": {"pangolinUrl": url, "pangolinOrg": "home"},
        "pihole": {"piholeUrl": url, "piholeTargetIp": "192.0.2.1"},
    }[target]
    StackFile(tmp_path, "prod").write_settings(
        {"targets": target, "clusterId": CLUSTER, **REMEMBERING, **values}
    )
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        errors, reports = set(), {}
        for command in COMMANDS:
            code, out, err = run_pic(
                capsys, *command.split(), **publisher.environment, PIHOLE_PASSWORD=tmp_path.name
            )

            assert (command, code) == (command, 5), err
            assert target in err
            errors.add(err)
            if command.endswith("--output text"):
                assert out.count("PIHOLE_PASSWORD") <= err.count("PIHOLE_PASSWORD"), command
            if "output json" in command:
                assert f'"target": "{target}"' in out, command
            elif "--out " not in command:
                report = words_of(out) if command.endswith(("html", "page")) else out
                assert target in report, command
                reports.setdefault(report, command)
            if "output json" in command and command.startswith(("diff", "preview")):
                assert json.loads(out)["counts"]["live"] is None, command
            elif command == "status --output json":
                assert set(json.loads(out)["counts"].values()) == {None}

    assert says(sorted(errors), varying=OS_ERRORS)
    # No report may say that nothing changes, or that nothing is exposed.
    shown = (f"$ pic {command}\n{report}" for report, command in reports.items())
    assert says(shown, varying={**OS_ERRORS, **TIME_AND_BUILD})


@pytest.mark.slow
def test_only_a_report_at_the_terminal_replaces_the_reason(url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("urllib3.Retry.sleep", lambda *_, **__: None)
    for stream in ("stdout", "stderr"):
        monkeypatch.setattr(f"sys.{stream}.isatty", lambda: True)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    values = {"targets": "pangolin-api", "pangolinUrl": url, "pangolinOrg": "home"}
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING, **values})
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))

        err = run_pic(capsys, "plan", "--output", "json", **publisher.environment)[2]
        reason = err.splitlines()[-1].removeprefix("pic: ")

        for verb in (["diff"], ["plan"], ["status"], ["explain", HOST]):
            code, out, err = run_pic(capsys, *verb, **publisher.environment)
            unwrapped = " ".join(out.split())
            assert (code, unwrapped.count(reason), reason in err) == (5, 1, False), verb
            assert says(err, "pangolin-api")

            code, _, err = run_pic(capsys, *verb, "--output", "json", **publisher.environment)
            assert (code, err.count(reason)) == (5, 1), verb

        code, _, err = run_pic(capsys, "diff", "--out", "report.txt", **publisher.environment)
        assert (code, err.count(reason)) == (5, 1)
