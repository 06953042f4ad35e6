"""Checks the manifests that the manual offers to copy whole."""

import re
from typing import Any

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.manual.watch_permissions import watch_permissions
from pic.cli.setup import variables
from pic.core import credentials
from pic.core.version import RELEASE
from pic.settings.parse import parse
from pic.settings.permissions import list_read_permissions
from pic.targets.registry import list_write_permissions
from tests.support.helm import needs_helm, pod_of, render
from tests.support.typed_pages import File, steps


def documents(page: str, name: str) -> list[dict[str, Any]]:
    (text,) = [it.text for it in steps(page) if isinstance(it, File) and it.name == name]
    return list(yaml.safe_load_all(text))


def by_kind(page: str, name: str) -> dict[str, dict[str, Any]]:
    return {it["kind"]: it for it in documents(page, name)}


def read_pihole_objects() -> dict[str, dict[str, Any]]:
    text = (ROOT / "deploy" / "pihole" / "pic-dns.yaml").read_text(encoding="utf-8")
    return {body["kind"]: body for body in yaml.safe_load_all(text)}


@needs_helm
def test_the_helm_release_renders_the_chart_of_its_source() -> None:
    objects = by_kind("deploying", "pic.yaml")
    release = objects["HelmRelease"]["spec"]
    chart = release["chart"]["spec"]

    rendered = render(values=release["values"], chart=ROOT / chart["chart"])

    assert objects[chart["sourceRef"]["kind"]]["metadata"]["name"] == chart["sourceRef"]["name"]
    (container,) = pod_of(rendered["Deployment/pic/pic-watch"])["containers"]
    assert container["image"].startswith(release["values"]["image"]["repository"])


@needs_helm
@pytest.mark.parametrize(("image", "tag"), [({}, RELEASE), ({"tag": "1.2.3-rc.1"}, "1.2.3-rc.1")])
def test_the_helm_release_of_a_tag_runs_the_image_that_the_tag_publishes(image, tag):
    page = (ROOT / "docs/install-with-helm.md").read_text(encoding="utf-8")
    (repository,) = re.findall(r"names its image, `(\S+)`", page)
    values = by_kind("deploying", "pic.yaml")["HelmRelease"]["spec"]["values"]

    rendered = render({**values, "image": {"repository": repository, **image}})

    (container,) = pod_of(rendered["Deployment/pic/pic-watch"])["containers"]
    assert container["image"] == f"ghcr.io/acme/pic:{tag}"


@needs_helm
def test_the_values_for_pihole_render_alone_and_beside_those_for_pangolin() -> None:
    (pihole,) = documents("pihole", "pihole-values.yaml")
    pangolin = by_kind("deploying", "pic.yaml")["HelmRelease"]["spec"]["values"]

    for values in (pihole, {**pangolin, **pihole}):
        assert "pic-pihole" in str(pod_of(render(values)["Deployment/pic/pic-watch"]))


def test_the_pod_for_pihole_has_the_variables_that_make_a_stack() -> None:
    (container,) = pod_of(read_pihole_objects()["Deployment"])["containers"]
    environment = {it["name"]: it.get("value", "from a Secret") for it in container["env"]}

    settings, _ = parse({"targets": "pihole"}, environment)

    assert variables.is_stack_from_variables(ROOT, environment)
    assert (settings.pihole_url, settings.pihole_target_ip) == (
        "http://192.168.1.2",
        "192.168.1.10",
    )
    assert credentials.is_given(credentials.PIHOLE_PASSWORD, environment)


def test_the_pod_for_pihole_has_exactly_the_permissions_that_its_watcher_needs() -> None:
    objects = read_pihole_objects()
    settings, _ = parse({"targets": "pihole", "registerNamespace": "pic"}, {})
    needed = (
        *list_read_permissions(settings),
        *list_write_permissions(settings),
        *watch_permissions(settings, "pic"),
    )

    granted = {
        (role["metadata"].get("namespace", ""), *rule["apiGroups"], *rule["resources"], verb)
        for role in (objects["ClusterRole"], objects["Role"])
        for rule in role["rules"]
        for verb in rule["verbs"]
    }

    assert granted == {(it.namespace or "", it.group, it.resource, it.verb) for it in needed}
