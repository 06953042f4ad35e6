"""Tests what the program registers for Pi-hole, and which annotations it writes."""

from collections.abc import Iterator

import pytest

from dev.pihole import PiHole
from pic.backend import processes
from pic.backend.state import StackState, StateRecord
from pic.cluster.listing import NETWORKING
from pic.model.names import STACK_LABEL
from pic.model.register import RecordEntry
from pic.model.resource_types import RECORD_TYPE
from tests.support import memories
from tests.support.api import (
    CLUSTER,
    REGISTER,
    STACK_ID,
    Answer,
    Api,
    config_maps_of,
    fill_cluster,
    ingress,
)
from tests.support.engine import ProgramRun
from tests.support.pihole_cluster import MARKER, remember
from tests.support.programs import RunProgram, StateEngine
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"
IP, OTHER_IP = "10.0.0.1", "10.0.0.2"
STACK = "urn:pulumi:prod::pic::pulumi:pulumi:Stack$"
PROVIDER = f"{STACK}pulumi:providers:pihole::pihole"
INGRESS_PATH = f"{NETWORKING}/namespaces/prod/ingresses/web"


@pytest.fixture
def pihole() -> Iterator[PiHole]:
    with PiHole() as pihole:
        yield pihole


@pytest.fixture
def up(run: RunProgram, pihole: PiHole) -> RunProgram:
    """Run the program with both targets."""
    values = {
        "pic:targets": "pangolin, pihole",
        "pic:piholeUrl": pihole.url,
        "pic:piholeTargetIp": IP,
    }

    def up(
        config: dict[str, str] | None = None, *, preview: bool = False, **variables: str
    ) -> ProgramRun:
        environment = {"PIHOLE_PASSWORD": pihole.password, **variables}
        return run({**values, **(config or {})}, preview=preview, **environment)

    return up


def serve_ingress(api: Api, *hosts: str) -> None:
    web = ingress("web", *hosts)
    web["metadata"]["annotations"] |= {"pihole.io/register": "true", "pihole.io/target-ip": IP}
    fill_cluster(api, [web])
    api.set_answers(INGRESS_PATH, Answer({}))


def writes_to_ingress(api: Api) -> list[tuple[str, str, bytes]]:
    return [
        (item.method, item.headers["Content-Type"], item.body)
        for item in api.requests
        if item.path.startswith(INGRESS_PATH)
    ]


def set_records(pihole: PiHole, *records: str) -> None:
    foreign = "192.168.1.1 nas.lan"
    pihole.lines = [foreign, *(f"{item} {MARKER}" for item in records)]


def test_a_record_is_a_resource_of_a_provider_without_a_secret(
    api: Api, up: RunProgram, pihole: PiHole
) -> None:
    serve_ingress(api, A)

    registered = up({"pic:targets": "pihole"})

    assert (registered.error, registered.log, registered.outputs["resources"]) == (None, [], 0)
    assert says(registered.plans[0][1], "1 DNS record to add")
    assert set(registered.order[:2]) == {"pihole", "cluster"}  # they are registered at once
    assert registered.order[2:] == ["register-7", f"{A}/A"]
    # The register is in the cluster, so its provider is declared as well.
    assert [resource for resource in registered.resources if resource["name"] != "cluster"] == [
        {
            "urn": PROVIDER,
            "type": "pulumi:providers:pihole",
            "name": "pihole",
            "hooks": {},
            "object": {
                "api": "v6",
                "clusterId": CLUSTER,
                "stackId": STACK_ID,
                "insecure": "false",
                "takeOver": "false",
                "url": pihole.url,
            },
        },
        {
            "urn": f"{STACK}{RECORD_TYPE}::{A}/A",
            "type": RECORD_TYPE,
            "name": f"{A}/A",
            "provider": f"{PROVIDER}::pihole",
            "deleteBeforeReplace": True,
            "deleteBeforeReplaceDefined": True,
            "customTimeouts": {"delete": "5m"},
            "hooks": {
                "afterCreate": ["pic:pihole-after-create"],
                "afterUpdate": ["pic:pihole-after-update"],
                "beforeDelete": ["pic:pihole-before-delete"],
                "afterDelete": ["pic:pihole-after-delete"],
            },
            "object": {"host": A, "ip": IP},
        },
    ]
    assert (pihole.sessions, pihole.writes) == (0, 0)


def test_both_targets_are_declared_and_live_records_are_imported(
    api: Api, up: RunProgram, pihole: PiHole
) -> None:
    twice = "c.example.com"
    serve_ingress(api, A, B, twice)
    set_records(pihole, f"{IP} {A}", f"{OTHER_IP} {B}", f"{IP} {twice}", f"{OTHER_IP} {twice}")

    registered = up({"pic:events": "false"})

    imports = {item["name"]: item.get("importId") for item in registered.resources}
    assert imports == {
        "cluster": None,
        "pihole": None,
        A: None,
        B: None,
        twice: None,
        f"{A}/A": f"{A}/A",
        f"{B}/A": f"{B}/A",
        f"{twice}/A": None,
    }
    bound = [item["hooks"] for item in registered.resources if item["type"] == RECORD_TYPE]
    assert bound == [{"beforeDelete": ["pic:pihole-before-delete"]}] * 3


