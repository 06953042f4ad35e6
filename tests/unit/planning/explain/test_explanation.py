"""Tests what an explanation of a host says, by the log of its plan."""

from dataclasses import replace

import pytest

from pic.model.ingress import Ingress
from pic.model.notices import Ending
from pic.model.register import RecordEntry
from pic.model.resources import LiveRecord
from pic.model.snapshot import Snapshot, Unreadable
from pic.planning import changes as comparing
from pic.planning.decision_log import FullDecisionLog
from pic.planning.dns.requests import REGISTER, TARGET_IP
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.sources.annotations import LEGACY_CLASS, PREFIX
from pic.report.explain import explanation as report
from pic.settings.parse import Settings
from tests.support.memories import OURS, entry, register
from tests.support.tenants import PIHOLE, STACK, cluster, ingress, live, plan, settled
from tests.support.wording import says

A, B, C = "a.example.com", "b.example.com", "c.example.com"
LIVE = [live(A, sso=True)]


def explainer(snapshot: Snapshot, settings: Settings | None = None) -> Explainer:
    settings, log = settings or settled(), FullDecisionLog()
    memory = assemble_memory(snapshot, OURS, settings)
    planned = plan(snapshot, settings, log=log)
    changes = comparing.compute_changes(snapshot, planned, STACK, memory)
    return Explainer(
        snapshot=snapshot,
        settings=settings,
        plan=planned,
        changes=changes,
        log=log,
        register=memory.register.hosts,
    )


def explained(*ingresses: Ingress, host: str = A, **settings: object) -> Explanation:
    return explainer(cluster(ingresses), settled(**settings)).explain(host)


def facts(explanation: Explanation) -> dict[str, tuple[str, str]]:
    return {fact.name: (fact.value, fact.origin) for fact in explanation.facts}


def test_access_as_code_is_shown_as_it_is_written() -> None:
    rules = "- allow cidr 10.0.0.0/8\n\n- deny country AQ\n"

    found = facts(explained(ingress(A, sso_roles="Devs", rules=rules)))

    assert [found[it][0] for it in ("sso", "sso-roles")] == ["true", "Devs"]
    assert found["rules"][0] == "- allow cidr 10.0.0.0/8, - deny country AQ"
    assert found["sso"][1] == found["sso-roles"][1]
    assert says(found["sso-roles"][1], f"{PREFIX}sso-roles", "prod/web")
    assert says(found["rules"][1], f"{PREFIX}rules", "prod/web")


def test_an_ingress_that_cannot_be_read_says_only_that() -> None:
    broken = Unreadable("Ingress", "prod", "web", "spec must be a map", uid="uid-prod-web")
    snapshot = replace(cluster([], LIVE, [entry(A, sso=True)]), unreadable=(broken,))

    explanation = explainer(snapshot).explain(A)

    (claimant,) = explanation.claimants
    assert (explanation.ending, explanation.stop.message) == (Ending.HELD, "spec must be a map")
    assert (claimant.facts, explanation.facts, explanation.paths) == ((), (), ())


@pytest.mark.parametrize("annotations", [{}, {LEGACY_CLASS: "pangolin"}], ids=["default", "legacy"])
def test_the_class_says_where_it_comes_from(annotations: dict[str, str]) -> None:
    web = replace(ingress(A), class_name="", annotations=annotations)

    explanation = explained(web, ingress_classes=("", "pangolin"))

    (claimant,) = explanation.claimants
    (fact,) = claimant.facts
    assert (fact.name, fact.value) == ("class", "pangolin")
    assert says(fact.origin, *annotations)


def test_annotations_are_named_however_they_are_spelt() -> None:
    web = ingress(A, enabled="true", backend_scheme="https")
    alike = {**web.annotations, "pangolin.io/sso": "true"}

    explanation = explained(replace(web, annotations=alike))

    (claimant,) = explanation.claimants
    assert [(it.name, it.value) for it in claimant.facts][1:] == [("enabled", "true")]
    value, origin = facts(explanation)["sso"]
    assert value == "true"
    assert says(origin, f"{PREFIX}sso", "prod/web")
    (path,) = explanation.paths
    assert says(path.scheme_origin, f"{PREFIX}backend-scheme")


