"""Tests on a real API server that an admission policy refuses what pic refuses, and no more."""

import json
import secrets
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY, Api, RefusedError
from pic.model.notices import Reason
from pic.planning.dns import requests as dns_requests
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX
from pic.report.policies.admission import ValidationAction, build_policies
from pic.settings.parse import Settings, TargetName, parse
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot
from pic.targets.registry import build_plan
from tests.support.admin_api import api_of
from tests.support.facts import mention_each
from tests.support.scenarios import SCENARIOS, load, raw_snapshot
from tests.support.waiting import until

STACK = "pic.prod"
PLURALS = {
    "ValidatingAdmissionPolicy": "validatingadmissionpolicies",
    "ValidatingAdmissionPolicyBinding": "validatingadmissionpolicybindings",
}
JUDGED = {Reason.INVALID_ANNOTATION, Reason.HOST_NOT_ALLOWED, Reason.INVALID_TARGET_IP}
# pic also refuses these hosts, but for another reason than the policy.
ALSO_REFUSED = {Reason.INVALID_HOST, Reason.NO_RULES, Reason.EMPTY_HOST}
LABEL = "test-policy"
NAMESPACES = ("shop", "web", "other")
POLICY = {"shop": ("*.shop.example.com", "shop.example.com"), "web": ("www?.example.com",)}
BOTH = Settings(
    host_policy=POLICY,
    targets=(TargetName.PANGOLIN, TargetName.PIHOLE),
    pihole_target_ip="192.0.2.1",
)

Object = dict[str, Any]


def path_of(item: Object, query: str = "") -> str:
    group = "/apis/admissionregistration.k8s.io/v1"
    return f"{group}/{PLURALS[item['kind']]}/{item['metadata']['name']}{query}"


def ingress(name: str, namespace: str, *hosts: str, **values: str) -> Object:
    """Return an Ingress; a value is an annotation of pic, with `_` for `-`."""
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "annotations": {f"{PREFIX}{key.replace('_', '-')}": it for key, it in values.items()},
        },
        "spec": {
            "ingressClassName": "pangolin",
            "defaultBackend": {"service": {"name": "app", "port": {"number": 80}}},
            "rules": [{"host": host} for host in hosts],
        },
    }


