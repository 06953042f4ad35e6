"""Tests what the admission policies of a stack contain; tests/cluster tests how they judge."""

from typing import Any

from pic.planning.sources import annotations
from pic.planning.sources.keys import PORTS
from pic.report.policies.admission import ValidationAction, build_policies
from pic.settings.parse import Settings, TargetName
from tests.support.wording import says

Object = dict[str, Any]


def made(settings: Settings, action: ValidationAction = ValidationAction.DENY) -> list[Object]:
    return build_policies(settings, "prod", action)


def names(items: list[Object]) -> list[tuple[str, str]]:
    return [(item["kind"], item["metadata"]["name"]) for item in items]


def messages(policy: Object) -> list[str]:
    return [validation["message"] for validation in policy["spec"]["validations"]]


def test_each_thing_that_a_stack_deploys_has_a_policy_and_a_binding() -> None:
    hosts = [
        ("ValidatingAdmissionPolicy", "pic-prod-hosts"),
        ("ValidatingAdmissionPolicyBinding", "pic-prod-hosts"),
    ]
    records = [(kind, name.replace("hosts", "records")) for kind, name in hosts]

    assert names(made(Settings())) == hosts
    assert names(made(Settings(targets=(TargetName.PIHOLE,)))) == records
    both = Settings(targets=(TargetName.PANGOLIN_API, TargetName.PIHOLE))
    assert names(made(both)) == [*hosts, *records]


def test_a_stack_with_a_name_that_no_object_can_have_gets_a_short_hash() -> None:
    name = build_policies(Settings(), "Prod_EU", ValidationAction.DENY)[0]["metadata"]

    assert name == {"name": "pic-51006711-hosts"}


def test_a_binding_has_the_action_and_the_namespaces() -> None:
    whole, part = Settings(), Settings(namespaces=("a", "b"))

    assert made(whole, ValidationAction.WARN)[1]["spec"] == {
        "policyName": "pic-prod-hosts",
        "validationActions": ["Warn"],
    }
    assert made(part, ValidationAction.AUDIT)[1]["spec"] == {
        "policyName": "pic-prod-hosts",
        "validationActions": ["Audit"],
        "matchResources": {
            "namespaceSelector": {
                "matchExpressions": [
                    {
                        "key": "kubernetes.io/metadata.name",
                        "operator": "In",
                        "values": ["a", "b"],
                    }
                ]
            }
        },
    }


def test_only_a_stack_with_a_port_policy_judges_services() -> None:
    policy = {"db": ("tcp:15432", "udp:5000-5010")}

    items = made(Settings(targets=(TargetName.PANGOLIN_API,), port_policy=policy))

    [rule] = items[2]["spec"]["matchConstraints"]["resourceRules"]
    assert [name for _, name in names(items)] == ["pic-prod-hosts"] * 2 + ["pic-prod-ports"] * 2
    assert (rule["apiGroups"], rule["resources"]) == ([""], ["services"])
    assert len(made(Settings(port_policy=policy))) == 2


def test_every_annotation_of_an_ingress_has_a_rule() -> None:
    keys = [annotations.PREFIX + name for name in annotations.NAMES if name not in PORTS]

    said = messages(made(Settings())[0])

    named = [[key for key in keys if key in message.split()] for message in said]
    assert [found[0] for found in named if found][: len(keys)] == keys


def test_the_host_policy_counts_for_hosts_and_records() -> None:
    policy = {"shop": ("*.shop.example.com", "shop.example.com"), "none": ()}
    both = (TargetName.PANGOLIN, TargetName.PIHOLE)

    for item in made(Settings(host_policy=policy, targets=both))[::2]:
        variables = {it["name"]: it["expression"] for it in item["spec"]["variables"]}
        assert says(messages(item)[0], "pic:hostPolicy")
        assert variables["shown"] == "{'shop': '*.shop.example.com, shop.example.com'}"
        assert variables["allowed"] == (
            "{'shop': '(?s)^(?:.*\\\\.shop\\\\.example\\\\.com|shop\\\\.example\\\\.com)$'}"
        )
    for item in made(Settings(targets=both))[::2]:
        assert "pic:hostPolicy" not in str(item)
