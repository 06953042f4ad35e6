"""Tests that the log of a plan that is made twice has nothing of the first attempt."""

from pic.model.notices import Reason
from pic.planning.decision_log import FullDecisionLog
from pic.run.run_context import Reading, gather_context
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing


def test_an_offer_that_would_raise_a_hold_is_reported_once_with_a_full_log(tmp_path):
    owner = ingress("web", HOST, sso="true")
    rival = ingress("web", HOST, namespace="team", sso="true", sso_roles="Member")
    with publishing(tmp_path) as publisher:
        publisher.ingresses(owner)
        publisher.deploy()
        publisher.ingresses(owner, rival)
        brief = publisher.read_context()
        reading = Reading(brief.snapshot, brief.transport, brief.detail_reader)

        full = gather_context(brief.config, reading, FullDecisionLog)

    reasons = [notice.reason for notice in full.plan.notices]
    assert reasons.count(Reason.HOST_CONFLICT) == 1
    assert full.plan.notices == brief.plan.notices
