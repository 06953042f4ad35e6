"""Files do not show a login from the dashboard, so a review assumes the one that is required."""

import pytest

from tests.support.commits import ingress
from tests.support.wording import says

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("output", ["text", "markdown"])
def test_a_new_host_is_neither_refused_nor_public(repo, output):
    repo.write("deploy/wiki.yaml", ingress("wiki", require_login="true"))

    assert repo.changes() == {"created": ["wiki"]}
    assert says(repo.diff(f"--output={output}").out, "unknown", "cannot see the login")


def test_an_unchanged_host_is_no_change(repo):
    repo.write("deploy/blog.yaml", ingress("blog", require_login="true"))
    repo.commit()

    assert repo.diff("--expect-no-changes").code == 0


@pytest.mark.parametrize(
    ("before", "after", "words"),
    [
        ({"sso": "false"}, {"require_login": "true"}, "not reviewed"),
        ({"sso": "true"}, {"require_login": "true"}, "cannot see the login"),
        (
            {"require_login": "true"},
            {"require_login": "true", "backend_scheme": "https"},
            "unknown",
        ),
        ({"require_login": "true"}, {}, "require-login"),
    ],
    ids=["added", "replaces sso", "stays", "dropped"],
)
def test_an_edit_says_what_files_cannot_show(repo, before, after, words):
    repo.write("deploy/blog.yaml", ingress("blog", **before))
    repo.commit()
    repo.write("deploy/blog.yaml", ingress("blog", **after))

    assert says(repo.diff().out, words)
