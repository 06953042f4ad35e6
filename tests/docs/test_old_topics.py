"""Checks that each topic and place of `pic help` that a release has named leads to its subject."""

import pytest

from pic.cli.manual.help_topics import MOVED
from pic.core.errors import EXIT_CODES
from tests.support.fakes import run_pic
from tests.support.pages import exists

TOPICS = """
access add-a-login add-a-password admission adoption annotations approve-a-held-change architecture
argo-cd-and-flux backends capabilities commands compatibility component concepts deploying
expose-an-application gateway-api helm httproute-conformance httproute-reference
ingress-to-gateway-api install-with-helm keep-your-ingress-controller large-stacks limits logs
lost-state migrating migration-to-pangolin-api monitoring moving-a-stack
moving-from-another-controller notices open-a-port operating operator page pangolin-api performance
permissions pihole pipeline-secrets pipelines ports promises pulumi-operator releasing
review-a-pull-request reviewing route-kept-out runners safety settings state take-over-a-host tested
troubleshooting tutorial tutorial-operator ways-to-run
"""
ALERTS = """
Absent NoLeader TwoLeaders NoSuccess NeverSucceeded RunsFail Locked SiteOffline RemovalsRefused Held
ChangeWaits HostsDropped HostsHeld HostsRefused RunsSlow Memory ProtectionNotInForce
ProtectionUnverified HostsInError
"""
PLACES = {
    "admission": "## Admission",
    "adoption": "## From the Go controller",
    "automation": "## Deploy from Python with the Automation API",
    "backends#locks": "## Locks",
    "deploying#argo-cd-and-flux": "## Argo CD and Flux",
    "docs/permissions.md": "# Permissions",
    "docs/pihole.md#which-records-belong-to-pic": "## Which records belong to pic",
    "docs/ports.md": "## Open a port",
    "lost-state": "## A lost state",
    "lost-state#a-damaged-state": "## A lost state",
    "migrating#upgrade": "## Upgrade",
    "migration-to-pangolin-api": "## From the operator",
    "moving-a-stack": "## Moving a stack",
    "notices#hostconflict": "# HostConflict",
    "operating#held-changes": "# Approve a held change",
    "operating#refusals": "## Refusals",
    "page": "## The exposure page",
    "pipeline-secrets": "## Secrets",
    "pipelines#approve-by-hand": "## Approve by hand",
    "pipelines#gitea": "## Gitea",
    "pipelines#runners": "## Runners",
    "promises#the-register": "## The register",
    "pulumi-operator#alerts": "## Alerts",
    "reviewing#argo-cd-flux-and-other-tools": "## Helm, kustomize, Argo CD and Flux",
    "safety#an-abandoned-stack": "### An abandoned stack",
    "safety#held-changes": "# Approve a held change",
    "safety#refusals": "## Refusals",
    "troubleshooting#locked": "## Locked",
    "troubleshooting#nothing-is-exposed-at-all": "## Nothing is exposed at all",
    **{f"operating#exit-code-{code}": f"{code}" for code in EXIT_CODES},
    **{f"troubleshooting#pic{name.lower()}": f"`Pic{name}`" for name in ALERTS.split()},
}


@pytest.mark.parametrize("topic", TOPICS.split())
def test_an_old_topic_opens_a_page(capsys, topic):
    code, out, _ = run_pic(capsys, "help", topic)

    assert (code, out.lstrip()[:1]) == (0, "#")


@pytest.mark.parametrize("place", PLACES)
def test_an_old_place_begins_where_its_subject_is_now(capsys, place):
    assert run_pic(capsys, "help", place)[1].startswith(PLACES[place])


def test_each_moved_topic_leads_to_a_place_that_exists():
    assert [new for new in MOVED.values() if not exists(new)] == []
