"""Runs the commands that docs/troubleshooting.md gives as answers, on a cluster of its own."""

import re
import shlex
from pathlib import Path
from typing import Any

import pytest
import yaml

from dev.harness.workspace import ROOT
from pic.cluster.listing import PANGOLIN
from pic.cluster.review_access import CRDS, REVIEWS_PATH
from pic.settings.stack_file import StackFile
from tests.support import histories
from tests.support.api import (
    CLUSTER,
    REMEMBERING,
    Answer,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.deployed import make_state, wanted
from tests.support.doctor_contexts import FakeCheckout
from tests.support.fakes import FakeEngine, run_pic, use_engine
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
PAGE = (ROOT / "docs" / "troubleshooting.md").read_text(encoding="utf-8")
APP, SHOP, OLD, TEAM = (f"{name}.example.com" for name in ("app", "shop", "old", "team"))
QUESTIONS = dict(re.findall(r"^\| (.+\?) \| `(pic .+)` \|$", PAGE, re.MULTILINE))
# The facts of the lines that answer each question, in the order of the page.
ANSWERS = (
    ("ObjectIgnored", "pangolim"),
    ("alice", "0123456789ab", "https://ci/1"),
    (TEAM, "public", f"team/pic-{TEAM}"),
    (APP, "exposed", "public"),
    ("prod/web",),
    (OLD, "prod/web"),
    ("pic up --stack prod --acknowledge ",),
    ("ObjectIgnored",),
    ("team/near",),
    ("new.example.com", "prod/"),
    (APP, "prod/pic-app"),
    ("ingresses", "3", "2"),
)


def live(host: str, namespace: str = "prod", *, login: bool = False) -> dict[str, Any]:
    body = live_object(host, namespace)
    body["spec"]["httpConfig"]["sso"] = login
    return body


@pytest.fixture(autouse=True)
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Work in a project with a history, a cluster, a branch and a CLI."""
    monkeypatch.chdir(tmp_path)
    checkout = FakeCheckout(tmp_path)
    checkout.make_healthy()
    checkout.write("Pulumi.yaml", "name: pic\n")
    StackFile(tmp_path, "prod").write_settings({"clusterId": CLUSTER, **REMEMBERING})
    told = "pic\n\nActor: alice\nCommit: 0123456789ab\nPipeline: https://ci/1"
    histories.write(tmp_path, 1)
    histories.write(tmp_path, 2, wanted(APP), message=told)
    (tmp_path / "deploy").mkdir()
    branch = [ingress("new", "new.example.com")]
    (tmp_path / "deploy" / "new.yaml").write_text(yaml.safe_dump_all(branch))
    near = ingress("near", SHOP, namespace="team")
    near["spec"]["ingressClassName"] = "pangolim"
    with serving() as api:
        api.kubeconfig(tmp_path / "config")
        fill_cluster(
            api,
            [ingress("web", APP), ingress("web", TEAM, namespace="team"), near],
            *(live(APP, login=True), live(OLD), live(TEAM, "team")),
        )
        api.set_answers("/version", Answer({"gitVersion": "v1.36.3"}))
        api.set_answers(PANGOLIN, Answer({"resources": [{"name": it} for it in CRDS]}))
        api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        use_engine(monkeypatch, FakeEngine(tmp_path, {}, make_state(wanted(APP))))
        yield checkout


@pytest.mark.parametrize(
    ("question", "facts"), list(zip(QUESTIONS, ANSWERS, strict=True)), ids=range(1, 13)
)
def test_one_command_answers_each_question(
    world: FakeCheckout, capsys: Capture, question: str, facts: tuple[str, ...]
) -> None:
    _, *words = shlex.split(QUESTIONS[question])
    environment = {**world.context().environment, "KUBECONFIG": "config"}

    _, out, _ = run_pic(capsys, *words, **environment, PULUMI_BACKEND_URL=f"file://{world.root}")

    assert says((line for line in out.splitlines() if all(it in line for it in facts)), *facts)


def test_there_are_twelve_questions() -> None:
    assert len(QUESTIONS) == 12
