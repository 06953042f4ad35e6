"""Runs two stacks by namespaces through a contested host."""

import re

import pytest

from tests.engine.stage import open_stage

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


@pytest.mark.parametrize("owner_first", [True, False], ids=["owner first", "claimant first"])
def test_a_host_with_a_login_goes_to_another_stack_only_by_a_digest(
    plane, tools, stage, owner_first
):
    with open_stage(plane, tools) as other:
        other.settings(registerNamespace=stage.name, tunnelNamespace=stage.name)
        spec = stage.ingress("web", "www", annotations=LOGIN)["spec"]
        assert stage.pic("up").code == 0
        stage.delete_ingress("web")
        stage.ingress("web", "www", namespace=other.name)

        if not owner_first:
            early = other.pic("up")
            assert (early.code, other.objects()) == (0, []), early
            assert f"stack {stage.label} exposes" in " ".join(early.err.split()), early
        assert stage.pic("up").code == 0
        held = other.pic("up")

        assert (held.code, other.objects()) == (8, []), held
        [digest] = set(re.findall(r"--acknowledge\s+(\w{16})", held.out + held.err))
        assert (other.pic("up", "--acknowledge", digest).code, len(other.objects())) == (0, 1)
        stage.cluster.apply("Ingress", stage.name, "web", spec, LOGIN)
        back = stage.pic("up")
        assert (back.code, stage.objects(), "HostConflict" in back.err) == (0, [], True), back
