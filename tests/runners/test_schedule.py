"""Goes from `pic init --only schedule` to a deployment, an accepted finding and an approval."""

import json
import re
from contextlib import nullcontext

import pytest

from tests.runners.act import Act
from tests.runners.gitlab_ci_local import GitLabCiLocal
from tests.runners.project import OTHER_FILES, SUBFOLDER, Project
from tests.support.api import ingress
from tests.support.dashboard_rules import allow_path
from tests.support.weekly import weekly

WIKI, SHOP = "wiki.example.com", "shop.example.com"
RUNNERS = {"github": Act, "gitlab": GitLabCiLocal}


def expose(plane, host, **annotations):
    body = ingress(host.partition(".")[0], host, namespace="default", **annotations)
    del body["metadata"]["uid"], body["metadata"]["creationTimestamp"]
    plane.kubectl("apply", "--filename=-", input=json.dumps(body))


def find_digest(job):
    (digest,) = set(re.findall(r"(?<![\w/-])[0-9a-f]{16}(?![\w/-])", job.log))
    return digest


# gitlab-ci-local keeps no artifact that has a space in its path.
@pytest.mark.parametrize(
    ("forge", "subfolder"),
    [("github", SUBFOLDER), ("gitlab", "infra/pic"), weekly("github", ""), weekly("gitlab", "")],
)
def test_a_dropped_login_is_held_until_a_start_by_hand_approves_it(  # noqa: PLR0913, PLR0917 - four are fixtures
    forge, subfolder, machine, source, plane, pangolin
):
    plane.kubectl("create", "service", "clusterip", "web", "--tcp=80")
    expose(plane, WIKI, sso="true")
    project, kubeconfig = Project(machine), machine.folder / "home/pic.kubeconfig"
    if subfolder:
        project.commit(OTHER_FILES)
    project.init(
        source.from_wheel,
        *(f"--ci={forge}", "--only=schedule", f"--job-kubeconfig={kubeconfig}", "--yes"),
        *(f"--pangolin-url={pangolin.url}", "--pangolin-org=home"),
        subfolder=subfolder,
        KUBECONFIG=str(plane.kubeconfig),
        PANGOLIN_API_KEY=pangolin.key,
    )
    runner = RUNNERS[forge](project, source)
    runner.store_kubeconfig("write", kubeconfig.read_text())
    runner.secrets["PANGOLIN_API_KEY"] = pangolin.key
    kubeconfig.unlink()

    # Both forges install with the same commands.
    with machine.without_packages() if forge == "github" else nullcontext():
        assert runner.schedule("up").code == 0
    assert pangolin.reach(WIKI) == "login"
    assert "pic-state-" in plane.kubectl("get", "configmaps", "--namespace=pic")
    if forge == "gitlab":
        assert "pic-summary.md" in runner.artifacts

    with allow_path(pangolin, WIKI):
        skipped = runner.schedule("up")
        assert (skipped.code, WIKI in skipped.log) == (6, True)
        accepted = runner.approve(find_digest(skipped))
        assert (accepted.code, pangolin.reach(WIKI)) == (0, "open")

    expose(plane, WIKI)
    expose(plane, SHOP)
    held = runner.schedule("up")
    assert (held.code, pangolin.reach(WIKI), pangolin.reach(SHOP)) == (8, "login", "open")

    assert (runner.approve(find_digest(held)).code, pangolin.reach(WIKI)) == (0, "open")
