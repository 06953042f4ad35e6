"""Without a chosen target, files are planned for the Integration API."""

import io
import json
import re
from pathlib import Path

import pytest

from pic.settings.stack_file import StackFile
from tests.support.commits import ingress
from tests.support.fakes import run_pic

README = (Path(__file__).parents[3] / "README.md").read_text()
EXAMPLE = re.findall(r"```yaml\n(.*?)```", README, re.DOTALL)[0]
FILES = ("--offline", "--manifests=example.yaml")
PLAN = ("plan", *FILES, "--output=json")
API = "--config=targets=pangolin-api"
OPERATOR = "--config=targets=pangolin"


@pytest.fixture(autouse=True)
def example(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("example.yaml").write_text(EXAMPLE)


@pytest.mark.parametrize("verb", ["plan", "explain admin.example.com", "page"])
def test_a_verb_accepts_the_example_of_the_readme(capsys, verb):
    code, out, _ = run_pic(capsys, *verb.split(), *FILES)

    assert (code, out) == run_pic(capsys, *verb.split(), *FILES, API)[:2]


def test_a_review_accepts_the_example_too(capsys):
    Path("base").mkdir()
    Path("base/blog.yaml").write_text(json.dumps(ingress("blog")))

    report = json.loads(run_pic(capsys, "diff", *FILES, "--base=base", "--output=json")[1])

    assert [host["host"] for host in report["created"]] == ["admin.example.com"]
    assert "Integration API" in report["caveat"]


def test_standard_input_is_read_once(capsys, monkeypatch):
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(EXAMPLE.encode())))

    _, out, _ = run_pic(capsys, "plan", "--offline", "--manifests=-", "--output=json")

    assert [host["host"] for host in json.loads(out)["resources"]] == ["admin.example.com"]


@pytest.mark.parametrize("flag", [OPERATOR, "--config=pic:resourceSchema=targets", "--stack=prod"])
def test_a_chosen_operator_stays(capsys, flag):
    StackFile(Path.cwd(), "prod").write_settings({"clusterId": "cluster-1"})

    _, out, err = run_pic(capsys, *PLAN, flag)

    assert (json.loads(out)["resources"], err) == ([], "")
