"""Checks the manifests and the image in deploy/ as far as possible without a cluster."""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml

from dev.manual.watch_permissions import watch_permissions
from dev.toolchain.versions import KUBERNETES_PLUGIN, PULUMI
from pic.cli import main
from pic.settings.parse import Settings, TargetName, parse
from pic.settings.permissions import Permission, list_read_permissions
from pic.targets.registry import list_write_permissions
from pic.watch.runner.runs import RunLimits
from tests.support.containerfile import CONTAINERFILE, copied_paths, instructions

ROOT = Path(__file__).parents[2]
DEPLOY = ROOT / "deploy"
PARTS = ("base", "classes", "components", "namespaced", "overlays", "roles")
FILES = sorted(path for part in PARTS for path in (DEPLOY / part).rglob("*.yaml"))
BLOCK = re.compile(r"^([a-z0-9-]+)(?:\[[a-z]+\])?==.*(?:\n .*)*", re.MULTILINE)

Object = dict[str, Any]


def objects(*paths: Path) -> Iterator[Object]:
    for path in paths:
        yield from documents(path)


@cache
def documents(path: Path) -> Sequence[Object]:
    return list(yaml.safe_load_all(path.read_text()))


def pods() -> dict[str, Object]:
    """Return the specs of the pods that deploy."""
    return {name: pod for name, pod in all_pods().items() if name != "pic-restart"}


def all_pods() -> dict[str, Object]:
    """Return the pod specs, by the name of their Deployment or CronJob."""
    workloads = [it for it in objects(*FILES) if it["kind"] in ("Deployment", "CronJob")]
    specs = {it["metadata"]["name"]: it["spec"] for it in workloads}
    return {
        name: spec.get("jobTemplate", {}).get("spec", spec)["template"]["spec"]
        for name, spec in specs.items()
    }


def granted(*paths: Path) -> set[tuple[str, str, str, str]]:
    """Return what the roles in some files grant: group, resource, verb and name."""
    return {
        (group, resource, verb, name)
        for it in objects(*paths)
        for rule in it.get("rules", ())
        for group in rule["apiGroups"]
        for resource in rule["resources"]
        for verb in rule["verbs"]
        for name in rule.get("resourceNames", [""])
    }


def needed(*permissions: Permission) -> set[tuple[str, str, str, str]]:
    return {(it.group, it.resource, it.verb, it.name) for it in permissions}


READ_SECRETS = DEPLOY / "components/read-secrets/role.yaml"
PANGOLIN = Settings(register_namespace="pic")
BOTH = Settings(register_namespace="pic", targets=(TargetName.PANGOLIN, TargetName.PIHOLE))
LISTED = needed(*list_read_permissions(Settings(register_namespace="pic", namespaces=("apps",))))
# A review asks for the default class with any settings.
CLASSES = {("networking.k8s.io", "ingressclasses", "list", "")}
UP = (*list_read_permissions(PANGOLIN), *list_write_permissions(PANGOLIN))


@pytest.mark.parametrize(
    ("account", "permissions"),
    [
        ("preview", tuple(list_read_permissions(PANGOLIN))),
        ("up", UP),
        ("watch", (*UP, *watch_permissions(PANGOLIN, "pic"))),
    ],
)
def test_each_account_has_exactly_the_permissions_that_pic_needs(
    account: str, permissions: tuple[Permission, ...]
) -> None:
    # The role for the namespaces of the Ingresses serves stacks with pic:namespaces as well.
    assert (
        granted(DEPLOY / "roles" / account / "roles.yaml")
        == needed(*permissions) | LISTED | CLASSES
    )


def test_a_component_grants_the_additional_permissions_of_a_setting() -> None:
    classes = Settings(register_namespace="pic", ingress_classes=("",))

    assert granted(DEPLOY / "components/pihole/role.yaml") == needed(
        *list_write_permissions(BOTH)
    ) - needed(*UP)
    statuses = Settings(register_namespace="pic", ingress_status="pangolin.example.com")
    assert granted(DEPLOY / "components/ingress-status/role.yaml") == needed(
        *list_write_permissions(statuses)
    ) - needed(*UP)
    assert granted(DEPLOY / "components/default-class/role.yaml") == needed(
        *list_read_permissions(classes), *watch_permissions(classes, "pic")
    ) - needed(*UP, *watch_permissions(PANGOLIN, "pic"))


