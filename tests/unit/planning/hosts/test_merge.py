"""Tests what a held resource declares."""

from pic.model.backends import Backend
from pic.model.reasons import ReasonOutcome
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.hosts.merge import REASONS_TO_DELETE, REASONS_TO_HOLD
from pic.snapshot.operator_object import OperatorObject

SPEC = Spec(
    enabled=True,
    name="app.example.com",
    protocol="http",
    tunnel=TunnelRef("edge", "net"),
    http=HttpConfig("example.com", "app", sso=True, block_access=False),
    targets=(
        Backend("a", 80, "http", "^/a(/|$)", "regex", 106),
        Backend("b", 80, "http", priority=100),
    ),
)
TARGETS = (Backend("a", 80, "http", "^/a(/|$)", "regex", 106), Backend("b", 80, "http"))


def held(*owned: str, spec: Spec = SPEC) -> Spec:
    return OperatorObject(
        "prod", "x", "u", host="app.example.com", spec=spec, owned=frozenset(owned)
    ).kept_spec


def test_without_managed_fields_everything_except_defaults_is_held() -> None:
    unknown = OperatorObject("prod", "x", "u", host="app.example.com", spec=SPEC)

    expected = Spec(
        enabled=True,
        name="app.example.com",
        protocol="http",
        tunnel=TunnelRef("edge", "net"),
        http=HttpConfig("example.com", "app", sso=True, block_access=False),
        targets=TARGETS,
    )
    assert unknown.kept_spec == expected
    assert held() == expected


def test_each_field_that_pic_owns_is_held() -> None:
    protection = HttpConfig(sso=True, block_access=False)

    assert held("siteRef") == Spec(http=protection)
    assert held("enabled") == Spec(enabled=True, http=protection)
    assert held("name") == Spec(name="app.example.com", http=protection)
    assert held("protocol") == Spec(protocol="http", http=protection)
    assert held("tunnelRef", "tunnelRef.name") == Spec(tunnel=TunnelRef("edge"), http=protection)
    assert held("tunnelRef", "tunnelRef.namespace").tunnel == TunnelRef("edge", "net")
    assert held("targets") == Spec(targets=TARGETS, http=protection)
    assert held("httpConfig", "httpConfig.domainName").http == HttpConfig(
        "example.com", sso=True, block_access=False
    )
    assert held("httpConfig", "httpConfig.subdomain").http == HttpConfig(
        subdomain="app", sso=True, block_access=False
    )


def test_the_single_target_of_the_older_crd_is_held() -> None:
    single = Spec(targets=(Backend("a", 80),), single=True)

    assert held("target", "target.ip", spec=single) == single
    assert held("tunnelRef", spec=single) == Spec(single=True)


def test_the_documentation_says_which_reasons_delete_and_hold() -> None:
    assert {reason.advice.outcome for reason in REASONS_TO_DELETE} == {ReasonOutcome.DELETED}
    assert {reason.advice.outcome for reason in REASONS_TO_HOLD} == {ReasonOutcome.HELD}
