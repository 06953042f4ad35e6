"""The cluster's default class may expose an Ingress that has no class in its file."""

import pytest

from pic.snapshot.parse import DEFAULT_CLASS
from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

ON = {"enabled": "true"}
TRAEFIK = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "IngressClass",
    "metadata": {"name": "traefik", "annotations": {DEFAULT_CLASS: "true"}},
    "spec": {"controller": "traefik.io/ingress-controller"},
}


def edit(repo, before, after):
    controller = {"class": "traefik", "service": "kube-system/traefik:443"}
    repo.write("stacks/Pulumi.prod.yaml", stack_file(controllers=[controller], tenants="one"))
    for fields in (before, after):
        repo.commit()
        if fields is None:
            (repo.root / "deploy/wiki.yaml").unlink(missing_ok=True)
            continue
        body = ingress("wiki", **fields)
        del body["spec"]["ingressClassName"]
        repo.write("deploy/wiki.yaml", body)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({}, ON),
        (ON | {"sso": "true"}, ON | {"sso": "false"}),
        (ON, ON | {"host": "new.example.com"}),
        ({"sso": "true"}, {}),
        ({"enabled": "false"}, {}),
        (ON, {"enabled": "false"}),
        (None, ON),
        (ON, None),
    ],
)
def test_its_change_is_not_reviewed(repo, before, after):
    edit(repo, before, after)

    result = repo.diff("--expect-no-changes")

    assert result.code == 7
    assert "not reviewed (Ingress apps/wiki)" in result.out
    assert "ignore" not in result.out


def test_the_comment_says_how_to_show_it(repo):
    edit(repo, {}, ON)

    assert says(repo.diff("--output=markdown").out, "default IngressClass")


@pytest.mark.parametrize(
    ("before", "after"),
    [(ON, ON), ({}, {"port": 81}), ({"enabled": "false"}, {"enabled": "false", "sso": "true"})],
)
def test_an_ingress_that_asks_pic_for_nothing_new_is_no_change(repo, before, after):
    edit(repo, before, after)

    assert repo.diff("--expect-no-changes").code == 0


def test_with_the_default_class_in_the_files_its_host_is_shown(repo):
    repo.write("deploy/class.yaml", TRAEFIK)
    edit(repo, {}, ON)

    assert repo.changes() == {"created": ["wiki"]}
