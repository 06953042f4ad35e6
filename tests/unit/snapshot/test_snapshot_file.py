"""Tests what a snapshot file contains."""

import io
import json
from pathlib import Path
from typing import Any

import pytest

from pic.cluster import listing
from pic.core.errors import ManifestError, SettingsError
from pic.model.operators import Schema
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import ResourceSchema, Settings, TargetName
from pic.snapshot import snapshot_file
from pic.snapshot.assemble import RawSnapshot, make_unlisted_placeholder
from pic.snapshot.pangolin import SCHEMA_TARGET, SCHEMA_TARGETS
from tests.support.wording import says

AUTO = Settings()
NEXT_STEP = "pic snapshot --out FILE"


def written_and_read(raw: RawSnapshot, settings: Settings) -> RawSnapshot:
    text = snapshot_file.render(raw, settings)
    return snapshot_file.read("-", settings, io.BytesIO(text.encode()))


def test_a_file_contains_only_the_name_of_other_managers_and_no_address_of_a_service() -> None:
    theirs = {"manager": "operator", "fieldsV1": {"f:spec": {"f:name": {}}}, "time": "t"}
    ours = {
        "manager": "pic",
        "operation": "Apply",
        "fieldsV1": {
            "f:metadata": {"f:labels": {}},
            "f:spec": {"f:targets": {}, "f:httpConfig": {"f:sso": {"f:deeper": {}}}},
        },
    }
    users = {"manager": "kubectl-edit", "fieldsV1": {"f:spec": {"f:name": {}}}, "time": "t"}
    managers = [theirs, ours, users]
    raw = RawSnapshot(
        {
            "PangolinResource": [{"metadata": {"name": "x", "managedFields": managers}}],
            "Service": [
                {"metadata": {"name": "a"}, "spec": {"clusterIP": "10.0.0.7", "ports": 3}},
                {"metadata": {"name": "b"}, "spec": {"clusterIP": "None", "ports": None}},
            ],
        }
    )

    assert written_and_read(raw, AUTO).objects == {
        "Middleware": [],
        "PangolinResource": [
            {
                "metadata": {
                    "name": "x",
                    "managedFields": [
                        {"manager": "operator"},
                        {
                            "manager": "pic",
                            "fieldsV1": {
                                "f:spec": {"f:httpConfig": {"f:sso": {}}, "f:targets": {}}
                            },
                        },
                        {"manager": "kubectl-edit", "fieldsV1": {"f:spec": {"f:name": {}}}},
                    ],
                }
            }
        ],
        "Service": [
            {"metadata": {"name": "a"}, "spec": {"clusterIP": None, "ports": 0}},
            {"metadata": {"name": "b"}, "spec": {"clusterIP": "None", "ports": None}},
        ],
    }


HEAD: dict[str, Any] = {
    "kind": "pic snapshot",
    "version": 1,
    "clusterId": "cluster-1",
    "schema": {
        "singleTarget": False,
        "subdomainOptional": True,
        "tunnelNamespace": True,
        "protection": False,
        "domainId": True,
    },
    "listings": [
        "ingresses.networking.k8s.io",
        "pangolinorganizations.tunnel.pangolin.io",
        "pangolinresources.tunnel.pangolin.io",
        "pangolintunnels.tunnel.pangolin.io",
        "services",
    ],
}
OBJECTS = r"""{
"Ingress": [
{"metadata": {"namespace": "bb", "name": "b\u00fccher", "annotations": {"pihole.io/hosts": "a"}}},
{"metadata": {"namespace": "bb", "name": "web"}, "spec": {"rules": [{"host": "a.b"}], "tls": true}}
],
"Middleware": [

],
"Service": [

]
}"""
SCHEMA = Schema(subdomain_optional=True, protection=False)


def test_a_file_has_one_object_per_line() -> None:
    web = {
        "apiVersion": "networking.k8s.io/v1",
        "spec": {"tls": [{"hosts": ["a.b"]}], "rules": [{"host": "a.b"}]},
        "metadata": {"name": "web", "namespace": "bb"},
    }
    books = {"annotations": {"x": "y", "pihole.io/hosts": "a"}, "name": "bücher", "namespace": "bb"}
    raw = RawSnapshot({"Service": [], "Ingress": [web, {"metadata": books}]}, "cluster-1", SCHEMA)

    text = snapshot_file.render(raw, AUTO)

    assert text == f'{json.dumps(HEAD)[:-1]}, "objects": {OBJECTS}}}\n'


def problem(tmp_path: Path, content: bytes, settings: Settings = AUTO) -> str:
    path = tmp_path / "snap.json"
    path.write_bytes(content)
    with pytest.raises(ManifestError) as caught:
        snapshot_file.read(str(path), settings, io.BytesIO())
    return str(caught.value).removeprefix(f"{tmp_path}/")


def test_a_written_file_can_be_read(tmp_path: Path) -> None:
    path = tmp_path / "snap.json"
    snapshot_file.write(json.dumps({**HEAD, "objects": {"Service": [{}], "Ingress": []}}), path)

    raw = snapshot_file.read(str(path), AUTO, io.BytesIO())

    # The release that wrote it has not read the Middlewares.
    unread = {"Middleware": [make_unlisted_placeholder("not in the file")]}
    assert raw == RawSnapshot({"Service": [{}], "Ingress": [], **unread}, "cluster-1", SCHEMA)


