"""Checks that each topic and place of `pic help` that a release has named leads to its subject."""

import json

import pytest

from dev.harness.workspace import ROOT
from pic.cli.manual.help_topics import MOVED, SHORT_NAMES, resolve_topic
from pic.core.errors import EXIT_CODES
from pic.model.reasons import Reason
from tests.support.fakes import run_pic
from tests.support.pages import exists
from tests.support.released_topics import find_topics, read_record

ALERTS = """
Absent NoLeader TwoLeaders NoSuccess NeverSucceeded RunsFail Locked SiteOffline RemovalsRefused Held
ChangeWaits HostsDropped HostsHeld HostsRefused RunsSlow Memory ProtectionNotInForce
ProtectionUnverified HostsInError
"""
PLACES = {
    "access#an-unknown-user-or-role": "## An unknown user or role",
    "access#changes-in-the-dashboard": "## Changes in the dashboard",
    "access#if-an-annotation-is-wrong": "## If an annotation is wrong",
    "access#other-ways-to-log-in": "## Other ways to log in",
    "access#private-hosts": "## Private hosts",
    "access#rules": "## Rules",
    "admission": "## Admission",
    "adoption": "## From the Go controller",
    "automation": "## Deploy from Python with the Automation API",
    "backends#locks": "## Locks",
    "deploying#argo-cd-and-flux": "## Argo CD and Flux",
    "docs/permissions.md": "# Permissions",
    "docs/pihole.md#which-records-belong-to-pic": "## Which records belong to pic",
    "docs/ports.md": "## Open a port",
    "held-changes#closed-hosts": "## Closed hosts",
    "held-changes#deploy-deliberate-edits-without-approval": "## Deploy deliberate edits",
    "held-changes#refusals": "## Refusals",
    "held-changes#rename-a-host": "## Rename a host",
    "held-changes#the-limit-on-removals": "## The limit on removals",
    "held-changes#who-owns-a-host": "## Who owns a host",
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


@pytest.mark.parametrize("topic", sorted(set(read_record()) - set(Reason)))
def test_a_released_topic_leads_to_a_real_page_or_section(topic):
    place = resolve_topic(topic)

    assert place, "keep the anchor, or add the topic to MOVED"
    assert exists(place)


def test_a_section_that_is_gone_does_not_count_as_its_page():
    assert resolve_topic("tutorial#gone") is None


def test_each_released_reason_has_its_anchor():
    interfaces = ROOT.glob("tests/releases/*/interface.json")
    reasons = " ".join(json.loads(path.read_text())["reasons"] for path in interfaces).split()

    assert "HostConflict" in reasons
    assert {name for name in reasons if not exists(f"notices#{name.lower()}")} == set()


def test_the_recorder_finds_a_topic_that_is_built_from_parts():
    files = {
        "pic/split.py": """(f"see {wording.format_command('help')}"\n " state")""",
        "pic/core/errors.py": 'CODES = {\n    8: "held",\n}\nf"commands#exit-code-{code}"',
        "deploy/chart/NOTES.txt": '"Set up" in `pic help {{ if .x }}aa{{ else }}bb{{ end }}`',
    }

    assert find_topics(files) == {"state", "commands#exit-code-8", "aa#set-up", "bb#set-up"}


@pytest.mark.parametrize("place", PLACES)
def test_an_old_place_begins_where_its_subject_is_now(capsys, place):
    assert run_pic(capsys, "help", place)[1].startswith(PLACES[place])


def test_each_moved_topic_leads_to_a_place_that_exists():
    assert [new for new in (*MOVED.values(), *SHORT_NAMES.values()) if not exists(new)] == []
