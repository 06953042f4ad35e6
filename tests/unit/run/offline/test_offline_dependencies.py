"""What `pic diff --offline` makes of the objects that a route depends on."""

import json

import pytest

from tests.histories.pairs.commits import Commit, Drop, Put
from tests.histories.steps import (
    Apply,
    Backend,
    Filter,
    Gateway,
    Local,
    Namespace,
    Secret,
    Set,
    UseOperator,
)
from tests.support.commits import stack_file

pytestmark = pytest.mark.slow

SSO, PASSWORD = {"sso": "true"}, {"password-secret-ref": "door"}


def branch_off(repo, base, branch):
    for history in (base, base + branch):
        repo.commit()
        commit = Commit(history)
        objects = {"apiVersion": "v1", "kind": "List", "items": list(commit.objects.values())}
        repo.write("deploy/all.json", json.dumps(objects))
        repo.write("stacks/Pulumi.prod.yaml", json.dumps(stack_file(**commit.settings)))


def reasons(repo):
    return [it["reason"] for it in repo.report()["notices"]]


def test_an_organisation_without_a_status_hides_no_opening(repo):
    branch_off(repo, [UseOperator(), Apply("red/a", SSO)], [Apply("red/a")])

    assert repo.changes() == {"held": ["a"]}
    assert reasons(repo) == []


@pytest.mark.parametrize(
    ("source", "lack", "remedy"),
    [
        (Apply("red/a"), Backend("red", exists=False), Backend("red", exists=True)),
        (Apply("red/a", route="routes"), Gateway("gates", None), Gateway("gates", {})),
        (Apply("red/a", PASSWORD), Secret("red", "gone"), Secret("red", "first")),
        (Apply("red/a", PASSWORD), Secret("red", "unlabelled"), Secret("red", "first")),
        (Apply("red/a"), Namespace("red", SSO), Namespace("red", {})),
    ],
    ids=["Service", "Gateway", "Secret", "label of a Secret", "login on a Namespace"],
)
def test_a_host_is_new_once_the_branch_ends_what_kept_it_back(repo, source, lack, remedy):
    branch_off(repo, [source, lack], [remedy])

    assert repo.changes() == {"created": ["a"]}


def test_a_new_default_class_exposes_an_ingress_without_a_class(repo):
    metadata = {"annotations": {"ingressclass.kubernetes.io/is-default-class": "true"}}
    base = [Set({"ingressClasses": ["pangolin", ""]}), Local("red", "a", "plain")]
    branch_off(repo, base, [Put("IngressClass", "/pangolin", {"metadata": metadata})])

    assert repo.changes() == {"created": ["a"]}


def test_a_deleted_gateway_is_not_assumed_to_exist(repo):
    branch_off(repo, [Apply("red/a", route="routes")], [Gateway("gates", None)])

    assert reasons(repo) == ["RouteNotAttached"]


def test_a_deleted_middleware_is_not_assumed_to_exist(repo):
    base = [Apply("red/a", SSO, route="hosted"), Filter("red/a", "harmless")]
    branch_off(repo, base, [Drop("Middleware", "red/harmless")])

    assert "TargetCannot" in reasons(repo)


def test_a_gateway_that_stays_does_not_count_as_a_surviving_source(repo):
    repo.git("rm", "-r", "deploy")
    base = [Set({"maxRemovals": 0, "maxRemovalRatio": 0}), Apply("red/a", route="hosted")]
    base.append(Apply("red/c", route="hosted"))
    dropped = [Drop("HTTPRoute", "red/a"), Drop("HTTPRoute", "red/c")]
    branch_off(repo, base, [*dropped, Apply("red/b", route="hosted")])

    assert repo.changes() == {"created": ["b"], "removed": ["a", "c"]}


def test_a_list_of_roles_that_stays_empty_is_no_change(repo):
    branch_off(repo, [Apply("red/a", SSO)], [Apply("red/a", SSO | {"sso-roles": "Admin"})])

    assert repo.changes() == {}