def test_a_tunnel_that_cannot_be_used_is_named() -> None:
    explanation = explained(ingress(A, tunnel_name="not a tunnel"))

    assert says(facts(explanation)["tunnel"], "not a tunnel", f"{PREFIX}tunnel-name")


def test_a_path_without_a_backend_says_why() -> None:
    snapshot = replace(cluster([ingress(A)]), services=())

    explanation = explainer(snapshot).explain(A)

    (path,) = explanation.paths
    assert says(path.problem, "web", "prod")
    assert path.problem in report.render(explanation, [])


def test_a_deployment_says_what_it_does_to_an_object() -> None:
    other = replace(live(B), spec=replace(live(B).spec, enabled=False))
    last = replace(live(C), spec=replace(live(C).spec, protocol="tcp"))
    ingresses = [ingress(A, namespace="team"), ingress(B, C)]
    snapshot = cluster(ingresses, [live(A), other, last], [entry(A), entry(B), entry(C)])

    every = explainer(snapshot, settled(host_policy={"team": (A,), "prod": ("*.example.com",)}))

    assert says(every.explain(A).change.text)
    assert says(every.explain(B).change.text, "spec.enabled")
    assert every.explain(B).live == other
    assert says(every.explain(C).change.text, "spec.protocol")


def test_an_object_as_planned_and_a_host_that_is_gone_are_said() -> None:
    settings = settled()
    kept = explainer(cluster([ingress(A)], [live(A)], [entry(A)]), settings)
    gone = explainer(cluster([], [], [entry(A, gone="2026-01-01T00:00:00Z")]), settings)

    assert report.as_json(kept.explain(A), None)["stoppedBy"] is None
    assert says(report.render(kept.explain(A), []), A)
    assert says(report.render(gone.explain(A), []), A, "2026-01-01T00:00:00Z")


def test_an_ignored_ingress_says_what_stopped_it() -> None:
    other = replace(ingress(A), class_name="nginx")
    every = explainer(cluster([other]))
    source = every.get_source_account(other.key)

    assert source
    assert every.list_source_hosts(source) == [A]
    assert says(report.render_source(source), "prod/web", "ObjectIgnored", "nginx")
    assert every.get_source_account(("prod", "none")) is None


def test_a_dns_record_says_what_a_deployment_does_to_it() -> None:
    asked = {REGISTER: "true"}
    web = replace(ingress("a.lan", "b.lan", "held.lan"), annotations=asked)
    waits = replace(ingress("waits.lan", name="waits"), annotations={**asked, TARGET_IP: "x"})
    old = [
        LiveRecord("b.lan", "192.0.2.9", ours=True),
        LiveRecord("gone.lan", "192.0.2.1", ours=True),
        LiveRecord("held.lan", "192.0.2.1", ours=True),
        LiveRecord("waits.lan", "192.0.2.1", ours=True),
    ]
    settings = settled(targets=PIHOLE, pihole_target_ip="192.0.2.1")
    known = register((), [RecordEntry(f"{it.host}/A", it.ip, "prod") for it in old])
    every = explainer(cluster([web, waits], (), known, records=old), settings)

    records = {host: report.as_json(every.explain(host))["records"] for host in every.hosts}

    assert sorted(records) == ["a.lan", "b.lan", "gone.lan", "held.lan", "waits.lan"]
    for host, [record] in sorted(records.items()):
        assert record.keys() == {"type", "ip", "held", "error", "change"}
        assert (record["type"], record["ip"]) == ("A", "192.0.2.1")
        assert record["held"] is (host == "waits.lan")
        [line] = (
            it for _, it in report.list_entries(every.explain(host)) if it.startswith("A 192.")
        )
        assert says([host, line], *["192.0.2.9"] * (host == "b.lan"))
    assert says(records["a.lan"][0]["change"])


@pytest.mark.parametrize("namespace", ["moved", "kept"])
def test_a_stack_speaks_only_of_the_namespaces_that_it_reads(namespace: str) -> None:
    gone = replace(entry(A, gone="2026-01-01T00:00:00Z"), namespace=namespace)

    explanation = explainer(cluster([], [], [gone]), settled(namespaces=("kept",))).explain(A)

    headline = report.render(explanation, []).splitlines()[0]
    assert says(headline, "pic:namespaces")
    assert ("moved" in headline) is (namespace == "moved")