# Behind a proxy, pic needs them in all namespaces, and the usual roles may be bound only in some.
MIDDLEWARES = {(f"traefik.{end}", "middlewares", "list", "") for end in ("io", "containo.us")}


def test_a_component_grants_what_routes_need() -> None:
    gateways = ["edge/*", {"gateway": "proxy/public", "target": "gateway"}]
    routes, _ = parse({"sources": "ingress,httproute", "gateways": gateways}, {})

    assert granted(DEPLOY / "components/gateway-api/role.yaml") - MIDDLEWARES | CLASSES == needed(
        *list_read_permissions(routes), *watch_permissions(routes, "pic")
    ) - needed(*UP, *watch_permissions(PANGOLIN, "pic"))


def test_a_component_grants_what_controllers_need() -> None:
    through, _ = parse({"controllers": [{"class": "traefik", "service": "edge/traefik:443"}]}, {})

    assert granted(DEPLOY / "components/traefik/role.yaml") - MIDDLEWARES | CLASSES == needed(
        *list_read_permissions(through)
    ) - needed(*UP)


def test_a_component_lets_only_the_accounts_that_deploy_get_secrets() -> None:
    off, _ = parse({"targets": "pangolin-api"}, {})
    on, _ = parse({"targets": "pangolin-api", "readSecrets": True}, {})
    _, binding = documents(READ_SECRETS)

    added = needed(*list_write_permissions(on)) - needed(*list_write_permissions(off))
    assert granted(READ_SECRETS) == added == {("", "secrets", "get", "")}
    assert [it["name"] for it in binding["subjects"]] == ["pic-up", "pic-watch"]
    assert list(list_read_permissions(on)) == list(list_read_permissions(off))
    assert list(watch_permissions(on, "pic")) == list(watch_permissions(off, "pic"))
    assert list(list_write_permissions(Settings(read_secrets=True))) == list(
        list_write_permissions(Settings())
    )


def test_no_role_uses_wildcards_or_grants_access_to_sensitive_kinds() -> None:
    assert [rule for rule in granted(*FILES) if "*" in rule] == []
    others = (path for path in FILES if path != READ_SECRETS)
    assert {resource for _, resource, _, _ in granted(*others)} & {
        "secrets",
        "pods",
        "roles",
    } == set()


def test_every_pod_runs_unprivileged() -> None:
    specs = all_pods()

    assert sorted(specs) == ["pic-restart", "pic-up", "pic-watch"]
    for name, pod in specs.items():
        (container,) = pod["containers"]
        assert pod["securityContext"] == {
            "runAsNonRoot": True,
            "runAsUser": 65532,
            "runAsGroup": 65532,
            "fsGroup": 65532,
            "seccompProfile": {"type": "RuntimeDefault"},
        }, name
        assert container["securityContext"] == {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        }, name
        assert pod["serviceAccountName"] == name


def test_the_watcher_requests_little_memory_and_has_room_for_a_run() -> None:
    (container,) = pods()["pic-watch"]["containers"]

    assert container["resources"] == {
        "requests": {"cpu": "100m", "memory": "192Mi"},
        "limits": {"cpu": "2", "memory": "1Gi"},
    }


def test_a_pod_has_time_to_finish_a_run() -> None:
    assert pods()["pic-watch"]["terminationGracePeriodSeconds"] > RunLimits().grace


def test_pic_accepts_every_command_line() -> None:
    verbs = {name: pod["containers"][0]["args"] for name, pod in pods().items()}

    assert {
        name: main.build_parser(words).parse_args(words).verb for name, words in verbs.items()
    } == {
        "pic-up": "up",
        "pic-watch": "watch",
    }


