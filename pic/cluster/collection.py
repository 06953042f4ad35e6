"""Names a collection of the API server. No I/O."""

from dataclasses import replace

from pic.core.frozen import frozen
from pic.settings.kinds import Kind


@frozen
class Listing:
    """A collection that a run lists: one kind, in one namespace or in all of them.

    Attributes:
        namespace: The namespace to list; empty for all namespaces.
        label: The label that the objects must have; empty lists all.
    """

    kind: Kind
    namespace: str = ""
    label: str = ""

    @property
    def path(self) -> str:
        """The path of the collection on the API server."""
        return f"{self.kind.path}/{self.scope}{self.kind.plural}"

    @property
    def scope(self) -> str:
        """The part of the path that names the namespace."""
        return f"namespaces/{self.namespace}/" if self.namespace else ""

    @property
    def versions(self) -> list["Listing"]:
        """The collection in each API version that a cluster may serve, the newest first."""
        kinds = (replace(self.kind, version=it) for it in self.kind.earlier_versions)
        return [self, *(replace(self, kind=kind) for kind in kinds)]

    def __str__(self) -> str:
        where = f"in namespace {self.namespace}" if self.namespace else "in all namespaces"
        return f"{self.kind.plural} {where}"
