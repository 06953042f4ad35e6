"""Tests that a terminal shows once why a target was not read."""

import sys

from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.fakes import run_pic
from tests.support.publishing import HOST, publishing
from tests.unit.cli.test_unread import url  # noqa: F401 - a fixture


def test_only_a_report_at_the_terminal_replaces_the_reason(url, tmp_path, monkeypatch, capsys):  # noqa: F811
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("urllib3.Retry.sleep", lambda *_, **__: None)
    for stream in (sys.stdout, sys.stderr):
        monkeypatch.setattr(stream, "isatty", lambda: True)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    values = {"targets": "pangolin-api", "pangolinUrl": url, "pangolinOrg": "home"}
    StackFile(tmp_path, "prod").merge({"clusterId": CLUSTER, **REMEMBERING, **values})
    reason = "pangolin-api was not read: "
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))

        for verb in (["diff"], ["plan"], ["status"], ["explain", HOST]):
            code, out, err = run_pic(capsys, *verb, **publisher.environment)
            assert (code, out.count(reason), reason in err) == (5, 1, False), verb
            assert "the report is incomplete: see pangolin-api above" in err

            code, _, err = run_pic(capsys, *verb, "--output", "json", **publisher.environment)
            assert (code, err.count(reason)) == (5, 1), verb

        code, _, err = run_pic(capsys, "diff", "--out", "report.txt", **publisher.environment)
        assert (code, err.count(reason)) == (5, 1)
