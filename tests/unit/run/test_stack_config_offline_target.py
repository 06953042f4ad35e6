"""Without a chosen target, files are planned for the Integration API if they need it."""

import io
import json
import re
from pathlib import Path

import pytest

from pic.settings.stack_file import StackFile
from tests.support.commits import PREFIX, ingress
from tests.support.fakes import run_pic
from tests.support.reviews import thing
from tests.support.wording import says

README = (Path(__file__).parents[4] / "README.md").read_text()
EXAMPLE = re.findall(r"```yaml\n(.*?)```", README, re.DOTALL)[0]
FILES = ("--offline", "--manifests=example.yaml")
PLAN = ("plan", *FILES, "--output=json")
API = "--config=targets=pangolin-api"
OPERATOR = "--config=targets=pangolin"
SSH = {f"{PREFIX}tcp-ports": "2222"}


@pytest.fixture(autouse=True)
def example(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("example.yaml").write_text(EXAMPLE)


@pytest.mark.parametrize("verb", ["plan", "explain admin.example.com", "page"])
def test_a_verb_accepts_the_example_of_the_readme_and_names_the_target(capsys, verb):
    code, out, err = run_pic(capsys, *verb.split(), *FILES)

    assert (code, out) == run_pic(capsys, *verb.split(), *FILES, API)[:2]
    assert says(err, "Integration API", "apps/admin", "targets=pangolin")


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


@pytest.mark.parametrize(
    "body",
    [
        ingress("apex", "example.com"),
        ingress("private", visibility="private"),
        ingress("locked", password_secret_ref="wiki"),  # noqa: S106 - the name of a Secret
        ingress("required", require_login="true"),
        thing("v1", "Service", "apps/ssh", {"ports": [{"port": 2222}]}, annotations=SSH),
    ],
    ids=lambda body: body["metadata"]["name"],
)
def test_each_feature_that_the_operator_refuses_chooses_the_api(capsys, body):
    Path("example.yaml").write_text(json.dumps(body))

    assert run_pic(capsys, *PLAN)[1] == run_pic(capsys, *PLAN, API)[1]


@pytest.mark.parametrize(
    "body",
    [ingress("a", sso="true"), ingress("a", rewrite_path="/b"), ingress("a", "*.example.com")],
)
def test_the_operator_stays_unless_it_refuses_a_host_for_a_missing_feature(capsys, body):
    Path("example.yaml").write_text(json.dumps(body))

    assert run_pic(capsys, *PLAN) == run_pic(capsys, *PLAN, OPERATOR)


def test_a_backend_that_speaks_h2c_chooses_the_api(capsys):
    ports = [{"port": 80, "appProtocol": "kubernetes.io/h2c"}]
    items = [ingress("grpc"), thing("v1", "Service", "apps/web", {"ports": ports})]
    Path("example.yaml").write_text(json.dumps({"kind": "List", "items": items}))

    assert run_pic(capsys, *PLAN)[1] == run_pic(capsys, *PLAN, API)[1]


@pytest.mark.parametrize("flag", [OPERATOR, "--config=pic:resourceSchema=targets", "--stack=prod"])
def test_a_chosen_operator_stays(capsys, flag):
    StackFile(Path.cwd(), "prod").write_settings({"clusterId": "cluster-1"})

    _, out, err = run_pic(capsys, *PLAN, flag)

    assert (json.loads(out)["resources"], err) == ([], "")
