"""Tests what the doctor says of the way in which stacks divide a cluster."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pic.cli.doctor import stacks
from pic.cluster import listing
from pic.cluster.listing import NETWORKING, Timeouts
from pic.report.findings import Finding, passed, skipped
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

Doctor = Callable[..., list[Finding]]
PROD, TEAM = {"namespaces": ["prod"]}, {"namespaces": ["team"]}
WHOLE = passed("stacks", "each namespace that asks for hosts has a stack: office, shop")


def gap(names: str) -> Finding:
    message = f"no stack covers these namespaces, which ask for hosts: {names}"
    return passed("stacks", message, stacks.COVER)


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
            StackFile(tmp_path, name).merge(usual | values)
        context = FakeCheckout(tmp_path).context({"KUBECONFIG": api.kubeconfig(tmp_path / "c")})
        settings = stack_config.load(tmp_path, "shop", (), {}).settings
        transport = listing.connect(settings, context.environment, Timeouts(backoff=0.0))
        return list(stacks.examine(context, transport, "acme/shop", settings))

    return findings


def test_an_only_stack_for_all_namespaces_needs_no_word(doctor: Doctor) -> None:
    assert doctor(shop={}) == []


def test_namespaces_that_ask_and_have_no_stack_are_named(doctor: Doctor) -> None:
    assert doctor(shop={"namespaces": ["blog"]}) == [gap("prod, team")]
    assert doctor(shop=PROD) == [gap("team")]
    assert doctor(office=TEAM) == [WHOLE]


@pytest.mark.parametrize(
    "other", [{"clusterId": "elsewhere"}, {"targets": ["pihole"]}, {"ingressClasses": ["inner"]}]
)
def test_a_stack_of_another_cluster_target_or_class_covers_nothing(doctor: Doctor, other) -> None:
    assert doctor(shop=PROD, office=TEAM | other) == [gap("team")]


def test_the_register_shows_a_stack_that_has_no_file_here(api: Api, doctor: Doctor) -> None:
    asking = [ingress("web", "a.example.com", namespace="team")]
    fill_cluster(api, asking, live_object("a.example.com", "team"))

    assert doctor(shop=PROD) == [
        passed("stacks", "the register has hosts of team under another stack, pic.prod")
    ]


@pytest.mark.parametrize(
    ("shop", "office", "what"),
    [
        (PROD, {}, "class pangolin in prod"),
        ({}, {}, "class pangolin in all namespaces"),
        ({}, {**TEAM, "ingressClasses": ["pangolin-eu"]}, "class pangolin-eu in team"),
    ],
)
def test_an_overlap_is_named(doctor: Doctor, shop, office, what: str) -> None:
    assert doctor(shop=shop, office=office) == [
        passed("stacks", f"office and shop both take {what}", stacks.SEPARATE),
        WHOLE,
    ]


def test_other_classes_in_one_namespace_are_no_overlap(doctor: Doctor) -> None:
    assert doctor(shop={}, office={"ingressClasses": ["nginx"]}) == [WHOLE]


def test_separate_registers_are_named(doctor: Doctor) -> None:
    first, _ = doctor(shop=PROD, office={**TEAM, "registerNamespace": None})

    places = f"none for office; {REGISTER_NAMESPACE} for shop"
    assert first == passed(
        "stacks", f"they share no namespace of the register: {places}", stacks.SHARE
    )


def test_what_cannot_be_read_is_not_taken_for_empty(api: Api, doctor: Doctor) -> None:
    api.refuse(f"{NETWORKING}/ingresses", 403, "no")
    reason = "cannot list ingresses in all namespaces"
    assert doctor(shop=PROD) == [skipped("stacks", f"{stacks.CANNOT_TELL}: {reason}")]

    reason = "the settings of office are invalid; run pic doctor --stack office"
    assert doctor(office={"colour": "red"}) == [
        skipped("stacks", f"{stacks.CANNOT_TELL}: {reason}")
    ]
