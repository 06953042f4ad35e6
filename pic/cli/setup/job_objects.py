"""Describes the account of a schedule's job as Kubernetes objects. No I/O.

The roles have the permissions that `pic doctor` checks for `pic up`, and those for the job's state.
"""

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.core.json_values import Raw
from pic.settings.parse import Settings
from pic.settings.permissions import Permission, list_register_permissions
from pic.settings.stack_file import shorten_stack_name
from pic.targets.registry import list_up_permissions

# Its value is the name of the account. pic changes no object without it.
LABEL = "pic.ingress.k8s.io/job"
RBAC = "rbac.authorization.k8s.io"
NAMESPACE = "Namespace"
ACCOUNT = "ServiceAccount"
SECRET = "Secret"  # noqa: S105 - the name of an object
ROLE = "Role"
BINDING = "RoleBinding"
CLUSTER_ROLE = "ClusterRole"
CLUSTER_BINDING = "ClusterRoleBinding"


@dataclass(frozen=True, slots=True)
class JobObject:
    """One object of the account.

    Attributes:
        namespace: Empty for an object of the whole cluster.
        fields: The fields that pic sets, besides the metadata.
    """

    kind: str
    name: str
    namespace: str
    fields: Raw

    def __str__(self) -> str:
        if self.namespace:
            return f"{self.kind} {self.namespace}/{self.name}"
        return f"{self.kind} {self.name}"

    @property
    def collection(self) -> str:
        """The path of its kind in its namespace."""
        group = "/api/v1" if self.kind in (NAMESPACE, ACCOUNT, SECRET) else f"/apis/{RBAC}/v1"
        scope = f"/namespaces/{self.namespace}" if self.namespace else ""
        return f"{group}{scope}/{self.kind.lower()}s"

    @property
    def path(self) -> str:
        """The path of the object on the API server."""
        return f"{self.collection}/{self.name}"

    def build_body(self) -> Raw:
        """Return the object to create."""
        metadata: dict[str, object] = {"name": self.name}
        # Other stacks may come to use the namespace, so it must not go with this account.
        if self.kind != NAMESPACE:
            metadata["labels"] = {LABEL: self.name}
        if self.kind == SECRET:
            metadata["annotations"] = {"kubernetes.io/service-account.name": self.name}
        return {"metadata": metadata, **self.fields}


def make_account_name(stack: str, settings: Settings) -> str:
    """Return the name of the account and of all its objects."""
    name = shorten_stack_name(stack)
    # Two stacks may share a name, and not every name of a stack is valid in Kubernetes.
    digest = hashlib.sha256(f"{name}/{settings.stack_id}".encode()).hexdigest()
    name_parts = re.findall(r"[a-z0-9]+", name[:40].lower())
    return "-".join(["pic-job", *name_parts, digest[:8]])


def list_permissions(settings: Settings, state_namespace: str) -> list[Permission]:
    """Return the job's permissions. `state_namespace` is empty with a shared state backend."""
    needed = list(list_up_permissions(settings))
    if state_namespace:
        # If it is another namespace, the register was there before, and the job has to move it.
        needed.append(Permission("", "configmaps", "list", "to move the register", state_namespace))
        needed += list_register_permissions(replace(settings, register_namespace=state_namespace))
    return needed


def build_objects(name: str, home: str, granted: Sequence[Permission]) -> Iterator[JobObject]:
    """Yield the objects of an account in the namespace `home`, in the order of their creation."""
    yield JobObject(ACCOUNT, name, home, {"automountServiceAccountToken": False})
    subjects = [{"kind": ACCOUNT, "name": name, "namespace": home}]
    for namespace in sorted({permission.namespace for permission in granted}):
        role, binding = (ROLE, BINDING) if namespace else (CLUSTER_ROLE, CLUSTER_BINDING)
        yield JobObject(role, name, namespace, {"rules": _build_rules(granted, namespace)})
        reference = {"apiGroup": RBAC, "kind": role, "name": name}
        yield JobObject(binding, name, namespace, {"roleRef": reference, "subjects": subjects})
    # Last, so that a setup that fails halfway leaves no credential.
    yield make_token_secret(name, home)


def make_token_secret(name: str, home: str) -> JobObject:
    """Return the Secret into which Kubernetes puts a token that does not expire."""
    return JobObject(SECRET, name, home, {"type": "kubernetes.io/service-account-token"})


def _group_verbs(
    granted: Iterable[Permission], namespace: str
) -> Mapping[tuple[str, str, str], Sequence[str]]:
    """Return the verbs in a namespace, by API group, resource and the name of the only object."""
    verbs: dict[tuple[str, str, str], set[str]] = {}
    for permission in granted:
        if permission.namespace == namespace:
            verbs.setdefault((permission.group, permission.resource, permission.name), set()).add(
                permission.verb
            )
    return {key: sorted(verbs[key]) for key in sorted(verbs)}


def _build_rules(granted: Iterable[Permission], namespace: str) -> list[Raw]:
    rules: list[Raw] = []
    for (group, resource, name), verbs in _group_verbs(granted, namespace).items():
        rule = {"apiGroups": [group], "resources": [resource], "verbs": verbs}
        if name:
            rule["resourceNames"] = [name]
        rules.append(rule)
    return rules


def describe_rules(granted: Iterable[Permission], namespace: str) -> Iterator[str]:
    """Yield a line for each rule of the role in a namespace."""
    for (group, resource, name), verbs in _group_verbs(granted, namespace).items():
        line = f"{', '.join(verbs)} {resource}"
        if group:
            line += f" ({group})"
        if name:
            line += f", only {name}"
        yield line
