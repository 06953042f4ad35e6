"""Tests what the doctor says of the way in which stacks divide a cluster."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pic.cli.doctor import stacks
from pic.cluster import listing
from pic.cluster.listing import NETWORKING, Timeouts
from pic.report.findings import Finding
from pic.run import stack_config
from pic.settings.stack_file import StackFile
from tests.support.api import (
    CLUSTER,
    REGISTER_NAMESPACE,
    Api,
    fill_cluster,
    ingress,
    live_object,
    serving,
)
from tests.support.doctor_contexts import FakeCheckout
from tests.support.doctor_findings import passes, skips

Doctor = Callable[..., list[Finding]]
PROD, TEAM = {"namespaces": ["prod"]}, {"namespaces": ["team"]}


def is_whole(found: list[Finding]) -> bool:
    (finding,) = found
    return not finding.remedy and passes(finding, "stacks", "office", "shop")


def has_gap(found: list[Finding], *namespaces: str) -> bool:
    (finding,) = found
    return passes(finding, "stacks", *namespaces, stacks.COVER)


@pytest.fixture
def api() -> Iterator[Api]:
    with serving() as server:
        asking = [ingress("web", f"{it}.example.com", namespace=it) for it in ("prod", "team")]
        other = ingress("web", "blog.example.com", namespace="blog")
        other["spec"]["ingressClassName"] = "nginx"
        disabled = ingress("web", "off.example.com", namespace="off", enabled="false")
        fill_cluster(server, [*asking, other, disabled])
        yield server


@pytest.fixture
def doctor(api: Api, tmp_path: Path) -> Doctor:
    """Provide the findings for the stack shop, among stacks with these settings."""

    def findings(**files: dict[str, object]) -> list[Finding]:
        usual = {"clusterId": CLUSTER, "registerNamespace": REGISTER_NAMESPACE}
        for name, values in files.items():
            StackFile(tmp_path, name).write_settings(usual | values)
        context = FakeCheckout(tmp_path).context({"KUBECONFIG": api.kubeconfig(tmp_path / "c")})
        settings = stack_config.load(tmp_path, "shop", (), {}).settings
        transport = listing.connect(settings, context.environment, Timeouts(backoff=0.0))
        return list(stacks.examine(context, transport, "acme/shop", settings))

    return findings


def test_an_only_stack_for_all_namespaces_needs_no_word(doctor: Doctor) -> None:
    assert doctor(shop={}) == []


def test_namespaces_that_ask_and_have_no_stack_are_named(doctor: Doctor) -> None:
    assert has_gap(doctor(shop={"namespaces": ["blog"]}), "prod", "team")
    assert has_gap(doctor(shop=PROD), "team")
    assert is_whole(doctor(office=TEAM))


@pytest.mark.parametrize(
    "other", [{"clusterId": "elsewhere"}, {"targets": ["pihole"]}, {"ingressClasses": ["inner"]}]
)
def test_a_stack_of_another_cluster_target_or_class_covers_nothing(doctor: Doctor, other) -> None:
    assert has_gap(doctor(shop=PROD, office=TEAM | other), "team")


def test_the_register_shows_a_stack_that_has_no_file_here(api: Api, doctor: Doctor) -> None:
    asking = [ingress("web", "a.example.com", namespace="team")]
    fill_cluster(api, asking, live_object("a.example.com", "team"))

    (found,) = doctor(shop=PROD)

    assert passes(found, "stacks", "team", "pic.prod")


@pytest.mark.parametrize(
    ("shop", "office", "facts"),
    [
        (PROD, {}, ["pangolin", "prod"]),
        ({}, {}, ["pangolin"]),
        ({}, {**TEAM, "ingressClasses": ["pangolin-eu"]}, ["pangolin-eu", "team"]),
    ],
    ids=["one namespace", "all namespaces", "one class"],
)
def test_an_overlap_is_named(doctor: Doctor, shop, office, facts: list[str]) -> None:
    overlap, *others = doctor(shop=shop, office=office)

    assert passes(overlap, "stacks", "office", "shop", *facts, stacks.SEPARATE)
    assert is_whole(others)


def test_other_classes_in_one_namespace_are_no_overlap(doctor: Doctor) -> None:
    assert is_whole(doctor(shop={}, office={"ingressClasses": ["nginx"]}))


def test_separate_registers_are_named(doctor: Doctor) -> None:
    first, _ = doctor(shop=PROD, office={**TEAM, "registerNamespace": None})

    assert passes(first, "stacks", "office", REGISTER_NAMESPACE, "shop", stacks.SHARE)


def test_what_cannot_be_read_is_not_taken_for_empty(api: Api, doctor: Doctor) -> None:
    api.refuse(f"{NETWORKING}/ingresses", 403, "no")
    assert skips(doctor(shop=PROD), ["stacks"], stacks.CANNOT_TELL, "ingresses")

    invalid = doctor(office={"colour": "red"})
    assert skips(invalid, ["stacks"], stacks.CANNOT_TELL, "pic doctor --stack office")
