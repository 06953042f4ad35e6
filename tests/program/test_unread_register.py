"""Tests that the program uses the state's copy of a register that it may not list."""

import re

import pytest

from pic.model.register import choose_bucket
from tests.support.api import REGISTER, config_maps, fill_cluster, ingress, live_object
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"


@pytest.fixture(autouse=True)
def _forbidden(api, state_engine):
    """Only the state knows that A belongs to prod, and another namespace asks for it."""
    fill_cluster(api, [ingress("web", A, B, namespace="team")])
    api.refuse(REGISTER, 403, "forbidden")
    state_engine.config_maps = config_maps(live_object(A))


def test_the_copy_stays_declared_and_reserves_its_hosts(run, state_engine):
    registered = run()

    assert (registered.error, registered.names) == (None, ["cluster", B])
    [bucket], [copy] = registered.register, state_engine.config_maps
    assert (bucket["object"]["data"], bucket["ignoreChanges"]) == (copy["data"], ["data"])
    assert registered.outputs["register"] == {choose_bucket(A): 2}


def test_an_approval_that_the_register_cannot_record_has_no_effect(run):
    digest = re.findall(r"PIC_ACKNOWLEDGE=(\w+)", run().log[-1][1])[0]

    assert run(PIC_ACKNOWLEDGE=digest).names == ["cluster", B]


def test_a_refusal_names_the_permission_that_its_approval_needs(api, run):
    fill_cluster(api, [], live_object(A))
    api.refuse(REGISTER, 403, "forbidden")

    assert says(run().error, A, "docs/permissions.md")


def test_without_the_state_nothing_is_declared(run, state_engine):
    state_engine.error = "the backend is gone"

    registered = run()

    assert says(registered.error, "list ConfigMaps")
    assert registered.order == []


def test_a_destroy_is_refused_only_if_the_state_has_a_register(run, state_engine):
    assert says(run(PIC_RELEASE="1").error, "list ConfigMaps")

    state_engine.config_maps = []
    assert run(PIC_RELEASE="1").error is None
