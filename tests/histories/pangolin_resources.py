"""Reads and edits the objects of the operator target. A host counts as its object declares it."""

from tests.histories.dashboard import Live, backends, stack_in
from tests.histories.doors import Door

_KIND = "PangolinResource"
_FIELDS = {"sso": "sso", "blocked": "blockAccess"}


class PangolinResources:
    def __init__(self, cluster):
        self._cluster = cluster

    def _of(self, host):
        every = self._cluster.all(_KIND)
        return [it for it in every if it["spec"]["httpConfig"]["subdomain"] == host]

    def lives(self, host):
        return tuple(map(_live, self._of(host)))

    def edit(self, host, part, value):
        for it in self._of(host) if part in _FIELDS else ():
            it["spec"]["httpConfig"][_FIELDS[part]] = value
            self._cluster.put(*_key(it), it)

    def remove(self, host):
        for it in self._of(host):
            self._cluster.delete(*_key(it))


def _key(body):
    return _KIND, body["metadata"]["namespace"], body["metadata"]["name"]


def _live(body):
    spec, metadata = body["spec"], body["metadata"]
    parts = {part: bool(spec["httpConfig"].get(it)) for part, it in _FIELDS.items()}
    door = Door(enabled=spec.get("enabled", True), **parts)
    targets = frozenset((spec["tunnelRef"]["name"], it["ip"], it["port"]) for it in spec["targets"])
    stack = stack_in(metadata["labels"]["pic.ingress.k8s.io/stack-id"])
    return Live((metadata["uid"],), door, stack, backends(targets), targets)
