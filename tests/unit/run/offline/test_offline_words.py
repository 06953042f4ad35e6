"""The words of a review, from the manifests to each kind of report."""

import pytest

from tests.support.commits import PREFIX, ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

ALLOW_LIST = "[allow cidr 203.0.113.0/24, deny cidr 0.0.0.0/0, deny cidr ::/0]"


def change(repo, before, after):
    repo.write("deploy/web.yaml", before)
    repo.commit()
    repo.write("deploy/web.yaml", after)


@pytest.mark.parametrize(
    ("before", "after", "opens"),
    [
        ({"visibility": "private"}, {}, True),
        ({"rules": ALLOW_LIST}, {}, True),
        ({"sso": "true"}, {"namespace": "other"}, True),
        ({"visibility": "private"}, {"sso": "true"}, False),
        ({"rules": "[deny cidr 203.0.113.0/24]"}, {}, False),
        ({}, {"namespace": "other"}, False),
    ],
)
def test_all_reports_agree_on_whether_a_held_host_would_become_public(repo, before, after, opens):
    change(repo, ingress("web", **before), ingress("web", **after))

    assert repo.changes()["held"] == ["web"]
    for output in ("text", "markdown", "html"):
        result = repo.diff(f"--output={output}", "--expect-no-changes")
        assert ("host would become public" in result.out.lower()) == opens
        assert ("there are changes: 1 host would become public" in result.err) == opens


def test_a_host_whose_allow_list_is_dropped_stays_as_it_is(repo):
    change(repo, ingress("web", rules=ALLOW_LIST), ingress("web"))

    assert repo.changes() == {"held": ["web"]}


def test_a_host_whose_allow_rule_is_replaced_loses_it_before_the_approval(repo):
    other = ALLOW_LIST.replace("203.0.113", "198.51.100")
    change(repo, ingress("web", rules=ALLOW_LIST), ingress("web", rules=other))

    out = repo.diff("--output=markdown").out

    assert says(out, "If pic holds the change")


def test_a_new_host_shows_its_rules(repo):
    repo.write("deploy/web.yaml", ingress("web", rules=ALLOW_LIST))

    assert "rules: allow cidr 203.0.113.0/24, deny" in repo.diff().out


@pytest.mark.parametrize(
    ("name", "why"), [("db", "no longer lists any ports"), ("other", "was deleted")]
)
def test_a_removed_port_says_what_became_of_its_service(repo, name, why):
    service = {"apiVersion": "v1", "kind": "Service", "spec": {"ports": [{"port": 5432}]}}
    before = {"name": "db", "namespace": "apps", "annotations": {f"{PREFIX}tcp-ports": "5432"}}
    after = {"name": name, "namespace": "apps"}
    repo.write("stacks/Pulumi.prod.yaml", stack_file(portPolicy={"apps": ["tcp:5432"]}))
    change(repo, {**service, "metadata": before}, {**service, "metadata": after})

    assert [it["why"] for it in repo.report()["removed"]] == [f"Service apps/db {why}"]


def test_an_unchanged_release_is_not_blamed_on_a_flag(repo):
    release = {
        "apiVersion": "helm.toolkit.fluxcd.io/v2",
        "kind": "HelmRelease",
        "metadata": {"name": "web", "namespace": "apps"},
    }
    change(repo, release, release)

    out = repo.diff().out

    assert ("unchanged objects" in out, "Flag" in out) == (True, False)


@pytest.mark.parametrize("output", ["text", "markdown", "html"])
def test_a_host_whose_move_is_held_is_said_to_go_offline(repo, output):
    change(repo, ingress("web"), ingress("web", namespace="other"))

    out = repo.diff(f"--output={output}").out

    assert repo.changes() == {"removed": ["web"], "held": ["web"]}
    assert "goes offline" in out
    assert "belongs to" not in out


@pytest.mark.parametrize("output", ["text", "markdown", "html"])
def test_a_refused_host_that_the_branch_drops_is_named(repo, output):
    repo.write("deploy/web.yaml", ingress("web", port=0))
    repo.commit()
    repo.git("rm", "deploy/web.yaml")

    result = repo.diff(f"--output={output}", "--expect-no-changes")

    assert result.code == 7
    assert "web.example.com" in result.out
    assert repo.report()["perhapsRemoved"] == ["web.example.com"]


@pytest.mark.parametrize("after", [ingress("web"), ingress("new", "web.example.com", port=0)])
def test_a_refused_host_that_the_branch_still_asks_for_is_not_said_to_go(repo, after):
    change(repo, ingress("web", port=0), after)

    assert "perhapsRemoved" not in repo.report()


@pytest.mark.parametrize("target", ["pangolin-api", "pangolin"])
def test_a_lost_login_is_blamed_on_what_gave_it(repo, target):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(targets=[target], defaultLogin=True))
    repo.commit()
    repo.write("stacks/Pulumi.prod.yaml", stack_file(targets=[target]))
    repo.write("deploy/admin.yaml", ingress("admin"))

    admin, blog = (it["reason"] for it in repo.report()["held"])

    assert ("no longer" in admin, "defaultLogin" in admin) == (True, False)
    assert ("no longer" in blog, "defaultLogin" in blog) == (False, True)


@pytest.mark.parametrize("target", ["pangolin-api", "pangolin"])
def test_a_review_shows_that_the_default_login_returns(repo, target):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(targets=[target], defaultLogin=True))
    repo.write("deploy/admin.yaml", ingress("admin", sso="false"))
    repo.commit()
    repo.write("deploy/admin.yaml", ingress("admin"))

    report = repo.report()

    assert report["held"] == []
    assert [change["host"] for change in report["updated"]] == ["admin.example.com"]
