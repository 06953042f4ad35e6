"""The state keeps its copy of the register through a failed run."""

from unittest.mock import patch

import pytest

from pic.engine.declare import stack_outputs
from tests.support.facts import mentions
from tests.support.rebuilding import digest, host, new_lab


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.expose("c")
        yield lab


def remove_protected_host(lab):
    lab.expose("a", sso="true")
    lab.up()
    lab.delete("a")
    assert lab.up().code == 0


def lose_register(lab):
    lab.site.lose_register("prod", lab.settings["registerNamespace"])


def fail_to_write_register(lab):
    answer = lab.site.cluster.answer

    def refuse(method, path, body):
        return (
            (500, {}) if method != "GET" and "/configmaps" in path else answer(method, path, body)
        )

    with patch.object(lab.site.cluster, "answer", refuse):
        assert lab.up().code != 0


def keeps_its_login(lab):
    lab.expose("a", namespace="blue")
    return (lab.up().code, lab.server.reach(host("a"))) == (8, "login")


def test_the_entries_return_after_two_failed_writes(lab):
    remove_protected_host(lab)
    lose_register(lab)
    fail_to_write_register(lab)
    fail_to_write_register(lab)

    assert keeps_its_login(lab)


def test_a_state_of_an_earlier_release_gains_the_copy_with_its_next_deployment(lab):
    with patch.object(stack_outputs, "build_register_copy", return_value={}):
        remove_protected_host(lab)
    lab.expose("b")
    assert lab.up().code == 0
    lose_register(lab)
    fail_to_write_register(lab)

    assert keeps_its_login(lab)


def test_a_state_without_the_copy_restores_the_register_from_its_config_maps(lab):
    with patch.object(stack_outputs, "build_register_copy", return_value={}):
        remove_protected_host(lab)
    lose_register(lab)

    assert keeps_its_login(lab)


def test_a_review_without_the_register_says_that_it_cannot_tell(lab):
    remove_protected_host(lab)
    lose_register(lab)

    assert mentions(lab.pic("diff").out, "cannot tell", "can tell without its register")


@pytest.mark.parametrize("output", ["text", "markdown", "html"])
def test_a_review_without_the_register_promises_no_hold(lab, output):
    lab.expose("a", sso="true", block_access="maybe")
    lab.up()
    lose_register(lab)
    lab.expose("a", sso="true")

    review = lab.pic("diff", "--output", output).out

    assert mentions(review, "may be deployed without an approval")
    assert "--acknowledge" not in review
    assert (lab.up().code, lab.server.reach(host("a"))) == (0, "login")


def test_a_deployment_without_the_register_still_prints_a_digest_that_works(lab):
    lab.expose("a", sso="true")
    lab.up()
    lose_register(lab)
    lab.expose("a")

    held = lab.up()

    assert mentions(held.out + held.err, "--acknowledge")
    assert lab.up("--acknowledge", digest(held, host("a"))).code == 0
