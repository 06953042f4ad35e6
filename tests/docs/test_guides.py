"""Checks that the manifests of the tutorial and the guides plan without a warning."""

import shlex
from pathlib import Path

import pytest

from pic.settings.parse import parse
from tests.support.published_manifests import apply
from tests.support.publishing import publishing
from tests.support.typed_pages import GUIDES, File, steps

HOSTS = {
    "tutorial": {"whoami.example.com"},
    "access": {"wiki.example.com", "photos.example.com"},
    "routing": {"tcp:15432"},
    "migrating": set(),  # It saves only a Service, which test_migrating.py exposes.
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

        context = publisher.read_context()

        assert list(context.plan.notices) == []
        assert {it.name for it in publisher.declarations(context)} == HOSTS[page]
