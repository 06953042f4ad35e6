"""Describes the two kinds of live host, so that other code need not tell them apart. No I/O."""

from dataclasses import dataclass

from pic.model.operators import Schema


@dataclass(frozen=True, slots=True)
class HostKind:
    """The kind of resource that a target makes for a host, and the phrases of reports about it.

    Attributes:
        target: The target that a review without settings says that it assumes.
        name: Its name in a notice.
        object_kind: The kind of its object in the cluster; empty if it has none.
        place: Where it is, as a template for its namespace and name.
        tunnel: The term for its connection to the backends. Every text about a host takes the
            word from here. Names in JSON, settings and annotations say `tunnel` for both kinds.
        exists: Says that it is there and has no problem.
        absent: Says that a host has none.
        unfinished: The advice if it stays unfinished; empty if the target gives its own.
        removed: Says how a host ends when pic removes it.
        deleted: Says that it was gone before a run wanted to delete it.
        schema: Its capabilities; None if a CRD or `pic:resourceSchema` gives them.
        moves_in_place: Whether only the register has its namespace, so that a move is an update.
        unpublishes: Whether its deletion takes the host offline, at once and for certain.
    """

    target: str
    name: str
    object_kind: str
    place: str
    tunnel: str
    exists: str
    absent: str
    unfinished: str
    removed: str
    deleted: str
    schema: Schema | None = None
    moves_in_place: bool = False
    unpublishes: bool = False


# Pangolin itself has no CRD that could lack something.
SCHEMA_API = Schema(
    subdomain_optional=True,
    access=True,
    h2c=True,
    routes_by_path=True,
    namespaced=False,
    partial_list=True,
)
OF_OPERATOR = HostKind(
    target="the defaults",
    name="PangolinResource",
    object_kind="PangolinResource",
    place="{}/{}",
    tunnel="tunnel",
    exists="the operator reports it as ready",
    absent="the host has no PangolinResource",
    unfinished="Check that the Pangolin operator runs, and read its log",
    removed="is removed",  # Pangolin may go on serving the host.
    deleted="its object was deleted",
)
IN_PANGOLIN = HostKind(
    target="the Integration API",
    name="Resource",
    object_kind="",
    place="namespace {}",
    tunnel="site",
    exists="it exists in Pangolin",
    absent="Pangolin has no resource for the host",
    unfinished="",
    removed="goes offline",
    deleted="its resource was gone",
    schema=SCHEMA_API,
    moves_in_place=True,
    unpublishes=True,
)
