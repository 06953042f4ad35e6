"""Tests that a host whose sources cannot be resolved stays unchanged, with a warning."""

import pytest

from tests.engine.stage import Stage
from tests.support.facts import mention_each

SSO, BLOCK, TUNNEL = (
    f"pangolin.ingress.k8s.io/{name}" for name in ("sso", "block-access", "tunnel-name")
)


@pytest.mark.weekly
def test_a_held_host_stays_unchanged_but_gets_a_new_protection_at_once(stage: Stage) -> None:
    bare = stage.add_namespace()
    stage.ingress("tunnel", "tunnel")
    stage.ingress("login", "login", annotations={SSO: "true"})
    stage.ingress("block", "block", annotations={BLOCK: "true"})
    for word in ("service", "protected"):
        stage.ingress(word, word, namespace=bare)
    assert stage.up().code == 0
    before = stage.objects(), stage.object("service", bare)
    spec = stage.object("protected", bare)["spec"]
    stage.ingress("tunnel", "tunnel", annotations={TUNNEL: "missing"})
    stage.ingress("login", "login", annotations={SSO: "members only"})
    stage.ingress("block", "block", annotations={BLOCK: "members only"})
    stage.cluster.delete("Service", bare, "app")
    stage.ingress("protected", "protected", namespace=bare, annotations={SSO: "true"})

    answer = stage.up()

    assert (answer.code, answer.steps) == (1, (("update", stage.host("protected")),))
    # An invalid value keeps a host blocked, but does not ask for that.
    findings = [stage.host("block"), "block-access", stage.host("login"), "/sso is"]
    assert mention_each(answer.complaints[:1], findings)
    assert mention_each(
        answer.warnings,
        ["BackendNotFound", f"{bare}/protected"],
        ["BackendNotFound", f"{bare}/service"],
        ["TargetCannot", f"{bare}/protected"],
        ["TunnelNotFound", f"{stage.name}/tunnel"],
    )
    assert (stage.objects(), stage.object("service", bare)) == before
    protected = {**spec, "httpConfig": {**spec["httpConfig"], "sso": True}}
    assert stage.object("protected", bare)["spec"] == protected