@pytest.mark.parametrize(
    ("content", "place"),
    [
        (b"", "snap.json:1"),
        (b'{"kind":\n"pic', "snap.json:2"),
        (b"[" * 200_000, "snap.json"),
        (b"3", "snap.json"),
        (b'{"kind": "List"}', "snap.json"),
        (b'{"kind": "pic snapshot"}', "snap.json"),
    ],
    ids=["empty", "cut", "deep", "number", "other kind", "no version"],
)
def test_a_file_that_is_not_a_snapshot_is_refused(
    tmp_path: Path, content: bytes, place: str
) -> None:
    assert says(problem(tmp_path, content), place, NEXT_STEP)


def test_a_file_that_is_no_text_is_refused_with_its_line(tmp_path: Path) -> None:
    assert says(problem(tmp_path, b"{\n\xff}"), "snap.json:2", "UTF-8")


KINDS = ("objects", "ConfigMap", "Ingress", "HTTPRoute", "Service", "PangolinResource")
FLAGS = ("schema", "singleTarget", "subdomainOptional", "tunnelNamespace", "protection")


@pytest.mark.parametrize(
    ("part", "facts"),
    [
        ({"version": 2}, [2, 1]),
        ({"clusterId": 3}, ["clusterId"]),
        ({"listings": None}, ["listings"]),
        ({"listings": [3]}, ["listings"]),
        ({"schema": None}, FLAGS),
        ({"schema": {**HEAD["schema"], "protection": 1}}, [*FLAGS, "domainId"]),
        ({"schema": {**HEAD["schema"], "domainId": None}}, [*FLAGS, "domainId"]),
        ({"objects": None}, KINDS),
        ({"objects": {"Secret": []}}, KINDS),
        ({"objects": {"Service": {}}}, KINDS),
        ({"objects": {"Service": [3]}}, KINDS),
    ],
)
def test_a_malformed_snapshot_is_refused(
    tmp_path: Path, part: dict[str, object], facts: list[object]
) -> None:
    content = json.dumps({**HEAD, "objects": {}, **part}).encode()

    assert says(problem(tmp_path, content), "snap.json", *facts, NEXT_STEP)


def test_a_snapshot_of_an_earlier_version_can_be_read() -> None:
    earlier = {key: HEAD["schema"][key] for key in HEAD["schema"] if key != "domainId"}
    content = json.dumps({**HEAD, "schema": earlier, "objects": {}}).encode()

    assert snapshot_file.read("-", AUTO, io.BytesIO(content)).schema == SCHEMA


def test_a_snapshot_for_other_settings_is_refused(tmp_path: Path) -> None:
    content = json.dumps({**HEAD, "objects": {}}).encode()

    other = Settings(namespaces=("bb",), ingress_classes=("",))

    assert says(
        problem(tmp_path, content, other),
        *("snap.json", "ingressclasses.networking.k8s.io", "ingresses.networking.k8s.io in bb"),
        *("services in bb", NEXT_STEP),
    )


@pytest.mark.parametrize(
    ("setting", "schema"),
    [
        (ResourceSchema.AUTO, SCHEMA),
        (ResourceSchema.TARGETS, SCHEMA_TARGETS),
        (ResourceSchema.TARGET, SCHEMA_TARGET),
    ],
)
def test_a_schema_in_the_settings_wins_over_the_one_in_the_file(
    setting: ResourceSchema, schema: Schema
) -> None:
    settings = Settings(resource_schema=setting)

    assert written_and_read(RawSnapshot({}, "cluster-1", SCHEMA), settings) == RawSnapshot(
        {"Middleware": []}, "cluster-1", schema
    )


@pytest.mark.parametrize(
    "settings",
    [
        AUTO,
        Settings(targets=(TargetName.PIHOLE,), namespaces=("aa", "bb")),
        Settings(ingress_classes=("", "x"), tunnel_namespace="net", tunnel_namespaces=("a",)),
    ],
)
def test_a_file_names_the_listings_that_a_run_makes(settings: Settings) -> None:
    listed = sorted(
        (one.kind.plural, f" in {one.namespace}" if one.namespace else "")
        for one in listing.build_listings(settings)
    )

    if namespace := choose_register_namespace(settings):
        listed = sorted([*listed, ("configmaps", f" in {namespace}")])

    parts = [name.partition(" in ") for name in snapshot_file.describe_listings(settings)]

    assert sorted((what.partition(".")[0], sep + where) for what, sep, where in parts) == listed


def test_the_error_for_an_unreadable_file_names_the_command_that_writes_one() -> None:
    with pytest.raises(ManifestError) as caught:
        snapshot_file.read("/nowhere", AUTO, io.BytesIO())

    assert says(caught.value, "/nowhere", "No such file", NEXT_STEP)


def test_a_file_that_cannot_be_written_is_an_error() -> None:
    with pytest.raises(SettingsError) as caught:
        snapshot_file.write("{}", Path("/nowhere/at/all"))

    assert says(caught.value, "/nowhere/at/all", "No such file")


def test_a_snapshot_file_has_the_time_of_its_reading_and_the_phases_of_namespaces() -> None:
    body = {
        "metadata": {"name": "old", "deletionTimestamp": "t", "labels": {"team": "a"}},
        "spec": {"finalizers": ["kubernetes"]},
        "status": {"phase": "Terminating", "conditions": []},
    }
    raw = RawSnapshot({"Namespace": [body]}, "cluster-1", now="2025-01-01T00:00:00Z")

    read = written_and_read(raw, AUTO)

    assert read.now == "2025-01-01T00:00:00Z"
    assert read.objects["Namespace"] == [
        {
            "metadata": {"name": "old", "deletionTimestamp": "t"},
            "status": {"phase": "Terminating"},
        }
    ]
