"""Takes what `pic init --ci` writes from the first pull request to drift, with s3 and Pangolin."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.toolchain import Toolchain
from pic.cli.pipeline import NO_KUBECONFIG, NO_SNAPSHOT
from tests.engine import servers
from tests.engine.published import SITE, PublicStage, public_stage
from tests.engine.runner import REMOTE, Runner
from tests.support.facts import mentions
from tests.support.forge import WRITER, commit, serving
from tests.support.weekly import weekly

SSO = "pangolin.ingress.k8s.io/sso"


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        yield public


@contextmanager
def first_pull_request(public: PublicStage, kind: str, remote: str, temp: Path) -> Iterator[Runner]:
    stage, pangolin = public.stage, public.pangolin
    with serving(kind, temp, stage.name) as forge:
        runner = Runner(stage.workspace, forge, temp, remote)
        commit(runner.project)
        settings = {
            "targets": '["pangolin-api"]',
            "namespaces": f'["{stage.name}"]',
            "pangolinUrl": pangolin.url,
            "pangolinOrg": "home",
            "defaultTunnel": SITE,
            "registerNamespace": stage.name,
        }
        laptop = {
            "KUBECONFIG": str(stage.workspace.kubeconfig),
            "PANGOLIN_API_KEY": pangolin.key,
            "PULUMI_BACKEND_URL": f"file://{stage.workspace.state}",
        }
        flags = (f"--config={name}={value}" for name, value in settings.items())
        assert runner.init(laptop, *flags) == 0, runner.log
        commit(runner.project, ".")
        yield runner


def passes(runner: Runner, *verbs: str) -> None:
    for verb in verbs:
        # GitLab has no such job.
        if (verb, runner.forge.kind) != ("preview", "gitlab"):
            assert runner.job(verb) == 0, runner.log


@pytest.mark.parametrize(("kind", "remote"), [("github", ""), weekly("gitlab", REMOTE)])
def test_the_first_pull_request_is_green_before_any_secret_is_stored(
    kind: str, remote: str, public: PublicStage, tmp_path: Path
) -> None:
    with first_pull_request(public, kind, remote, tmp_path) as runner:
        passes(runner, "diff", "preview")
        assert NO_SNAPSHOT.encode() in runner.forge.files["comment.md"]

        # The target branch has the stack now.
        commit(runner.project)
        passes(runner, "preview")
        assert (NO_KUBECONFIG in runner.log) == (kind == "github")


@pytest.mark.parametrize(("kind", "remote"), [weekly("github", REMOTE), ("gitlab", "")])
def test_a_label_opens_the_reviewed_host_and_no_other(
    kind: str, remote: str, public: PublicStage, tmp_path: Path
) -> None:
    stage, hosts = public.stage, ("wiki", "bank")
    wiki, _ = (stage.ingress(host, host, annotations={SSO: "true"}) for host in hosts)
    with (
        servers.bucket() as bucket,
        first_pull_request(public, kind, remote, tmp_path) as runner,
    ):
        forge, project = runner.forge, runner.project
        kubeconfig = stage.workspace.kubeconfig.read_text()
        runner.secrets = {
            **dict.fromkeys(("KUBECONFIG_READ", "KUBECONFIG_WRITE"), kubeconfig),
            **{it: bucket.credentials[it] for it in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")},
            "PULUMI_BACKEND_URL": bucket.url,
            "PANGOLIN_API_KEY": public.pangolin.key,
        }
        passes(runner, "diff", "preview", "comment")

        # The target branch has the stack now, and the bucket has no state.
        commit(project)
        passes(runner, "preview", "drift", "up", "snapshot")
        assert list(map(public.reach, hosts)) == ["login", "login"]

        wiki["metadata"] = {"name": "wiki", "namespace": stage.name, "annotations": {SSO: "false"}}
        (project / "deploy").mkdir()
        (project / "deploy/wiki.json").write_text(json.dumps(wiki))
        for module in ("venv", "pip"):
            (project / f"{module}.py").write_text("raise SystemExit('code of the branch ran')")
        commit(project, ".")
        passes(runner, "diff", "preview", "comment")
        [comment] = forge.comments
        assert mentions(comment["body"], stage.host("wiki"), "/pic acknowledge")

        forge.label(WRITER)
        forge.merge()
        for module in ("venv", "pip"):
            (project / f"{module}.py").unlink()
        commit(project, ".")
        for host in hosts:
            stage.ingress(host, host, annotations={SSO: "false"})
        assert runner.job("up") == 8, runner.log
        assert [public.reach(host) == "login" for host in hosts] == [False, True], runner.log

        passes(runner, "drift")
        public.pangolin.store.resources[public.resources[stage.host("bank")][0]]["sso"] = False
        assert runner.job("drift") == 7, runner.log
        assert stage.host("bank") in runner.log
