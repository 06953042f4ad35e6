"""Holds the ConfigMaps through which users and a watcher reach each other.

They are beside the register, so whoever may approve a change could also rewrite the register.
"""

import base64
from dataclasses import dataclass
from urllib.parse import urlencode

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core.json_values import Raw, as_map, as_maps, as_str, as_str_map
from pic.model import names
from pic.model.resource_types import FIELD_MANAGER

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
    """The ConfigMaps of one stack. Each method raises the errors of `Transport.request`.

    Attributes:
        stack: The name of the stack as a label value, without the project.
    """

    transport: Transport
    namespace: str
    stack: str

    def publish_status(self, content: bytes) -> None:
        """Replace the published status."""
        name = names.make_stack_object_name(self.stack, "status")
        body = self._build_config_map(name, names.STATUS_LABEL)
        data = {"binaryData": {_STATUS_KEY: base64.b64encode(content).decode()}}
        query = f"?fieldManager={FIELD_MANAGER}&force=true"
        self.transport.request(
            "APPLY", f"{_build_collection_path(self.namespace)}/{name}{query}", {**body, **data}
        )

    def read_last_heartbeat(self) -> str:
        """Return when the watcher last renewed its note; empty if it has stopped cleanly."""
        # A list, so that readers need no other verb than for the status.
        name = names.make_stack_object_name(self.stack, "watcher")
        notes = _fetch_config_maps(
            self.transport, self.namespace, fieldSelector=f"metadata.name={name}"
        )
        return next((as_str(as_map(note.get("data"), "data").get("renewed")) for note in notes), "")

    def delete_status(self) -> None:
        """Delete the published status, if there is one."""
        self._delete_config_map("status")

    def create_approval(self, digest: str) -> None:
        """Leave an approval for the watcher, unless it is there already."""
        name = names.make_stack_object_name(self.stack, f"approval-{digest}")
        body = {**self._build_config_map(name, names.APPROVAL_LABEL), "data": {_DIGEST_KEY: digest}}
        try:
            self.transport.request("POST", _build_collection_path(self.namespace), body)
        except StatusError as error:
            if error.status != _CONFLICT:
                raise

    def read_approvals(self) -> list[Approval]:
        """Return the approvals that wait."""
        label = f"{names.APPROVAL_LABEL}={self.stack}"
        found = _fetch_config_maps(self.transport, self.namespace, labelSelector=label)
        return [
            Approval(
                as_str_map(body.get("data"), "data").get(_DIGEST_KEY, ""),
                as_str(_get_metadata(body).get("creationTimestamp")),
                as_str(_get_metadata(body).get("uid")),
            )
            for body in found
        ]

    def delete_approval(self, approval: Approval) -> None:
        """Delete an approval, if it is still there."""
        self._delete_config_map(f"approval-{approval.digest}")

    def _delete_config_map(self, part: str) -> None:
        path = (
            f"{_build_collection_path(self.namespace)}"
            f"/{names.make_stack_object_name(self.stack, part)}"
        )
        try:
            self.transport.request("DELETE", path, None)
        except StatusError as error:
            if error.status != _NOT_FOUND:
                raise

    def _build_config_map(self, name: str, label: str) -> Raw:
        metadata = {"name": name, "labels": {label: self.stack}}
        return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}


def read_published_statuses(transport: Transport, namespace: str) -> dict[str, bytes]:
    """Return the status that each watcher has published in a namespace, by its stack.

    Raises:
        StatusError: The API server refuses.
    """
    found = {}
    for body in _fetch_config_maps(transport, namespace, labelSelector=names.STATUS_LABEL):
        stack = as_str_map(_get_metadata(body).get("labels"), "labels")[names.STATUS_LABEL]
        content = as_str_map(body.get("binaryData"), "binaryData").get(_STATUS_KEY, "")
        found[stack] = base64.b64decode(content)
    return found


def list_watched_stacks(transport: Transport, namespace: str) -> list[str]:
    """Return the stacks whose watcher has a note in a namespace.

    Raises:
        StatusError: The API server refuses.
    """
    notes = _fetch_config_maps(transport, namespace, labelSelector=names.WATCHER_LABEL)
    labels = (as_str_map(_get_metadata(note).get("labels"), "labels") for note in notes)
    return sorted(of_note[names.WATCHER_LABEL] for of_note in labels)


def _fetch_config_maps(transport: Transport, namespace: str, **selectors: str) -> list[Raw]:
    response = transport.get(f"{_build_collection_path(namespace)}?{urlencode(selectors)}")
    return as_maps(as_map(response, "the list").get("items"), "items")


def _get_metadata(body: Raw) -> Raw:
    return as_map(body.get("metadata"), "metadata")


def _build_collection_path(namespace: str) -> str:
    return f"{CORE}/namespaces/{namespace}/configmaps"
