"""The review of a host with nginx's login, which pic refuses by default only if it is new."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

AUTH_URL = "nginx.ingress.kubernetes.io/auth-url"


def wiki(**others):
    body = ingress("wiki", **others)
    body["metadata"]["annotations"][AUTH_URL] = "http://auth.example.com"
    return body


@pytest.fixture
def merged(repo):
    repo.write("deploy/wiki.yaml", wiki())
    repo.commit()
    return repo


def test_a_new_host_is_refused_with_a_warning(repo):
    repo.write("deploy/wiki.yaml", wiki())

    assert repo.changes() == {}
    assert says(repo.diff("--output=markdown").out, "wiki.example.com", AUTH_URL, "not exposed")


def test_the_verdict_counts_a_host_that_only_the_branch_has_refused(repo):
    repo.write("deploy/wiki.yaml", wiki())

    assert "### No changes, 1 host refused, 1 new warning\n" in repo.diff("--output=markdown").out
    assert repo.diff().out.endswith("No changes, 1 host refused, 1 new warning.\n")


def test_a_host_that_gets_the_annotation_is_blocked(repo):
    repo.write("deploy/wiki.yaml", ingress("wiki"))
    repo.commit()
    repo.write("deploy/wiki.yaml", wiki())

    assert repo.changes() == {"updated": ["wiki"]}
    assert says(repo.diff().out, "blocked: nobody gets in", AUTH_URL)


def test_an_untouched_host_on_both_sides_is_no_news(merged):
    merged.write("deploy/shop.yaml", ingress("shop"))

    assert merged.changes() == {"created": ["shop"]}
    assert merged.diff().code == 0
    assert "new warning" not in merged.diff("--output=markdown").out


@pytest.mark.parametrize("body", [ingress("wiki"), wiki(sso="false")])
def test_a_branch_that_ends_the_refusal_makes_the_host_public(merged, body):
    merged.write("deploy/wiki.yaml", body)

    assert [it["host"] for it in merged.report()["public"]] == ["wiki.example.com"]


def test_a_branch_that_sets_warn_makes_the_host_public(merged):
    merged.write("Pulumi.prod.yaml", stack_file())
    merged.commit()
    merged.write("Pulumi.prod.yaml", stack_file(foreignProtection="warn"))

    report = merged.report("--settings=Pulumi.prod.yaml")

    assert [it["host"] for it in report["public"]] == ["wiki.example.com"]


def test_a_deleted_host_is_perhaps_removed(merged):
    (merged.root / "deploy/wiki.yaml").unlink()

    assert merged.report()["perhapsRemoved"] == ["wiki.example.com"]