def test_no_manifest_contains_a_secret() -> None:
    variables = [it for pod in pods().values() for it in pod["containers"][0]["env"]]

    assert [it["metadata"]["name"] for it in objects(*FILES) if it["kind"] == "Secret"] == []
    assert {it["name"]: it["value"] for it in variables if "value" in it} == {
        "GOGC": "100",
        "GOMEMLIMIT": "300MiB",
        "PIC_WATCHER": "true",
    }


def test_no_file_names_a_package_registry() -> None:
    hosts = re.compile(r"pypi|docker\.io|ghcr\.io|quay\.io|registry\.[a-z]|--index-url|get\.pulumi")
    files = [*FILES, *DEPLOY.glob("Containerfile*"), *DEPLOY.glob("*.txt")]
    files += [ROOT / "docs" / "deploying.md"]

    assert [path.name for path in files if hosts.search(path.read_text())] == []


def test_the_stack_files_are_mounted_where_pulumi_reads_them() -> None:
    project = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())

    for pod in pods().values():
        mounts = {it["name"]: it["mountPath"] for it in pod["containers"][0]["volumeMounts"]}
        assert mounts == {"tmp": "/tmp", "stacks": f"/app/{project['stackConfigDir']}"}  # noqa: S108


# The image. These tests do not build it.


def arguments() -> dict[str, str]:
    pairs = [words[1].partition("=") for words in instructions() if words[0] == "ARG"]
    return {name: value for name, _, value in pairs}


def test_the_image_has_the_tested_versions() -> None:
    assert arguments() == {
        "PYTHON": "3.15.3-slim-trixie",
        "PYTHON_DIGEST": "",
        "PYTHON_IMAGE": "python:${PYTHON}${PYTHON_DIGEST}",
        "PULUMI": PULUMI,
        "PULUMI_DIGEST": "",
        "PULUMI_IMAGE": "pulumi/pulumi-base:${PULUMI}${PULUMI_DIGEST}",
        "KUBERNETES_PLUGIN": KUBERNETES_PLUGIN,
        "KUBERNETES_PLUGIN_SHA256": "",
        "KUBERNETES_PLUGIN_SHA256_AMD64": "",
        "KUBERNETES_PLUGIN_SHA256_ARM64": "",
    }
    assert f"pulumi-kubernetes=={KUBERNETES_PLUGIN} " in (ROOT / "requirements.txt").read_text()


def test_everything_that_the_image_copies_exists_and_reaches_the_builder() -> None:
    ignore = (DEPLOY / "Containerfile.dockerignore").read_text().splitlines()

    assert [path for path in copied_paths() if not (ROOT / path).exists()] == []
    assert {line[1:] for line in ignore if line.startswith("!")} == set(copied_paths())


def test_the_image_has_everything_that_the_project_file_names() -> None:
    project = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())
    folders = [it["path"].split("/")[0] for it in project["plugins"]["providers"]]

    assert {"Pulumi.yaml", "__main__.py", "pic", *folders} <= set(copied_paths())
    assert f"/app/{project['runtime']['options']['virtualenv']}/bin:" in CONTAINERFILE


def test_packages_are_installed_only_with_hashes() -> None:
    commands = [words for words in instructions() if words[0] == "RUN" and "pip" in words]

    assert len(commands) == 1
    assert commands[0].count("install") == 1
    assert {"--require-hashes", "--only-binary", "requirements.txt", "backends.txt"} < set(
        commands[0]
    )


@pytest.mark.parametrize(
    ("lock", "names"),
    [
        ("backends.txt", ("obstore", "psycopg", "psycopg-binary")),
        ("installers.txt", ("setuptools", "wheel")),
    ],
)
def test_the_image_installs_further_packages_in_the_tested_versions(lock, names) -> None:
    blocks = {it[1]: it[0] for it in BLOCK.finditer((ROOT / "requirements-dev.txt").read_text())}
    packages = {it[1]: it[0] for it in BLOCK.finditer((DEPLOY / lock).read_text())}

    assert packages == {name: blocks[name] for name in names}
    assert f" -r {lock} " in CONTAINERFILE


def test_the_image_runs_as_the_user_of_the_manifests() -> None:
    users = [words[1] for words in instructions() if words[0] == "USER"]

    assert users == ["65532:65532"]
