"""Checks that each topic and place of `pic help` that a release has named still opens."""

import pytest

from pic.core.errors import EXIT_CODES
from tests.support.fakes import run_pic

TOPICS = """
access admission adoption annotations architecture argo-cd-and-flux backends capabilities
compatibility deploying gateway-api helm httproute-conformance httproute-reference
ingress-to-gateway-api large-stacks limits logs lost-state migration-to-pangolin-api monitoring
moving-a-stack moving-from-another-controller notices operating page pangolin-api performance
permissions pihole pipeline-secrets pipelines promises releasing reviewing route-kept-out runners
settings troubleshooting tutorial
"""
ALERTS = """
Absent NoLeader TwoLeaders NoSuccess NeverSucceeded RunsFail Locked RemovalsRefused Held
ChangeWaits HostsDropped HostsHeld HostsRefused RunsSlow Memory
"""
PLACES = {
    "admission": "## Admission",
    "adoption": "## From the Go controller",
    "backends#locks": "## Locks",
    "lost-state": "## A lost state",
    "lost-state#a-damaged-state": "### A damaged state",
    "migration-to-pangolin-api": "## From the operator",
    "moving-a-stack": "## Moving a stack",
    "operating#held-changes": "## Held changes",
    "operating#refusals": "## Refusals",
    "page": "## The exposure page",
    "pipeline-secrets": "## Secrets",
    "promises#the-register": "## The register",
    "troubleshooting#locked": "## Locked",
    "troubleshooting#nothing-is-exposed-at-all": "## Nothing is exposed at all",
    **{f"operating#exit-code-{code}": f"{code}\n" for code in EXIT_CODES},
    **{f"troubleshooting#pic{name.lower()}": f"`Pic{name}`\n" for name in ALERTS.split()},
}


@pytest.mark.parametrize("topic", TOPICS.split())
def test_an_old_topic_opens_a_page(capsys, topic):
    code, out, _ = run_pic(capsys, "help", topic)

    assert (code, out.lstrip()[:1]) == (0, "#")


@pytest.mark.parametrize("place", PLACES)
def test_an_old_place_begins_where_its_subject_is_now(capsys, place):
    assert run_pic(capsys, "help", place)[1].startswith(PLACES[place])
