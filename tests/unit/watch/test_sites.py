"""Tests what the watcher knows of whether the sites of its hosts are online."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.model.published import Published, Site
from pic.run import fingerprint
from pic.watch import sites
from pic.watch.evaluation import Evaluator
from tests.support.api import ingress
from tests.support.publishing import HOST, LISTS, SITE, Publisher, publishing
from tests.unit.watch.test_evaluation_pangolin_api import evaluator_of


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.server.store.site("home", "unused", online=False)
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        yield publisher


@pytest.fixture
def evaluator(publisher: Publisher) -> Evaluator:
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.deployment(publisher.situation())))
    evaluator.evaluate()
    return evaluator


def test_the_list_of_resources_shows_that_a_site_has_gone_offline(
    publisher: Publisher, evaluator: Evaluator
) -> None:
    assert evaluator.sites_online == {SITE: True}
    for row in publisher.server.store.sites.values():
        row["online"] = False
    publisher.server.log.clear()

    evaluator.evaluate()

    assert evaluator.sites_online == {SITE: False}
    assert list(map(str, publisher.server.log)) == LISTS


def test_no_site_is_known_while_pangolin_does_not_answer(
    publisher: Publisher, evaluator: Evaluator
) -> None:
    publisher.server.forbid("listResources")

    evaluator.evaluate()

    assert evaluator.sites_online == {}


def test_a_local_site_is_unknown() -> None:
    both = (Site(1, "home", "Home"), Site(2, "local", "Local", checks=False))

    assert sites.online(Published(sites=both), {"home", "local"}) == {"home": True}
