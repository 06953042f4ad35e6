"""A review fails if a mistake of the branch would block a host."""

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.facts import mentions

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("slip", "named"),
    [
        ({"sso_role": "Ops"}, "sso-role"),
        ({"rules": "alow path /*"}, "alow"),
        ({"block_access": "flase"}, "block-access"),
    ],
)
def test_the_headline_names_the_outage_and_the_comment_names_the_mistake(repo, slip, named):
    repo.write("deploy/blog.yaml", ingress("blog", **slip))
    review = repo.diff("--output=markdown")
    [row] = (line for line in review.out.splitlines() if line.startswith("| `blog.example.com`"))

    assert review.code == 6
    assert "### 1 host would be blocked by mistake\n" in review.out
    assert "blocked by mistake" in row
    assert mentions(review.out.replace("\\", ""), named)
    assert repo.report()["blockedByMistake"] == ["blog.example.com"]


def test_a_host_that_opens_does_not_hide_the_outage(repo):
    repo.write("stacks/Pulumi.prod.yaml", stack_file(autoApprove="explicit"))
    repo.commit()
    repo.write("deploy/admin.yaml", ingress("admin", sso="false"))
    repo.write("deploy/blog.yaml", ingress("blog", sso_role="Ops"))

    headline = "### 1 host would be blocked by mistake, 1 host would become public\n"
    assert headline in repo.diff("--output=markdown").out


def test_an_ordered_block_and_a_refused_new_host_pass(repo):
    repo.write("deploy/blog.yaml", ingress("blog", block_access="true"))
    repo.write("deploy/shop.yaml", ingress("shop", sso_role="Ops"))

    assert repo.diff().code == 0


@pytest.mark.parametrize("slip", [{"sso_role": "Ops"}, {"block_access": "flase"}])
def test_a_mistake_that_the_base_has_already_passes(repo, slip):
    repo.write("deploy/blog.yaml", ingress("blog", **slip))
    repo.commit()
    repo.write("deploy/blog.yaml", ingress("blog", port=81, **slip))

    assert repo.diff().code == 0
