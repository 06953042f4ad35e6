"""An exception is unrelated to a path only if no reading of either lets the two meet."""

import pytest

from pic.model.access_control.access import ALLOW, AccessRule
from pic.run.status_checks.other_paths import select_exceptions


@pytest.mark.parametrize("pattern", ["/hook", "/hook/*", "/.well-known/*", "/api/open*"])
def test_an_exception_for_another_path_is_selected(pattern):
    rules = [AccessRule(ALLOW, "path", pattern)]

    assert select_exceptions(rules, ["/admin", "/api/admin/*"]) == rules


@pytest.mark.parametrize(
    "pattern", ["/*", "/ad*", "/admin/x", "/ADMIN", "/*/x", "/hook/../*", "/%61dmin", "/a?min"]
)
def test_an_exception_that_may_fit_one_of_the_paths_is_not(pattern):
    assert select_exceptions([AccessRule(ALLOW, "path", pattern)], ["/docs", "/admin"]) == []
