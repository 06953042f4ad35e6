"""The review of a branch that drops the only login of a host, which is at its proxy."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.wording import says

AUTH_URL = "nginx.ingress.kubernetes.io/auth-url"
SETTINGS = "--settings=Pulumi.prod.yaml"


def wiki(**annotations):
    body = ingress("wiki", enabled="true")
    body["metadata"]["annotations"] |= annotations
    body["spec"]["ingressClassName"] = "nginx"
    return body


@pytest.fixture(params=["warn", "hold"])
def branch(repo, request):
    controllers = [{"class": "nginx", "service": "edge/ingress-nginx-controller:443"}]
    settings = {"tenants": "one", "maxWeakened": 0, "foreignProtection": request.param}
    repo.write("Pulumi.prod.yaml", stack_file(controllers=controllers, **settings))
    repo.write("deploy/wiki.yaml", wiki(**{AUTH_URL: "http://auth.example.com"}))
    repo.commit()
    assert repo.diff(SETTINGS, "--expect-no-changes").code == 0
    repo.write("deploy/wiki.yaml", wiki())
    return repo


def test_it_names_the_host_and_counts_as_a_change(branch):
    result = branch.diff(SETTINGS, "--expect-no-changes")

    assert (result.code, "No changes" in result.out) == (7, False)
    assert says(result.out, "wiki.example.com", AUTH_URL)


def test_the_comment_says_that_the_host_would_become_public(branch):
    comment = branch.diff(SETTINGS, "--output=markdown").out

    assert says(comment, "### 1 host would become public", "`wiki.example.com`")
