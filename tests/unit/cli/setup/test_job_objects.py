"""Tests that the roles of a job are the permissions of its stack."""

import re

import pytest

from pic.cli.setup import job_objects
from pic.settings.parse import Settings, parse
from pic.targets.registry import list_up_permissions

TRAEFIK = {"class": "traefik", "service": "traefik/traefik:443"}


def granted(settings, state_namespace):
    permissions = job_objects.list_permissions(settings, state_namespace)
    return {
        (role.namespace, *rule["apiGroups"], *rule["resources"], verb, name)
        for role in job_objects.build_objects("job", "pic", permissions)
        for rule in role.fields.get("rules", ())
        for verb in rule["verbs"]
        for name in rule.get("resourceNames", [""])
    }


@pytest.mark.parametrize("namespaces", [[], ["shop", "wiki"]])
@pytest.mark.parametrize(
    "given",
    [
        {"targets": "pangolin-api"},
        {"targets": "pangolin-api", "readSecrets": True, "controllers": [TRAEFIK]},
        {"targets": "pangolin", "tunnelNamespace": "tunnels", "ingressStatus": "192.0.2.1"},
        {"targets": "pihole", "piholeUrl": "https://dns.example", "sources": "httproute"},
    ],
    ids=["plain", "secrets and controllers", "operator", "pihole and routes"],
)
def test_the_roles_grant_exactly_what_up_needs(given, namespaces):
    settings, _ = parse({"registerNamespace": "pic", "namespaces": namespaces, **given}, {})

    needed = list_up_permissions(settings)

    assert granted(settings, "pic") == {
        (it.namespace, it.group, it.resource, it.verb, it.name) for it in needed
    }


def test_a_state_in_another_namespace_adds_only_its_config_maps():
    settings = Settings(register_namespace="pic")

    added = granted(settings, "old") - granted(settings, "")

    verbs = ("list", "get", "create", "patch", "delete")
    assert added == {("old", "", "configmaps", it, "") for it in verbs}


def test_each_stack_has_its_own_valid_name():
    stacks = [("prod", "a"), ("prod", "b"), ("acme/EU_1.10", "a"), ("eu-1-10", "a"), ("x" * 99, "")]

    names = {job_objects.make_account_name(it, Settings(stack_id=own)) for it, own in stacks}

    assert len(names) == len(stacks)
    assert [it for it in names if not re.fullmatch("[a-z0-9-]{1,62}[a-z0-9]", it)] == []
