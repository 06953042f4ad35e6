"""pic warns that an operator may not pass on a protection that an existing host gains."""

import pytest

from pic.model.notices import Level, Reason
from pic.report.event_texts import build_warning_texts, list_digests
from tests.support.memories import entry
from tests.support.tenants import cluster, ingress, live, plan
from tests.support.wording import says

A = "a.example.com"


def list_warnings(*parts):
    return [notice for notice in plan(cluster(*parts)).notices if notice.level is Level.WARNING]


@pytest.mark.parametrize(("key", "protection"), [("sso", "login"), ("block-access", "block")])
@pytest.mark.parametrize("objects", [[live(A)], []], ids=["live", "deleted"])
def test_an_existing_host_that_gains_a_protection_gets_a_warning(key, protection, objects):
    (warning,) = list_warnings([ingress(A, **{key: "true"})], objects, [entry(A)])

    assert (warning.reason, warning.host) == (Reason.TARGET_CANNOT, A)
    assert says(warning.message, protection, "1.20", "pangolin-api")


def test_the_warning_gets_an_event_of_its_own_and_leaves_the_next_run_idle():
    sources = [ingress(A, sso="true", **{"health-check-path": "/up"})]
    during = build_warning_texts(list_warnings(sources, [live(A)], [entry(A)]), sources)
    deployed = [live(A, sso=True)], [entry(A, sso=True)]
    after = build_warning_texts(list_warnings(sources, *deployed), sources)

    assert (len(during), len(after)) == (2, 1)
    assert list_digests(during) == list_digests(after)


def test_a_new_host_gets_no_warning():
    assert list_warnings([ingress(A, sso="true")], [], []) == []


def test_a_host_that_keeps_its_login_gets_no_warning():
    assert list_warnings([ingress(A, sso="true")], [live(A, sso=True)], [entry(A, sso=True)]) == []
