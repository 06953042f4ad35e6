"""Unpublishes hosts, and verifies that their resources are gone.

Each request costs Pangolin the same, so many removals share one read of the list of resources, as
soon as enough deletes are done or no other delete is in flight.
"""

from collections.abc import Mapping
from concurrent.futures import Future
from threading import Lock

from pic.core.errors import PangolinError
from pic.model.ports import Port
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client.client import Client

_FEW = 2  # so many are looked at one by one
_MANY = 16  # so many removals do not wait for more

type Verifications = Mapping[ResourceId, Future[None]]


class Removals:
    """Removes resources for many threads."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._sending = 0
        self._waiting: dict[ResourceId, Future[None]] = {}

    def remove_resource(self, resource: ResourceId, port: Port | None = None) -> None:
        """Delete a resource as `Client.delete_resource` does, and verify that it is gone.

        Raises:
            PangolinError: The resource still exists, as far as pic knows.
        """
        verification: Future[None] = Future()
        with self._lock:
            self._sending += 1
        try:
            self._client.delete_resource(resource, port)
            with self._lock:
                self._waiting[resource] = verification
        finally:
            # The last thread verifies for all, also if its own delete has failed.
            self._verify_removals(self._finish_sending())
        verification.result()

    def _finish_sending(self) -> Verifications:
        """Count one delete as finished, and return the removals that this thread has to verify.

        There are none while other deletes are in flight and few removals wait.
        """
        with self._lock:
            self._sending -= 1
            if self._sending and len(self._waiting) < _MANY:
                return {}
            due = self._waiting
            self._waiting = {}
            return due

    def _verify_removals(self, due: Verifications) -> None:
        """Verify that resources are gone, and give each waiting thread its result or error."""
        try:
            left = self._fetch_existing_ids(due)
        except Exception as error:  # noqa: BLE001 - each waiting thread raises it, or would wait for ever
            for verification in due.values():
                verification.set_exception(error)
            return
        for resource, verification in due.items():
            if resource in left:
                verification.set_exception(_make_not_deleted_error(resource))
            else:
                verification.set_result(None)

    def _fetch_existing_ids(self, due: Verifications) -> set[ResourceId]:
        """Return ids that Pangolin still has, among them each id of `due` that is not gone.

        A few resources are asked for one by one. For more, the whole list is cheaper.
        """
        reader = self._client.reader
        if len(due) <= _FEW:
            return {resource for resource in due if reader.has_resource(resource)}
        return {row.id for row in reader.fetch_resources()}


def _make_not_deleted_error(resource: ResourceId) -> PangolinError:
    return PangolinError(
        f"Pangolin still has resource {resource}, although it accepted the request to"
        " delete it. Run pic again"
    )
