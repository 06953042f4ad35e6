"""Tests that the documented permissions suffice, and the errors about missing ones."""

import json
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from pic.cli import main
from pic.settings.parse import ResourceSchema, Settings
from pic.settings.permissions import Permission
from pic.settings.stack_file import StackFile
from pic.targets.registry import list_up_permissions
from tests.support.facts import mentions
from tests.support.pulumi_machine import equipped

SECONDS = 20.0
JSON = ("--output", "json")
# The facts of a plan without a host and without a notice.
NOTHING = ('"resources": []', '"notices": []')


def uid(plane: ControlPlane) -> str:
    return plane.kubectl("get", "namespace", "kube-system", "--output=jsonpath={.metadata.uid}")


# These settings make pic read everything that it can read. The engine needs more than a plan.
MOST = Settings(ingress_classes=("pangolin", ""), register_namespace="pic")
TUNNEL = """
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: default}
spec: {organizationRef: {name: acme}, siteName: home}
"""
FLAGS = ("--config", 'ingressClasses=["pangolin", ""]', "--config", "registerNamespace=pic")
ENGINE_ONLY = {"get pangolinresources.tunnel.pangolin.io", "list events"}
PLANNING = [
    permission
    for permission in list_up_permissions(MOST)
    if permission.verb in {"get", "list"}
    and str(permission) not in ENGINE_ONLY
    # Without the register a run works, and says so.
    and permission.resource != "configmaps"
    and not permission.optional
]


@dataclass(frozen=True)
class Account:
    """Represents a service account with one cluster role."""

    plane: ControlPlane
    namespace: str

    @property
    def user(self) -> str:
        return f"system:serviceaccount:{self.namespace}:pic"

    @property
    def kubeconfig(self) -> Path:
        return self.plane.kubeconfig_for(self.user)

    def grant(self, permissions: Iterable[Permission]) -> None:
        rbac = "rbac.authorization.k8s.io"
        role: Mapping[str, object] = {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRole",
            "metadata": {"name": self.namespace},
            "rules": [_rule(permission) for permission in permissions],
        }
        binding: Mapping[str, object] = {
            "apiVersion": f"{rbac}/v1",
            "kind": "ClusterRoleBinding",
            "metadata": {"name": self.namespace},
            "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": self.namespace},
            "subjects": [{"kind": "ServiceAccount", "name": "pic", "namespace": self.namespace}],
        }
        body = {"apiVersion": "v1", "kind": "List", "items": [role, binding]}
        self.plane.kubectl("create", "--filename=-", input=json.dumps(body))


def _rule(permission: Permission) -> dict[str, object]:
    rule: dict[str, object] = {
        "apiGroups": [permission.group],
        "resources": [permission.resource],
        "verbs": [permission.verb],
    }
    return {**rule, "resourceNames": [permission.name]} if permission.name else rule


@pytest.fixture
def account(control_plane: ControlPlane, namespace: str) -> Iterator[Account]:
    yield Account(control_plane, namespace)
    control_plane.kubectl(
        "delete", f"clusterrole/{namespace}", f"clusterrolebinding/{namespace}", "--wait=false"
    )


@pytest.fixture
def pic(
    account: Account,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> Callable[..., tuple[int, str]]:
    """Provide a function that runs pic as this account and returns exit code and output."""
    for name, value in equipped(tmp_path / "home").items():
        monkeypatch.setenv(name, value)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    monkeypatch.setenv("KUBECONFIG", str(account.kubeconfig))

    def run(*words: str) -> tuple[int, str]:
        code = main.main(words)
        printed = capsys.readouterr()
        return code, printed.out + printed.err

    return run


def eventually(call: Callable[[], tuple[int, str]], code: int, *facts: str) -> bool:
    """Call until a run ends with a code and names facts; a new role takes effect after a moment."""
    deadline = time.monotonic() + SECONDS
    while True:
        ended, printed = call()
        if (ended == code and all(it in printed for it in facts)) or time.monotonic() > deadline:
            assert ended == code, printed
            return mentions(printed, *facts)


def test_the_documented_permissions_suffice_for_a_plan(
    account: Account, pic: Callable[..., tuple[int, str]], tmp_path: Path
) -> None:
    account.grant(list_up_permissions(MOST))
    StackFile(tmp_path, "prod").write_settings({"stackId": "0a0a0a0a"})
    assert eventually(lambda: pic("plan", *FLAGS, *JSON), 0, *NOTHING)


def test_the_documented_permissions_suffice_for_init(
    account: Account, pic: Callable[..., tuple[int, str]], tmp_path: Path
) -> None:
    account.grant(list_up_permissions(MOST))
    StackFile(tmp_path, "prod").write_settings({"stackId": "0a0a0a0a", "tunnelNamespaces": "."})
    facts = (
        "stacks/Pulumi.prod.yaml",
        account.namespace,
        uid(account.plane),
        "pic up --stack prod",
    )

    words = ("init", "--stack", "prod", *FLAGS, "--register-namespace", account.namespace)
    kubectl = partial(account.plane.kubectl, "--namespace", account.namespace)
    kubectl("create", "-f", "-", input=TUNNEL)
    try:
        assert eventually(lambda: pic(*words), 0, *facts)
    finally:
        kubectl("delete", "pangolintunnel/default")


def forbidden(user: str, permission: Permission) -> str:
    """Return the message of the API server."""
    resource, group = permission.resource, permission.group
    full = f"{resource}.{group}" if group else resource
    described = f'{full} "{permission.name}"' if permission.name else full
    scope = (
        ' in the namespace "kube-system"' if resource == "namespaces" else " at the cluster scope"
    )
    return (
        f'{described} is forbidden: User "{user}" cannot {permission.verb} resource "{resource}" in'
        f' API group "{group}"{scope}'
    )


# The setting that makes each permission unnecessary.
REMEDIES = {
    "ingresses": "pic:namespaces",
    "services": "pic:namespaces",
    "namespaces": "pic:clusterId",
    "ingressclasses": "pic:ingressClasses",
    "pangolintunnels": "pic:tunnelNamespace",
    "pangolinorganizations": "pic:tunnelNamespace",
    "customresourcedefinitions": "pic:resourceSchema",
    "pangolinresources": "",
}


@pytest.mark.parametrize("missing", PLANNING, ids=str)
def test_the_error_about_a_missing_permission_names_it_and_the_next_step(
    account: Account, pic: Callable[..., tuple[int, str]], tmp_path: Path, missing: Permission
) -> None:
    account.grant(permission for permission in list_up_permissions(MOST) if permission != missing)
    StackFile(tmp_path, "prod").write_settings({"maxRemovals": 5})
    facts = forbidden(account.user, missing), "403", REMEDIES[missing.resource]

    assert eventually(lambda: pic("plan", *FLAGS), 5, *facts)


def test_settings_replace_cluster_wide_permissions(
    account: Account, pic: Callable[..., tuple[int, str]], tmp_path: Path
) -> None:
    settings = Settings(resource_schema=ResourceSchema.TARGETS, register_namespace="pic")
    account.grant(
        permission
        for permission in list_up_permissions(settings)
        if permission.resource != "namespaces"
    )
    StackFile(tmp_path, "prod").write_settings(
        {
            "resourceSchema": "targets",
            "clusterId": uid(account.plane),
            "registerNamespace": "pic",
            "stackId": "0a0a0a0a",
        }
    )
    assert eventually(lambda: pic("plan", *JSON), 0, *NOTHING)
