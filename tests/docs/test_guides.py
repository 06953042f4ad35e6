"""Checks that the manifests of the tutorial and the guides plan without a warning."""

import re
import shlex
from pathlib import Path

import pytest

from dev.workspace import ROOT
from pic.settings.parse import parse
from tests.support.published_manifests import apply
from tests.support.publishing import publishing
from tests.support.typed_pages import GUIDES, File, steps

HOSTS = {
    "tutorial": {"whoami.example.com"},
    "expose-an-application": {"shop.example.com"},
    "add-a-login": {"wiki.example.com"},
    "add-a-password": {"photos.example.com"},
    "open-a-port": {"tcp:15432"},
    "approve-a-held-change": {"news.example.com"},
    "take-over-a-host": {"legacy.example.com"},
}


def files(page: str) -> list[str]:
    return [step.text for step in steps(page) if isinstance(step, File)]


@pytest.mark.parametrize("page", ["tutorial", *GUIDES])
def test_the_manifests_plan_their_hosts_without_a_notice(page: str, tmp_path: Path) -> None:
    typed = (step.text for step in steps(page) if step.text.startswith("pic init --config "))
    asked, _ = parse(dict(shlex.split(it)[-1].split("=", 1) for it in typed), {})
    others = {"read_secrets": asked.read_secrets, "port_policy": asked.port_policy}
    with publishing(tmp_path, **others) as publisher:
        apply(publisher, files("tutorial")[0], *files(page))

        situation = publisher.situation()

        assert list(situation.plan.notices) == []
        assert {it.name for it in publisher.declarations(situation)} == HOSTS[page]


def test_the_removal_of_a_host_passes_after_only_the_steps_that_its_guide_asks_for(tmp_path):
    guide = (ROOT / "docs/expose-an-application.md").read_text(encoding="utf-8")
    tutorial = (ROOT / "docs/tutorial.md").read_text(encoding="utf-8")
    last = int(re.search(r"steps 1 to (\d)", guide)[1])
    before = [it for it in files("tutorial") if it in tutorial.partition(f"## {last + 1}.")[0]]
    with publishing(tmp_path) as publisher:
        apply(publisher, *before, *files("expose-an-application"))
        publisher.deploy()
        apply(publisher, *before)

        changes = publisher.situation().changes

        hosts, _ = changes.parts
        assert (list(hosts.removals), changes.no_host_survives) == (["shop.example.com"], False)
