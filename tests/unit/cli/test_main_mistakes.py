"""Tests that the first message about an ordinary mistake has its cause, its cure and the value."""

import argparse
import json
import os
import termios

import pytest

from pic.cli import main, renderers, screen
from pic.core import logs, wording
from pic.planning.sources.keys import PREFIX
from pic.report.layout import wrapping
from pic.settings.stack_file import StackFile
from pic.targets.pihole.client import responses
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.fakes import run_pic
from tests.support.publishing import HOST, publishing
from tests.support.routes import with_metadata
from tests.support.wording import says

COMMAND = "pulumi stack export --stack prod --file state.json"
LONG = f"the state of this stack cannot be read any more. To save a copy of it, run {COMMAND}"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def web(annotations):
    return with_metadata(ingress("web", HOST), annotations=annotations)


def write(tmp_path, source):
    source = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", **source}
    (tmp_path / "web.yaml").write_text(json.dumps(source))


def test_the_hint_for_a_flag_does_not_depend_on_the_colours_of_the_help(monkeypatch):
    monkeypatch.setattr(argparse.ArgumentParser, "format_help", lambda _: "  \x1b[1m--offline")
    words = ["diff", "--ofline"]

    with pytest.raises(main.UsageError) as raised:
        main.build_parser(words).parse_args(words)

    assert says(raised.value, "--offline")


@pytest.mark.parametrize("words", ["--config site=home", "--site home"])
def test_the_name_of_a_flag_leads_to_its_setting(words, capsys):
    code, _, err = run_pic(capsys, "plan", "--offline", "--manifests", ".", *words.split())

    assert code == 2
    assert says(err.splitlines()[-1], "pic:defaultTunnel")


def test_a_review_without_a_project_is_told_the_flag_first(capsys, tmp_path):
    code, _, err = run_pic(capsys, "diff", "--manifests", "deploy", "--base", "origin/main")

    assert (code, "--offline" in err.splitlines()[0]) == (2, True)
    assert says(err, "deploy", tmp_path)


@pytest.mark.parametrize("written", [{"sso-roles": "Ops"}, {"rewrite-path": "/"}], ids=str)
def test_an_offline_plan_for_the_operator_names_the_flag_for_the_api(written, capsys, tmp_path):
    write(tmp_path, web({f"{PREFIX}{key}": value for key, value in written.items()}))

    out = run_pic(
        capsys, "plan", "--offline", "--manifests", "web.yaml", "--config=targets=pangolin"
    )[1]

    assert says(out, "--config targets=pangolin-api")


def test_a_forgotten_class_is_named(capsys, tmp_path):
    source = web({f"{PREFIX}sso": "true"})
    del source["spec"]["ingressClassName"]
    write(tmp_path, source)

    _, out, err = run_pic(capsys, "plan", "--offline", "--manifests", "web.yaml")

    assert says([err, out], "has no class", "spec.ingressClassName")


def test_the_row_of_a_host_that_a_bare_key_leaves_open_says_so(capsys, tmp_path):
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    with publishing(tmp_path) as publisher:
        publisher.ingresses(web({}))
        settings = publisher.deploy().settings
        values = {"pangolinUrl": settings.pangolin_url, "pangolinOrg": settings.pangolin_org}
        StackFile(tmp_path, "prod").write_settings(
            {"targets": "pangolin-api", "clusterId": CLUSTER, **REMEMBERING, **values}
        )
        publisher.ingresses(web({"sso-roles": "Ops"}))

        code, out, _ = run_pic(capsys, "status", "--output", "json", **publisher.environment)
        wrong = run_pic(capsys, "plan", "--config", "pangolinOrg=hom", **publisher.environment)

    [row] = json.loads(out)["resources"]
    assert code == 6
    assert says(row["message"], "lacks the block", f"{PREFIX}sso-roles")
    assert says(wrong[2], "organisation hom")


@pytest.mark.parametrize("variable", ["PIHOLE_PASSWORD", "PIHOLE_API_TOKEN"])
def test_a_wrong_password_names_the_variable_that_has_it(variable):
    with wording.use_renderer(wording.Renderer()):
        renderers.choose(argparse.Namespace(), {variable: "wrong"})

        assert says(responses.describe_wrong_password(), variable)


def test_a_terminal_gets_a_long_message_in_rows_with_its_command_whole():
    reader, writer = os.openpty()
    termios.tcsetwinsize(writer, (24, 40))
    with os.fdopen(reader, "rb", buffering=0) as shown, os.fdopen(writer, "w") as terminal:
        logs.configure(None, logs.INFO, terminal, wrap=wrapping.wrap_message)
        logs.log(logs.ERROR, LONG)
        text = b""
        while not text.endswith(b".json\r\n"):
            text += shown.read(1024)

    *prose, command = text.decode().splitlines()
    assert (max(map(len, prose)) <= 40, command) == (True, COMMAND)


def test_a_pipe_gets_a_long_message_in_one_line(capsys):
    logs.configure(None, logs.INFO, wrap=wrapping.wrap_message)

    logs.log(logs.ERROR, LONG)

    assert capsys.readouterr().err == f"pic: {LONG}\n"


def test_two_streams_into_one_file_have_one_reader(tmp_path, monkeypatch):
    with (tmp_path / "log").open("w") as log, (tmp_path / "other").open("w") as other:
        monkeypatch.setattr("sys.stdout", log)
        monkeypatch.setattr("sys.stderr", other)
        apart = screen.is_shared()
        monkeypatch.setattr("sys.stderr", log)

        assert (apart, screen.is_shared()) == (False, True)


@pytest.mark.parametrize(
    ("verb", "name"),
    [("diff", "json"), ("status", "json"), ("import", "yaml"), ("diff", "markdown")],
)
def test_a_format_as_a_flag_leads_to_the_flag_for_the_output(verb, name, capsys):
    code, _, err = run_pic(capsys, verb, f"--{name}")

    assert code == 2
    assert says(err.splitlines()[-1], f"--output {name}")


def test_a_verb_without_a_format_proposes_none(capsys):
    assert "--output" not in run_pic(capsys, "destroy", "--json")[2]
