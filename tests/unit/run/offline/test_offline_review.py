"""What `pic diff --offline` says about a branch."""

import re

import pytest

from tests.support.commits import ingress

SERVICE = {
    "apiVersion": "v1",
    "kind": "Service",
    "metadata": {"name": "web", "namespace": "apps"},
    "spec": {"ports": [{"port": 80}]},
}
both_targets = pytest.mark.parametrize(
    "target", ["--config=targets=pangolin-api", "--config=targets=pangolin"]
)


def reasons(report):
    return [it["reason"] for it in report["notices"]]


@both_targets
def test_it_names_what_is_added_removed_and_opened(repo, target):
    repo.write("deploy/admin.yaml", ingress("admin"))
    repo.write("deploy/blog.yaml", ingress("shop"))

    assert repo.changes(target) == {"created": ["shop"], "removed": ["blog"], "held": ["admin"]}


@pytest.mark.parametrize(
    ("blog", "target", "may_hold"),
    [
        (ingress("shop"), "pangolin-api", True),
        (ingress("blog", visibility="private"), "pangolin-api", True),
        (ingress("blog", sso="true"), "pangolin-api", False),
        (ingress("shop"), "pangolin", False),
    ],
    ids=["removed", "replaced", "updated", "with an operator"],
)
def test_it_says_that_the_deployment_may_hold_a_removal(repo, blog, target, may_hold):
    repo.write("deploy/blog.yaml", blog)

    words = " ".join(repo.diff(f"--config=targets={target}").out.split())

    assert words.count("The deployment may hold a removal") == may_hold


@both_targets
def test_old_problems_and_moved_files_are_no_news(repo, target):
    repo.write("deploy/broken.yaml", ingress("broken", sso="perhaps"))
    repo.write("deploy/rival.yaml", ingress("rival", "blog.example.com", "other"))
    repo.commit()
    repo.git("mv", "deploy/broken.yaml", "deploy/moved.yaml")

    assert reasons(repo.report(target, "--expect-no-changes")) == []


def test_an_old_problem_shows_when_the_branch_touches_its_object(repo):
    repo.write("deploy/rival.yaml", ingress("rival", "blog.example.com", "other"))
    repo.commit()
    repo.write("deploy/rival.yaml", ingress("rival", "blog.example.com", "other", port=81))

    assert sorted(reasons(repo.report())) == ["HostConflict", "NotRendered"]


def test_a_held_change_is_a_change(repo):
    repo.write("deploy/admin.yaml", ingress("admin"))

    assert repo.diff("--expect-no-changes").code == 7


@pytest.mark.parametrize("output", ["text", "json", "markdown", "html"])
def test_no_report_has_a_digest(repo, output):
    repo.write("deploy/admin.yaml", ingress("admin"))
    repo.write("deploy/blog.yaml", ingress("rival", "admin.example.com", "other"))

    out = repo.diff("--verbose", f"--output={output}").out

    assert "compares files only" in out
    assert re.findall(r"(?<![\w-])[0-9a-f]{12,16}\b|--acknowledge|ACKNOWLEDGE", out) == []


def test_a_branch_cannot_claim_an_age_to_win_a_host(repo):
    rival = ingress("rival", "admin.example.com", "aaa")
    rival["metadata"]["creationTimestamp"] = "1990-01-01T00:00:00Z"
    repo.write("deploy/rival.yaml", rival)

    assert (repo.changes(), reasons(repo.report())) == ({}, ["HostConflict"])


def test_a_deleted_service_is_known_to_be_missing_and_removes_no_host(repo):
    repo.write("deploy/web.yaml", SERVICE)
    repo.commit()
    repo.git("rm", "deploy/web.yaml")

    assert repo.changes() == {}
    assert "BackendNotFound" in reasons(repo.report())


def test_a_named_port_without_its_service_hides_no_lost_login(repo):
    repo.write("deploy/admin.yaml", ingress("admin", port="http", sso="true"))
    repo.commit()
    repo.write("deploy/admin.yaml", ingress("admin", port="http"))
    repo.write("deploy/shop.yaml", ingress("shop", port="http"))

    assert repo.changes() == {"created": ["shop"], "held": ["admin"]}
    assert "web:?" in repo.diff().out


def test_a_variable_without_a_value_hides_no_lost_login(repo):
    repo.write("deploy/admin.yaml", ingress("admin", "admin.${DOMAIN}", sso="true"))
    repo.commit()
    assert "variable ${DOMAIN}" in repo.diff().out
    repo.write("deploy/admin.yaml", ingress("admin", "admin.${DOMAIN}"))

    assert "variable not filled in" in repo.error()
    assert repo.changes("--substitute=DOMAIN=example.com") == {"held": ["admin"]}


def test_each_side_has_its_own_file_of_variables(repo):
    repo.write("deploy/blog.yaml", ingress("blog", "${NAME}.example.com"))
    repo.write("cluster.env", "NAME=blog")
    repo.commit()
    repo.write("cluster.env", "NAME=news")

    changes = repo.changes("--substitute-from=cluster.env")

    assert changes == {"created": ["news"], "removed": ["blog"]}


def test_it_says_so_if_no_source_counts(repo):
    assert "Neither side has a host" in repo.report("--config=ingressClasses=other")["caveat"]


@pytest.mark.parametrize(
    "flag", ["--removed=deploy", "--exposure=x", "--base-settings=x", "--snapshot=x", "--base="]
)
def test_a_flag_that_cannot_work_is_named(repo, flag):
    assert flag.partition("=")[0] in repo.error(flag)
