"""A review of files promises a hold only if it knows what the hold depends on."""

import re

import pytest

from tests.support.commits import ingress, stack_file
from tests.support.wording import says

pytestmark = pytest.mark.slow

STACK = "stacks/Pulumi.prod.yaml"
PROMISE = re.compile(
    r"will hold|will ask|\(held\)|\d held|Held\b|>held|  held|— held|if approved|For now"
    r"|Until approval|until you approve|waits too|To approve"
)
DOUBT = "may be deployed without an approval"


def edit(repo, before, after, settings=None):
    if settings is not None:
        repo.write(STACK, stack_file(**settings))
    repo.write("deploy/admin.yaml", ingress("admin", **before))
    repo.commit()
    repo.write("deploy/admin.yaml", ingress("admin", **after))


@pytest.mark.parametrize("output", ["text", "markdown", "html"])
@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({"sso_roles": "Ops"}, {"sso": "false"}),
        ({"require_login": "true"}, {}),
        ({"rules": "deny path /a"}, {"rules": "deny path /b"}),
    ],
)
def test_without_settings_no_format_promises_a_hold(repo, output, before, after):
    edit(repo, before, after)

    result = repo.diff(f"--output={output}", "--all", "--expect-no-changes")

    assert (result.code, PROMISE.findall(result.out + result.err)) == (7, [])
    assert DOUBT in result.out


def test_json_still_has_the_hold_that_the_comment_doubts(repo):
    edit(repo, {"sso_roles": "Ops"}, {"sso": "false"})

    assert repo.changes() == {"held": ["admin"]}
    assert says(repo.diff("--output=markdown").out, DOUBT, "--settings")


@pytest.mark.parametrize(
    ("settings", "after", "is_held"),
    [
        ({}, {"sso": "false"}, True),
        ({"autoApprove": "explicit"}, {}, True),
        ({"autoApprove": "explicit"}, {"sso": "false"}, False),
        ({"tenants": "one"}, {}, True),
    ],
)
def test_with_settings_the_review_says_what_the_guard_does(repo, settings, after, is_held):
    edit(repo, {"sso_roles": "Ops"}, after, settings)

    comment = repo.diff("--output=markdown").out

    assert ("will hold" in comment, DOUBT in comment) == (is_held, False)


def test_a_login_from_the_dashboard_would_let_the_end_of_require_login_pass(repo):
    edit(repo, {"require_login": "true"}, {}, {})

    assert DOUBT in repo.diff().out


def test_the_edit_may_be_deployed_before_the_stricter_settings(repo):
    edit(repo, {"sso": "true"}, {"sso": "false"}, {"autoApprove": "explicit"})
    repo.write(STACK, stack_file())

    assert DOUBT in repo.diff().out


@pytest.mark.parametrize(
    ("settings", "after"),
    [
        ({"maxRemovals": 0}, {"sso": "true", "host": "other.example.com"}),
        ({"maxRetargeted": 0}, {"sso": "true", "port": 81}),
    ],
)
def test_a_limit_that_grows_with_the_stack_is_known_only_from_complete_files(repo, settings, after):
    edit(repo, {"sso": "true"}, after, settings)

    assert DOUBT in repo.diff().out
    assert "will hold" in repo.diff("--complete", "--output=markdown").out


def test_a_password_that_is_deleted_beside_require_login_may_be_held(repo):
    required = {"require_login": "true"}
    edit(repo, required | {"password_secret_ref": "door"}, required, {"readSecrets": True})

    assert says(repo.diff("--output=markdown").out, "last login", "holds")


@pytest.mark.parametrize("has_owner", [True, False])
def test_no_hold_keeps_an_object_whose_owner_is_deleted(repo, has_owner):
    edit(repo, {}, {}, {"targets": ["pangolin"], "maxRemovals": 0, "ownerReferences": has_owner})
    (repo.root / "deploy/admin.yaml").unlink()

    assert ("will hold" in repo.diff("--complete", "--output=markdown").out) is not has_owner
