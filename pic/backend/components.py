"""Finds each `pic.Exposure` in the state of a user's own stack, with its children. No I/O."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from pic.backend import state as states
from pic.backend.state import STACK_TYPE, StackState
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.model.notices import Ref
from pic.model.resource_types import COMPONENT_TYPE

# The output of a component with its `ComponentRecord`.
OUTPUT = "pic"
FORMAT = 1
# A URN omits the name of its parent. So the name of a child is that of its component, this, and the
# name that it has in a stack of pic.
SEPARATOR = "/"


@dataclass(frozen=True, slots=True)
class ComponentRecord:
    """The record that a deployment of a component leaves for the next one, and for the verbs.

    Attributes:
        urn: The URN of the component at that time.
        identity: Replaces the name of a stack in labels and markers. An alias keeps it.
        settings: Unparsed, as a stack file has them, with `clusterId` and `stackId`.
        sources: The Ingresses and HTTPRoutes that it was given; None if it reads all.
        outputs: The outputs that a stack of pic would have, without `hosts`.
    """

    urn: str
    identity: str
    settings: Raw
    sources: frozenset[Ref] | None = None
    outputs: Raw = field(default_factory=dict)

    @property
    def stored(self) -> Raw:
        """The value of the output `OUTPUT`."""
        listed = sorted(
            f"{source.kind}/{source.namespace}/{source.name}" for source in self.sources or ()
        )
        return {
            "format": FORMAT,
            "urn": self.urn,
            "identity": self.identity,
            "settings": self.settings,
            **({} if self.sources is None else {"sources": listed}),
            "outputs": self.outputs,
        }


@dataclass(frozen=True, slots=True)
class StoredComponent:
    """One component in a state.

    Attributes:
        record: None if no deployment of it has come to its end.
        children: The entries of the state that have it as their parent.
    """

    urn: str
    outputs: Raw
    record: ComponentRecord | None
    children: Sequence[Raw] = ()

    @property
    def name(self) -> str:
        """The first argument of `pic.Exposure`."""
        return self.urn.rpartition("::")[2]


def parse_record(outputs: Raw) -> ComponentRecord | None:
    """Return the record in the outputs of a component; None if they have none.

    Raises:
        MalformedError: It has another shape, or a later pic wrote it.
    """
    stored = as_map(outputs.get(OUTPUT), OUTPUT)
    if not stored:
        return None
    if stored.get("format") != FORMAT:
        raise MalformedError("a later version of pic has deployed it: upgrade pic")
    listed = [as_str(source).split("/") for source in as_list(stored.get("sources"), "sources")]
    if any(len(parts) != 3 for parts in listed):
        raise MalformedError("a source is not Kind/namespace/name")
    sources = frozenset(Ref(kind, namespace, name) for kind, namespace, name in listed)
    return ComponentRecord(
        as_str(stored.get("urn")),
        as_str(stored.get("identity")),
        as_map(stored.get("settings"), "settings"),
        sources if "sources" in stored else None,
        as_map(stored.get("outputs"), "outputs"),
    )


def list_resources(export: Raw) -> list[Raw]:
    """Return the resources in the JSON of `pulumi stack export`.

    Raises:
        MalformedError: It has another shape.
    """
    deployment = as_map(export.get("deployment"), "deployment")
    return [
        as_map(resource, "resource")
        for resource in as_list(deployment.get("resources"), "resources")
    ]


def find(listed: Sequence[Raw]) -> Mapping[str, StoredComponent]:
    """Return the components among the resources of a state, by URN.

    Raises:
        MalformedError: One has another shape.
    """
    found = {}
    for entry in (resource for resource in listed if resource.get("type") == COMPONENT_TYPE):
        urn = as_str(entry.get("urn"))
        outputs = as_map(entry.get("outputs"), "outputs")
        children = [
            child for child in listed if child.get("parent") == urn and get_child_name(child)
        ]
        found[urn] = StoredComponent(urn, outputs, parse_record(outputs), children)
    return found


def build_stack_state(children: Collection[Raw], outputs: Raw) -> StackState:
    """Return the children of a component as the state that a stack of pic would have.

    Raises:
        MalformedError: One has another shape.
    """
    stack = {"urn": _format_urn(STACK_TYPE, "pic"), "type": STACK_TYPE, "outputs": outputs}
    renamed = [
        {
            **child,
            "urn": _format_urn(as_str(child.get("type")), get_child_name(child)),
            "parent": "",
            "provider": "",
        }
        for child in children
    ]
    return states.parse({"deployment": {"resources": [stack, *renamed]}})


def get_child_name(child: Raw) -> str:
    """Return the name that a child has in a stack of pic; empty for a resource of the user."""
    return as_str(child.get("urn")).rpartition("::")[2].partition(SEPARATOR)[2]


def _format_urn(token: str, name: str) -> str:
    return f"urn:pulumi:component::pic::{token}::{name}"
