"""Tests the JSON of a plan and of an object."""

from pic.model import serialise
from pic.model.backends import Backend
from pic.model.ingress import Owner
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import Record, Resource
from pic.model.spec import HttpConfig, Spec, TunnelRef

WEB = Owner("prod", "web", "uid-1")
FULL = Backend("a", 80, "http", "/x", "exact", 107)


def test_the_plan_has_the_shape_of_its_version() -> None:
    spec = Spec(
        enabled=True,
        name="app.example.com",
        protocol="http",
        tunnel=TunnelRef("edge", "net"),
        http=HttpConfig("example.com", "app", sso=False, block_access=True),
        targets=(FULL, Backend("b", 81)),
    )
    plan = Plan(
        resources=(
            Resource(
                "app.example.com",
                "prod",
                "x",
                owners=(WEB,),
                labels={"b": "2", "a": "1"},
                spec=spec,
                kept=True,
            ),
        ),
        records=(Record("nas", "192.0.2.1", (WEB,)),),
        notices=(Notice(Reason.BLOCK_ACCESS, Ref("Ingress", "prod", "web"), "blocked"),),
    )

    assert serialise.dump_plan(plan) == {
        "version": 1,
        "resources": [
            {
                "host": "app.example.com",
                "namespace": "prod",
                "name": "x",
                "owners": [{"namespace": "prod", "name": "web"}],
                "held": True,
                "labels": {"a": "1", "b": "2"},
                "spec": {
                    "enabled": True,
                    "name": "app.example.com",
                    "protocol": "http",
                    "tunnelRef": {"name": "edge", "namespace": "net"},
                    "httpConfig": {
                        "domainName": "example.com",
                        "subdomain": "app",
                        "sso": False,
                        "blockAccess": True,
                    },
                    "targets": [
                        {
                            "ip": "a",
                            "port": 80,
                            "method": "http",
                            "path": "/x",
                            "pathMatchType": "exact",
                            "priority": 107,
                        },
                        {"ip": "b", "port": 81},
                    ],
                },
            }
        ],
        "records": [
            {"host": "nas", "ip": "192.0.2.1", "owners": [{"namespace": "prod", "name": "web"}]}
        ],
        "notices": [
            {
                "level": "Normal",
                "reason": "BlockAccess",
                "object": {"kind": "Ingress", "namespace": "prod", "name": "web"},
                "host": None,
                "message": "blocked",
            }
        ],
    }


def test_absent_fields_are_left_out() -> None:
    assert serialise.dump_spec(Spec()) == {}
    assert serialise.dump_spec(Spec(single=True)) == {}
    assert serialise.dump_spec(Spec(enabled=False, tunnel=TunnelRef("edge"))) == {
        "enabled": False,
        "tunnelRef": {"name": "edge"},
    }


def test_the_older_crd_gets_a_single_target() -> None:
    assert serialise.dump_spec(Spec(targets=(Backend("b", 81),), single=True)) == {
        "target": {"ip": "b", "port": 81}
    }
