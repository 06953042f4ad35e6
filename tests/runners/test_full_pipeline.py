"""Takes what `pic init --ci` writes from the first pull request to drift, with s3 and Pangolin."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from pic.cli.pipeline import NO_KUBECONFIG, NO_SNAPSHOT
from tests.engine import servers
from tests.engine.published import SITE, PublicStage, public_stage
from tests.runners.act import Act
from tests.runners.gitlab_ci_local import GitLabCiLocal
from tests.runners.machine import Machine, Result
from tests.runners.project import Project
from tests.runners.source import Source
from tests.support.dashboard_rules import allow_path
from tests.support.facts import mentions
from tests.support.forge import WRITER, serving
from tests.support.weekly import weekly

SSO = "pangolin.ingress.k8s.io/sso"
RUNNERS = {"github": Act, "gitlab": GitLabCiLocal}


@pytest.fixture(scope="module")
def plane(tools) -> Iterator[ControlPlane]:
    """Share a cluster, because each of these stacks sees only its namespace."""
    with ControlPlane(binaries=tools.controlplane) as plane:
        yield plane


@pytest.fixture
def public(plane, tools, pangolin) -> Iterator[PublicStage]:
    with public_stage(plane, tools, pangolin) as public:
        yield public


@contextmanager
def first_pull_request(
    public: PublicStage, machine: Machine, source: Source, kind: str, pic: Path
) -> Iterator[Act | GitLabCiLocal]:
    stage, pangolin, project = public.stage, public.pangolin, Project(machine)
    settings = {
        "targets": '["pangolin-api"]',
        "namespaces": f'["{stage.name}"]',
        "pangolinUrl": pangolin.url,
        "pangolinOrg": "home",
        "defaultTunnel": SITE,
        "registerNamespace": stage.name,
    }
    project.open_pull_request()
    project.init(
        pic,
        *(f"--stack={stage.name}", f"--ci={kind}"),
        *(f"--config={name}={value}" for name, value in settings.items()),
        KUBECONFIG=str(stage.workspace.kubeconfig),
        PANGOLIN_API_KEY=pangolin.key,
        PULUMI_BACKEND_URL=f"file://{stage.workspace.state}",
    )
    with serving(kind, machine.folder, stage.name) as forge:
        yield RUNNERS[kind](project, source, forge)


def review_nothing(runner: Act | GitLabCiLocal) -> Result:
    """Open a pull request that starts a review, and changes no host."""
    runner.project.open_pull_request()
    runner.project.commit({"deploy/empty.json": {}})
    return runner.pull_request()


@pytest.mark.parametrize(
    ("kind", "pic"), [weekly("github", "from_wheel"), ("gitlab", "from_wheel")]
)
def test_the_first_pull_request_is_green_before_any_secret_is_stored(
    kind, pic, public, machine, source
):
    with first_pull_request(public, machine, source, kind, getattr(source, pic)) as runner:
        assert runner.pull_request().code == 0
        assert NO_SNAPSHOT.encode() in runner.forge.files["comment.md"]

        runner.project.merge()
        second = review_nothing(runner)
        # GitLab has no job preview.
        assert (second.code, NO_KUBECONFIG in second.log) == (0, kind == "github")


@pytest.mark.weekly
@pytest.mark.parametrize(("kind", "pic"), [("github", "from_git"), ("gitlab", "from_git")])
def test_a_label_opens_the_reviewed_host_and_no_other(kind, pic, public, machine, source):
    stage, hosts = public.stage, ("wiki", "bank")
    wiki, _ = (stage.ingress(host, host, annotations={SSO: "true"}) for host in hosts)
    with (
        servers.bucket() as bucket,
        first_pull_request(public, machine, source, kind, getattr(source, pic)) as runner,
    ):
        forge, project = runner.forge, runner.project
        runner.secrets = {
            **{it: bucket.credentials[it] for it in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")},
            "PULUMI_BACKEND_URL": bucket.url,
            "PANGOLIN_API_KEY": public.pangolin.key,
        }
        for scope in ("read", "write"):
            runner.store_kubeconfig(scope, stage.workspace.kubeconfig.read_text())

        # The target branch has the stack now, and the bucket has no state.
        project.merge()
        assert review_nothing(runner).code == 0
        project.merge()
        assert [runner.schedule(it).code for it in ("drift", "up", "snapshot")] == [0, 0, 0]
        assert list(map(public.reach, hosts)) == ["login", "login"]

        project.open_pull_request()
        wiki["metadata"] = {"name": "wiki", "namespace": stage.name, "annotations": {SSO: "false"}}
        for module in ("venv", "pip"):
            (project.folder / f"{module}.py").write_text("raise SystemExit('the branch ran')")
        project.commit({"deploy/wiki.json": wiki})
        assert (runner.pull_request().code, runner.comment().code) == (0, 0)
        [comment] = forge.comments
        assert mentions(comment["body"], stage.host("wiki"), "/pic acknowledge")

        forge.label(WRITER)
        forge.merge()
        project.merge()
        for module in ("venv", "pip"):
            (project.folder / f"{module}.py").unlink()
        project.commit()
        for host in hosts:
            stage.ingress(host, host, annotations={SSO: "false"})
        assert runner.schedule("up").code == 8
        assert [public.reach(host) == "login" for host in hosts] == [False, True]

        assert runner.schedule("drift").code == 0
        public.pangolin.store.resources[public.resources[stage.host("bank")][0]]["sso"] = False
        drifted = runner.schedule("drift")
        assert (drifted.code, stage.host("bank") in drifted.log) == (7, True)

        public.pangolin.store.resources[public.resources[stage.host("bank")][0]]["sso"] = True
        with allow_path(public.pangolin, stage.host("bank")):
            skipped = runner.schedule("up")
        assert (skipped.code, "allow path /*" in skipped.log) == (6, True)