def service(namespace: str, **values: str) -> Object:
    metadata = ingress("db", namespace, **values)["metadata"]
    spec = {"clusterIP": "None", "ports": [{"port": 5432}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


class Gate:
    """Asks an API server whether it would accept an Ingress; nothing is stored."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self.namespaces: set[str] = set()

    def refusal(self, body: Object) -> str | None:
        """Return why a policy refuses an Ingress; None if none does.

        Raises:
            RefusedError: The API server refuses it for another reason, so it cannot exist.
        """
        namespace = body["metadata"]["namespace"]
        self.add(namespace)
        path = f"/apis/networking.k8s.io/v1/namespaces/{namespace}/ingresses?dryRun=All"
        if body.get("kind") == "Service":
            path = f"/api/v1/namespaces/{namespace}/services?dryRun=All"
        try:
            self.api.request("POST", path, body)
        except RefusedError as error:
            _, denied, reason = str(error).partition("denied request: ")
            if not denied:
                raise
            return reason
        return None

    def add(self, namespace: str) -> None:
        if namespace not in self.namespaces:
            meta = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}
            path = f"/api/v1/namespaces/{namespace}?fieldManager=test"
            self.api.request("PATCH", path, json.dumps(meta), APPLY)
            self.namespaces.add(namespace)

    @contextmanager
    def enforcing(self, *several: Settings) -> Iterator[None]:
        """Install the policies of some settings until the end of the block.

        With more than one, those of each count only for the Ingresses whose label has its place.
        """
        made: list[Object] = []
        probes: list[Object] = []
        for place, wanted in enumerate(several):
            label = str(place) if len(several) > 1 else ""
            items: list[Object] = build_policies(
                wanted, f"s{secrets.token_hex(4)}", ValidationAction.DENY
            )
            bindings = [item for item in items if "Binding" in item["kind"]]
            for item in bindings if label else ():
                item["spec"]["matchResources"] = {"objectSelector": {"matchLabels": {LABEL: label}}}
            probes += [_probe(item, wanted, label) for item in bindings]
            made += items
        for item in made:
            self.api.request("PATCH", path_of(item, "?fieldManager=test"), json.dumps(item), APPLY)
        try:
            for probe in probes:
                until(lambda probe=probe: self.refusal(probe), "the policy counts")  # type: ignore[misc]
            yield
        finally:
            for item in made:
                self.api.request("DELETE", path_of(item))
            for probe in probes:
                until(lambda probe=probe: not self.refusal(probe), "no policy counts")  # type: ignore[misc]


def _probe(binding: Object, wanted: Settings, label: str) -> Object:
    """Return an Ingress that only the policy of one binding refuses."""
    if binding["metadata"]["name"].endswith("ports"):
        probe = service("web", tcp_ports="1")
        probe["metadata"]["labels"] = {LABEL: label}
        return probe
    probe = ingress("probe", "web", "www1.example.com")
    is_records = binding["metadata"]["name"].endswith("records")
    key = dns_requests.REGISTER if is_records else f"{PREFIX}sso"
    probe["metadata"]["annotations"] = {key: "maybe"}
    probe["metadata"]["labels"] = {LABEL: label}
    name = next(filter(None, wanted.ingress_classes)).replace("*", "x")
    probe["spec"]["ingressClassName"] = "nginx" if is_records else name
    return probe


@pytest.fixture
def gate(control_plane: ControlPlane) -> Gate:
    return Gate(api_of(control_plane))


def test_an_ingress_of_a_controller_is_judged_only_if_it_opts_in(gate: Gate) -> None:
    entry = {"class": "traefik", "service": "edge/traefik:443"}
    wanted = replace(BOTH, controllers=parse({"controllers": [entry]}, {})[0].controllers)

    def refusal(host: str, **values: str) -> str | None:
        body = ingress("web", "shop", host, **values)
        body["spec"]["ingressClassName"] = "traefik"
        return gate.refusal(body)

    with gate.enforcing(wanted):
        assert refusal("other.example.com", sso="maybe", host_header="a") is None
        assert refusal("other.example.com", enabled="false") is None
        assert refusal("shop.example.com", enabled="true") is None
        assert "other.example.com" in refusal("other.example.com", enabled="true")
        assert "host-header" in refusal("shop.example.com", enabled="true", host_header="a")


def reasons(raw: RawSnapshot, body: Object, wanted: Settings) -> set[Reason]:
    """Return the reasons of pic's notices about one Ingress, in a cluster without other ones."""
    alone = replace(raw, objects={**raw.objects, "Ingress": [body]})
    plan = build_plan(assemble.build_snapshot(alone), wanted, STACK, Ownership(STACK))
    return {notice.reason for notice in plan.notices}


def _as_stored(body: Object) -> None:
    """Write a null among the annotations as the API server stores it."""
    values = body["metadata"].get("annotations") or {}
    values.update({key: "" for key, value in values.items() if value is None})


def only_pic_judges(body: Object, found: set[Reason]) -> bool:
    """Say whether only pic can judge the Ingress. `pic admission --help` sums these cases up."""
    values: Mapping[str, str] = body["metadata"].get("annotations") or {}
    moved = any(f"{PREFIX}{name}" in values for name in ("domain-name", "subdomain"))
    text = "".join(values.values())
    in_part = any(f"{PREFIX}{name}" in values for name in annotations.ACCESS_AS_CODE)
    idna = not text.isascii() or "xn--" in text.lower()
    # Without the annotation, the address comes from the settings.
    address = values.get(dns_requests.TARGET_IP, ",")
    return (
        (moved and found == {Reason.HOST_NOT_ALLOWED})
        or idna
        or (in_part and found == {Reason.INVALID_ANNOTATION})
        or ("," in address and found == {Reason.INVALID_TARGET_IP})
    )


def differences(gate: Gate, raw: RawSnapshot, body: Object, wanted: Settings) -> Iterator[str]:
    """Yield how the API server and pic judge an Ingress differently."""
    try:
        refusal = gate.refusal(body)
    except RefusedError:
        return
    found = reasons(raw, body, wanted)
    judged = found & JUDGED
    if refusal and not found & (JUDGED | ALSO_REFUSED):
        yield f"only the policy refuses, as {refusal}: {json.dumps(body)}"
    if judged and not refusal and not only_pic_judges(body, judged):
        yield f"only pic refuses, because of {sorted(judged)}: {json.dumps(body)}"


@pytest.mark.weekly
def test_the_policy_refuses_the_ingresses_of_the_scenarios_that_pic_refuses(gate: Gate) -> None:
    by_policy: dict[str, list[tuple[Settings, RawSnapshot, Object]]] = {}
    for path in SCENARIOS:
        scenario = load(path)
        wanted = replace(parse(scenario.get("settings", {}), {})[0], namespaces=())
        raw = raw_snapshot(scenario)
        key = json.dumps(build_policies(wanted, "s", ValidationAction.DENY))
        for body in raw.objects.get("Ingress", ()):
            written = json.loads(json.dumps(body))
            written["metadata"].setdefault("namespace", "default")
            written["metadata"]["labels"] = written["metadata"].get("labels") or {}
            _as_stored(written)
            by_policy.setdefault(key, []).append((wanted, raw, written))

    found: list[str] = []
    count = 0
    with gate.enforcing(*(cases[0][0] for cases in by_policy.values())):
        for place, cases in enumerate(by_policy.values()):
            for wanted, raw, body in cases:
                body["metadata"]["labels"][LABEL] = str(place)
                found += differences(gate, raw, body, wanted)
                count += 1

    assert found == []
    assert count > 300


WORDS = ("true", "FALSE", " yes", "on ", "0", "maybe", "", "trueish", "\tno\n", "tr ue")
NAMES = (
    *("example.com", "shop.example.com", "Shop.Example.com.", "com", "1.2.3.4", "a.1", "a..b"),
    *("-a.com", "a_b.com", "x" * 64 + ".com", "a" * 63, "v1.2", "", "  ", "münchen.de", "xn--a.de"),
    *("*.example.com", "a.b.shop.example.com", "http://a.com", "a.com:80", "a.com, b.com"),
)
HOSTS = ("shop.example.com", "a.shop.example.com", "www1.example.com", "www.example.com", "nas")
ACCESS = (
    *("", " ", "a", "A Team, b", ",", "a@example.com", "@", "allow cidr 10.0.0.0/8", "- deny all"),
    *("30", "30s", "0", "x", "/up", "up", "/a b", "`", "/Ä", "prefix", "Strip-Prefix", "regex"),
    *("a.example.com", "a.example.com.", "A_b", "a:80", "true", "no", "99999", "100000", "\t/x "),
    *("shop/a", "web/a", "a/b/c", "Private", "public", "TCP", "200", "600"),
)
values = {
    **{f"{PREFIX}{name}": st.sampled_from(ACCESS) for name in annotations.ACCESS_AS_CODE},
    **{f"{PREFIX}{name}": st.sampled_from(WORDS) for name in ("enabled", "sso", "block-access")},
    f"{PREFIX}path-regex": st.sampled_from(WORDS),
    f"{PREFIX}tunnel-name": st.sampled_from(("default", "", " ", "a/b", "\t")),
    f"{PREFIX}domain-name": st.sampled_from(NAMES),
    f"{PREFIX}subdomain": st.sampled_from(NAMES),
    f"{PREFIX}backend-scheme": st.sampled_from(("http", "HTTPS ", "h2c", "", "tcp")),
    f"{PREFIX}other": st.just("x"),
    dns_requests.REGISTER: st.sampled_from(WORDS),
    dns_requests.HOSTS: st.lists(st.sampled_from((*HOSTS, *NAMES)), max_size=3).map(",".join),
    dns_requests.TARGET_IP: st.sampled_from(
        (
            *("192.0.2.1", "192.0.2.1, 2001:db8::1", '["192.0.2.1"]', "- 192.0.2.1\n- 2001:db8::1"),
            *("192.0.2.01", "nowhere", "2001:db8::1", "", "1.2.3"),
        )
    ),
    annotations.CANARY: st.sampled_from(WORDS),
    annotations.LEGACY_CLASS: st.sampled_from(("pangolin", "nginx", "pangolin-")),
}


@st.composite
def ingresses(draw: st.DrawFn) -> Object:
    keys = draw(st.lists(st.sampled_from(sorted(values)), max_size=4, unique=True))
    hosts = draw(st.lists(st.sampled_from((*HOSTS, "*.shop.example.com")), max_size=3))
    body = ingress("fuzzed", draw(st.sampled_from(NAMESPACES)), *hosts)
    body["metadata"]["annotations"] = {key: draw(values[key]) for key in keys}
    class_name = draw(st.sampled_from(("pangolin", "pangolin", "pangolin-b", "nginx", None)))
    body["spec"]["ingressClassName"] = class_name
    if draw(st.booleans()):
        body["spec"].pop("defaultBackend" if hosts else "rules")
    solver = {"service": {"name": "cm-acme-http-solver-x", "port": {"number": 80}}}
    for rule in body["spec"].get("rules", ()):
        if draw(st.integers(0, 9)) == 0:
            path = {"path": "/x", "pathType": "Prefix", "backend": solver}
            rule["http"] = {"paths": [path]}
    return body


@pytest.mark.weekly
def test_the_policy_refuses_the_fuzzed_ingresses_that_pic_refuses(gate: Gate) -> None:
    found: list[str] = []
    verdicts = {"refused": 0, "accepted": 0}

    @settings(
        derandomize=True,
        deadline=None,
        database=None,
        max_examples=800,
        suppress_health_check=[HealthCheck.too_slow],
    )
    @given(ingresses())
    def check(body: Object) -> None:
        found.extend(differences(gate, RawSnapshot({}), body, BOTH))
        refused = bool(reasons(RawSnapshot({}), body, BOTH) & JUDGED)
        verdicts["refused" if refused else "accepted"] += 1

    with gate.enforcing(BOTH):
        check()

    assert found == []
    assert min(verdicts.values()) > 100, verdicts


def test_the_refusal_says_what_is_wrong(gate: Gate) -> None:
    with gate.enforcing(BOTH):
        refusals = [
            gate.refusal(ingress("web", "shop", "evil.example.com")),
            gate.refusal(ingress("web", "other", "www1.example.com")),
            gate.refusal(ingress("web", "shop", "a.shop.example.com", sso="maybe")),
        ]

    assert mention_each(
        list(map(str, refusals)),
        ["evil.example.com", "shop", "pic:hostPolicy", *POLICY["shop"]],
        ["www1.example.com", "other", "pic:hostPolicy"],
        [f"{PREFIX}sso", "true", "false"],
    )


def test_a_service_gets_only_the_ports_of_its_namespace(gate: Gate) -> None:
    policy = {"shop": ("tcp:15432", "udp:5000-5010"), "web": ()}
    bodies = {
        "none": service("other"),
        "listed": service("shop", tcp_ports="15432:5432", udp_ports="5000, 5010:dns"),
        "off": service("web", tcp_ports="15432", enabled="false"),
        "comment": service("shop", tcp_ports="15432 # not 1, 22"),
        "range": service("shop", udp_ports="5000-5002, 5008-5010:1-3"),
        "udp:5009-5011": service("shop", udp_ports="5009-5011"),
        "tcp:22": service("shop", tcp_ports="15432:5432, 22:ssh"),
        "udp:15432": service("shop", udp_ports="15432"),
        "udp:5011": service("shop", udp_ports="5011:5000"),
        "tcp:15432": service("other", tcp_ports="15432"),
    }

    with gate.enforcing(Settings(targets=(TargetName.PANGOLIN_API,), port_policy=policy)):
        said = {name: gate.refusal(body) for name, body in bodies.items()}

    assert {name: name in it for name, it in said.items() if it} == {
        name: True for name in bodies if ":" in name
    }


def test_a_secret_of_another_namespace_is_refused(gate: Gate) -> None:
    bodies = [ingress("a", "shop", password_secret_ref=it) for it in ("a", "shop/a", "web/a")]

    with gate.enforcing(BOTH):
        assert [bool(gate.refusal(body)) for body in bodies] == [False, False, True]


def test_an_old_mistake_does_not_stop_a_controller(gate: Gate) -> None:
    api, bad = gate.api, ingress("old", "web", "evil.example.com")
    gate.add("web")
    path = "/apis/networking.k8s.io/v1/namespaces/web/ingresses"
    api.request("POST", path, bad)
    try:
        with gate.enforcing(BOTH):
            merge = "application/merge-patch+json"
            note = {"metadata": {"annotations": {"a-controller": "was here"}}}
            api.request("PATCH", f"{path}/old", note, merge)
            for change in (
                {"metadata": {"annotations": {f"{PREFIX}sso": "false"}}},
                {"spec": {"rules": [{"host": "worse.example.com"}]}},
            ):
                with pytest.raises(RefusedError, match="denied request"):
                    api.request("PATCH", f"{path}/old", change, merge)
            right = {"spec": {"rules": [{"host": "www1.example.com"}]}}
            api.request("PATCH", f"{path}/old", right, merge)
    finally:
        api.request("DELETE", f"{path}/old")
