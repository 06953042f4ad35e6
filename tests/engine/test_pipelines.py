"""Takes a pull request from its report to its deployment, by the action and by the component."""

import json
from pathlib import Path

import pytest

from tests.engine.runner import Runner
from tests.engine.stage import Stage
from tests.support.forge import KINDS, WRITER, commit, serving

SSO = "pangolin.ingress.k8s.io/sso"


@pytest.mark.parametrize("kind", KINDS)
def test_a_label_opens_the_reviewed_host_and_no_other(
    kind: str, stage: Stage, tmp_path: Path
) -> None:
    project, hosts = stage.workspace.path, ("wiki", "bank")
    wiki, _ = (stage.ingress(host, host, annotations={SSO: "true"}) for host in hosts)
    assert stage.pic("up").code == 0
    commit(project, "stacks", "Pulumi.yaml")
    wiki["metadata"] = {"name": "wiki", "namespace": stage.name, "annotations": {SSO: "false"}}
    (project / "deploy").mkdir()
    (project / "deploy/wiki.json").write_text(json.dumps(wiki))
    for module in ("venv", "pip"):
        (project / f"{module}.py").write_text("raise SystemExit('code of the branch ran')")
    commit(project, "deploy")
    with serving(kind, tmp_path, stage.name) as forge:
        runner = Runner(stage, forge, tmp_path)

        assert list(map(runner.job, ("snapshot", "diff", "comment"))) == [0, 0, 0], runner.log
        assert ["1 change held" in comment["body"] for comment in forge.comments] == [True]

        forge.label(WRITER)
        forge.merge()
        for host in hosts:
            stage.ingress(host, host, annotations={SSO: "false"})
        assert runner.job("up") == 8, runner.log

    logins = [bool(stage.object(host)["spec"]["httpConfig"].get("sso")) for host in hosts]
    assert logins == [False, True], runner.log