def test_a_record_that_the_state_does_not_have_causes_a_warning(
    api: Api, up: RunProgram, pihole: PiHole
) -> None:
    serve_ingress(api, A)
    set_records(pihole, f"{IP} {A}", f"{IP} {B}")
    remember(api, A, B)

    registered = up({"pic:events": "false"})

    [warning] = (text for level, text in registered.log if level == "WARNING")
    assert says(warning, "UntrackedOrphan", f"{B}/A", "imports")


@pytest.mark.parametrize("in_state", [False, True])
def test_only_the_state_makes_a_record_of_an_earlier_version_ours(
    api: Api,
    up: RunProgram,
    pihole: PiHole,
    state_engine: StateEngine,
    in_state: bool,  # noqa: FBT001
) -> None:
    serve_ingress(api, A)
    pihole.lines = [f"{IP} {host} # k8s:{CLUSTER}" for host in (A, "gone.lan")]
    state_engine.records = [A] if in_state else []

    registered = up({"pic:targets": "pihole"})

    imports = {entry["importId"] for entry in registered.resources if entry.get("importId")}
    assert (registered.error, imports) == (None, {f"{A}/A"} if in_state else set())
    assert ("RecordExists" in str(registered.log)) is not in_state


def test_registered_hosts_are_written_to_the_annotation_of_the_ingress(
    api: Api, up: RunProgram
) -> None:
    serve_ingress(api, B, A)

    assert up().error is None

    body = (
        b'{"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": "web",'
        b' "namespace": "prod", "uid": "uid-prod-web",'
        b' "annotations": {"pihole.io/managed-hosts": "a.example.com,b.example.com"}}}'
    )
    assert writes_to_ingress(api) == [("PATCH", "application/apply-patch+yaml", body)]


def test_a_preview_writes_nothing_and_a_refused_annotation_is_a_warning(
    api: Api, up: RunProgram
) -> None:
    serve_ingress(api, A)

    assert (up(preview=True).error, writes_to_ingress(api)) == (None, [])

    api.refuse(INGRESS_PATH, 403, "may not patch")
    registered = up()

    [(level, text)] = registered.log
    assert (registered.error, level) == (None, "WARNING")
    assert says(text, "pihole.io/managed-hosts", "prod/web", "may not patch")


def test_a_release_checks_that_pihole_answers(api: Api, up: RunProgram, pihole: PiHole) -> None:
    serve_ingress(api, A)

    registered = up(PIC_RELEASE="1")

    assert (registered.error, registered.names) == (None, ["cluster"])
    assert [item.method for item in pihole.log] == ["POST", "GET", "GET", "GET", "DELETE"]


def test_a_release_that_cannot_read_pihole_deletes_nothing(api: Api, up: RunProgram) -> None:
    serve_ingress(api, A)

    registered = up(PIC_RELEASE="1", PIHOLE_PASSWORD="wrong")  # noqa: S106

    assert "pic destroy --give-up pihole" in str(registered.error)


def make_register(stack, *hosts):
    """Return the ConfigMaps of a stack that has our id, and a record for each host."""
    entries = [RecordEntry(f"{host}/A", IP, "prod") for host in hosts]
    config_maps = config_maps_of(memories.register(records=entries, cluster_id=CLUSTER))
    for config_map in config_maps:
        config_map["metadata"]["labels"][STACK_LABEL] = f"pic.{stack}"
    return config_maps


@pytest.mark.parametrize("variables", [{}, {"PIC_RELEASE": "1"}], ids=["up", "destroy"])
def test_a_register_of_a_later_release_is_neither_updated_nor_destroyed(api, up, variables):
    buckets = make_register("prod", A)
    buckets[0]["data"]["_bucket"] = '{"format":99}'
    api.set_objects(REGISTER, *buckets)

    registered = up(**variables)

    assert ("format 99" in str(registered.error), registered.order) == (True, [])


def test_a_release_is_refused_only_if_a_stack_with_the_same_id_shares_a_record(api, up):
    api.set_objects(REGISTER, *make_register("prod", A), *make_register("twin", B))
    assert up(PIC_RELEASE="1").error is None

    api.set_objects(REGISTER, *make_register("prod", A, B), *make_register("twin", B))
    registered = up(PIC_RELEASE="1")

    assert says(str(registered.error), "twin", "pic:stackId", f"{B}/A", "pic destroy")
    assert registered.order == []


@pytest.mark.slow
def test_a_rejected_password_stops_no_host(api, up, state_engine, monkeypatch):
    serve_ingress(api, A)
    records = {f"{A}/A": StateRecord(f"urn:pulumi:prod::pic::{RECORD_TYPE}::{A}/A", A, IP)}
    monkeypatch.setattr(state_engine, "find_state", lambda: StackState(records=records))

    registered = up(PIHOLE_PASSWORD="wrong")  # noqa: S106

    assert A in registered.names
    assert says(registered.error, "PIHOLE_PASSWORD")


@pytest.mark.slow
def test_a_preview_names_the_pihole_that_it_has_not_read(api, up, monkeypatch):
    serve_ingress(api, A)
    monkeypatch.setattr(processes, "read_cli_arguments", lambda: ("preview",))

    registered = up(preview=True, PIHOLE_PASSWORD="wrong")  # noqa: S106

    assert registered.error is None
    # One is about the target as a whole, and the other is the notice of the plan.
    assert [level for level, _ in registered.log] == ["WARNING", "WARNING"]
    assert says([text for _, text in registered.log], "PIHOLE_PASSWORD")
