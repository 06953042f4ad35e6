"""Holds the ConfigMaps through which users and a watcher reach each other.

They are beside the register, so whoever may approve a change could also rewrite the register.
"""

import base64
from dataclasses import dataclass
from urllib.parse import urlencode

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core.json_values import Raw, mapping, maps, string_map, text
from pic.model import names
from pic.model.plan import FIELD_MANAGER

# A ConfigMap holds 1 MiB.
LARGEST = 1_000_000
_STATUS_KEY = "status.json.xz"
_DIGEST_KEY = "digest"
_NOT_FOUND = 404
_CONFLICT = 409


@dataclass(frozen=True, slots=True)
class Approval:
    """A digest that a user has approved.

    Attributes:
        since: When, by the clock of the API server.
    """

    digest: str
    since: str
    uid: str


@dataclass(frozen=True, slots=True)
class Mailbox:
    """The ConfigMaps of one stack. Each method raises what `Transport.request` raises.

    Attributes:
        stack: The name of the stack as a label value, without the project.
    """

    transport: Transport
    namespace: str
    stack: str

    def publish(self, content: bytes) -> None:
        """Replace the published status."""
        name = names.name_of_stack(self.stack, "status")
        body = self._body(name, names.STATUS_LABEL)
        data = {"binaryData": {_STATUS_KEY: base64.b64encode(content).decode()}}
        query = f"?fieldManager={FIELD_MANAGER}&force=true"
        self.transport.request("APPLY", f"{_path(self.namespace)}/{name}{query}", {**body, **data})

    def last_seen(self) -> str:
        """Return when the watcher last renewed its note; empty if it has stopped cleanly."""
        # A list, so that readers need no other verb than for the status.
        name = names.name_of_stack(self.stack, "watcher")
        notes = _listed(self.transport, self.namespace, fieldSelector=f"metadata.name={name}")
        return next((text(mapping(it.get("data"), "data").get("renewed")) for it in notes), "")

    def withdraw(self) -> None:
        """Delete the published status, if there is one."""
        self._delete("status")

    def approve(self, digest: str) -> None:
        """Leave an approval for the watcher, unless it is there already."""
        name = names.name_of_stack(self.stack, f"approval-{digest}")
        body = {**self._body(name, names.APPROVAL_LABEL), "data": {_DIGEST_KEY: digest}}
        try:
            self.transport.request("POST", _path(self.namespace), body)
        except StatusError as error:
            if error.status != _CONFLICT:
                raise

    def approvals(self) -> list[Approval]:
        """Return the approvals that wait."""
        label = f"{names.APPROVAL_LABEL}={self.stack}"
        found = _listed(self.transport, self.namespace, labelSelector=label)
        return [
            Approval(
                string_map(body.get("data"), "data").get(_DIGEST_KEY, ""),
                text(_metadata(body).get("creationTimestamp")),
                text(_metadata(body).get("uid")),
            )
            for body in found
        ]

    def remove(self, approval: Approval) -> None:
        """Delete an approval, if it is still there."""
        self._delete(f"approval-{approval.digest}")

    def _delete(self, part: str) -> None:
        path = f"{_path(self.namespace)}/{names.name_of_stack(self.stack, part)}"
        try:
            self.transport.request("DELETE", path, None)
        except StatusError as error:
            if error.status != _NOT_FOUND:
                raise

    def _body(self, name: str, label: str) -> Raw:
        metadata = {"name": name, "labels": {label: self.stack}}
        return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}


def published(transport: Transport, namespace: str) -> dict[str, bytes]:
    """Return the status that each watcher has published in a namespace, by its stack.

    Raises:
        StatusError: The API server refuses.
    """
    found = {}
    for body in _listed(transport, namespace, labelSelector=names.STATUS_LABEL):
        stack = string_map(_metadata(body).get("labels"), "labels")[names.STATUS_LABEL]
        content = string_map(body.get("binaryData"), "binaryData").get(_STATUS_KEY, "")
        found[stack] = base64.b64decode(content)
    return found


def list_watched_stacks(transport: Transport, namespace: str) -> list[str]:
    """Return the stacks whose watcher has a note in a namespace; raises as `published` does."""
    notes = _listed(transport, namespace, labelSelector=names.WATCHER_LABEL)
    labels = (string_map(_metadata(note).get("labels"), "labels") for note in notes)
    return sorted(of_note[names.WATCHER_LABEL] for of_note in labels)


def _listed(transport: Transport, namespace: str, **selectors: str) -> list[Raw]:
    response = transport.get(f"{_path(namespace)}?{urlencode(selectors)}")
    return maps(mapping(response, "the list").get("items"), "items")


def _metadata(body: Raw) -> Raw:
    return mapping(body.get("metadata"), "metadata")


def _path(namespace: str) -> str:
    return f"{CORE}/namespaces/{namespace}/configmaps"
