"""Tests what the watcher knows of whether the sites of its hosts are online."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.model.published import Published, Site
from pic.run import fingerprint
from pic.watch.evaluation import Evaluator
from pic.watch.monitor import sites
from tests.support.api import ingress
from tests.support.publishing import HOST, SITE, Publisher, publishing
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
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    evaluator.evaluate()
    return evaluator


def test_an_evaluation_shows_that_a_site_has_gone_offline(
    publisher: Publisher, evaluator: Evaluator
) -> None:
    assert evaluator.sites_online == {SITE: True}
    for row in publisher.server.store.sites.values():
        row["online"] = False

    evaluator.evaluate()

    assert evaluator.sites_online == {SITE: False}


def test_no_site_is_known_while_pangolin_does_not_answer(
    publisher: Publisher, evaluator: Evaluator
) -> None:
    publisher.server.forbid("listResources")

    evaluator.evaluate()

    assert evaluator.sites_online == {}


def test_the_state_of_a_local_site_is_unknown() -> None:
    both = (Site(1, "home", "Home"), Site(2, "local", "Local", checks=False))

    assert sites.find_online_states(Published(sites=both), {"home", "local"}) == {"home": True}


def seen_by_a_new_watcher(publisher):
    evaluator = evaluator_of(publisher)
    evaluator.evaluate()
    return evaluator.sites_online


def through(tunnel, host=HOST):
    source = ingress(host.partition(".")[0], host)
    source["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/tunnel-name": tunnel}
    return source


@pytest.mark.slow
@pytest.mark.parametrize(
    ("tunnel", "deleted", "expected"),
    [
        (SITE, SITE, {SITE: False}),
        ("unused", "unused", {"unused": False}),
        (f"{SITE},unused", "unused", {SITE: True, "unused": False}),
    ],
)
def test_a_deleted_site_is_offline(publisher, tunnel, deleted, expected):
    publisher.ingresses(through(tunnel, "new.example.com"))
    publisher.deploy()
    running, store = evaluator_of(publisher), publisher.server.store
    running.evaluate()
    (number,) = (key for key, it in store.sites.items() if it["niceId"] == deleted)
    del store.sites[number]
    for key in [key for key, it in store.targets.items() if it["siteId"] == number]:
        del store.targets[key]

    running.evaluate()
    publisher.remember(publisher.read_context().plan.register)

    assert running.sites_online == expected
    assert seen_by_a_new_watcher(publisher) == expected


def test_a_misspelt_site_is_not_offline(publisher):
    publisher.ingresses(through("hmoe"), through("hoem", "new.example.com"))

    assert seen_by_a_new_watcher(publisher) == {SITE: True}
