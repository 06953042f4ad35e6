"""A review plans an Ingress without a class as its deployment will."""

import json

import pytest

from pic.planning.sources.annotations import LEGACY_CLASS, PREFIX
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import default_class, overlay
from pic.snapshot.parse import DEFAULT_CLASS
from tests.histories import objects
from tests.support.controllers import HOST, stack_with_traefik
from tests.support.wording import says

HEAD = {"apiVersion": "networking.k8s.io/v1"}


def default(name, year=None, **annotations):
    metadata = {"name": name, "annotations": {DEFAULT_CLASS: "true", **annotations}}
    if year:
        metadata["creationTimestamp"] = f"{year}-01-01T00:00:00Z"
    spec = {"controller": "traefik.io/ingress-controller"}
    return {**HEAD, "kind": "IngressClass", "metadata": metadata, "spec": spec}


def ingress(class_name=None, **metadata):
    spec = objects.ingress("web", {}, 80, "any")["spec"] | {"ingressClassName": class_name}
    spec["rules"][0]["host"] = HOST
    usual = {"namespace": "red", "name": "web", "annotations": {f"{PREFIX}enabled": "true"}}
    return {**HEAD, "kind": "Ingress", "metadata": usual | metadata, "spec": spec}


def written(manager, field):
    return [{"manager": manager, "fieldsV1": {"f:spec": {f"f:{field}": {}}}}]


def test_the_newest_default_class_wins_and_then_the_first_by_name():
    classes = [default("c", 2025), default("b", 2025), default("a", 2024)]

    assert default_class.choose_default(classes) == "b"
    assert default_class.choose_default([*classes, default("of-a-file")]) == "of-a-file"
    assert default_class.choose_default([{"metadata": {"name": "a"}}, {"metadata": 7}]) == ""


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        (ingress(), "traefik"),
        (ingress("nginx"), "nginx"),
        (ingress(annotations={LEGACY_CLASS: ""}), ""),
        (ingress(uid="saved-from-a-cluster"), ""),
    ],
)
def test_files_alone_give_their_default_class_to_new_ingresses(body, expected):
    bodies = {"Ingress": [body], "IngressClass": [default("traefik")]}
    files = RawSnapshot(bodies, origins={id(body): "web.yaml:1"})

    [parsed] = assemble.build_snapshot(overlay.with_default_class(files)).ingresses

    assert (parsed.class_name, parsed.origin) == (expected, "web.yaml:1")


@pytest.mark.parametrize(
    ("live", "base", "expected"),
    [
        (ingress(), None, None),
        (ingress("traefik"), None, "traefik"),
        (ingress("nginx"), None, None),
        (ingress("nginx"), ingress(), "nginx"),
        (ingress("traefik"), ingress("traefik"), None),
        (ingress("nginx", managedFields=written("helm", "rules")), None, "nginx"),
        (ingress("traefik", managedFields=written("helm", "ingressClassName")), None, None),
        (ingress("a", managedFields=written("kubectl-edit", "ingressClassName")), None, "a"),
    ],
)
def test_an_update_removes_only_a_class_that_the_file_had(live, base, expected):
    updated = default_class.simulate_update(ingress(), live, base, "traefik")

    assert updated["spec"]["ingressClassName"] == expected


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        yield stack


def review(stack, folder, *bodies, flags=()):
    file = folder / "branch.json"
    file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": bodies}))
    return json.loads(stack.pic("diff", "--output", "json", "--manifests", str(file), *flags).out)


def snapshot_flags(stack, folder):
    file = str(folder / "snapshot.json")
    assert stack.pic("snapshot", "--out", file).code == 0
    return "--snapshot", file


@pytest.mark.parametrize("name", ["traefik", "pangolin"])
def test_a_review_shows_the_new_host_and_afterwards_no_removal(stack, tmp_path, name):
    if name == "pangolin":
        del stack.settings["controllers"]
    stack.site.put("IngressClass", "", name, default(name))

    for flags in ((), snapshot_flags(stack, tmp_path)):
        created = review(stack, tmp_path, ingress(), flags=flags)["created"]
        assert [it["host"] for it in created] == [HOST]

    stack.site.put("Ingress", "red", "web", ingress(name))
    assert stack.up() == 0
    for flags in ((), snapshot_flags(stack, tmp_path)):
        shown = review(stack, tmp_path, ingress(), flags=flags)
        assert (shown["created"], shown["removed"]) == ([], [])


def test_a_review_takes_no_login_from_a_class_that_deployments_do_not_read(stack, tmp_path):
    del stack.settings["controllers"]
    public = review(stack, tmp_path, ingress("pangolin"))["created"]
    annotated = default("pangolin", **{f"{PREFIX}sso": "true"})

    assert review(stack, tmp_path, ingress(), annotated)["created"] == public
    stack.site.put("IngressClass", "", "pangolin", annotated)
    assert review(stack, tmp_path, ingress())["created"] == public


@pytest.mark.parametrize("has_controllers", [False, True])
def test_a_review_without_the_classes_says_what_it_cannot_know(stack, tmp_path, has_controllers):
    if not has_controllers:
        del stack.settings["controllers"]
    flags = snapshot_flags(stack, tmp_path)
    content = json.loads((tmp_path / "snapshot.json").read_text())
    del content["objects"]["IngressClass"]
    (tmp_path / "snapshot.json").write_text(json.dumps(content))

    report = review(stack, tmp_path, ingress(), flags=flags)

    assert [change["name"] for change in report["unrendered"]] == ["web"]
    notices = report["notices"]
    [notice] = [it for it in notices if it["reason"] == "ObjectIgnored"]
    assert notice["level"] == "Warning"
    assert says(notice["message"], "spec.ingressClassName", "ingressclasses")
