"""Finds the deployed resources of a component, and refuses a run that would lose them. No I/O."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain, count

from pic.backend import components
from pic.backend.components import ComponentRecord, StoredComponent
from pic.backend.state import PROVIDER_TYPE, StackState
from pic.core import component_wording
from pic.core.errors import EngineError, RefusedError
from pic.core.json_values import MalformedError, Raw, as_map, as_str
from pic.report import hosts_output
from pic.snapshot import register


@dataclass(frozen=True, slots=True, kw_only=True)
class ComponentState:
    """The part of the stack's state that concerns one component.

    Attributes:
        urn: The URN of the component in this run.
        outputs: Its outputs, as `record` is a part of them.
        children: Its entries in the state.
        state: The same entries, as a stack of pic would have them.
        entries: All entries of the state.
        others: The other components.
    """

    urn: str
    outputs: Raw = field(default_factory=dict)
    record: ComponentRecord | None = None
    children: Sequence[Raw] = ()
    state: StackState = field(default_factory=StackState)
    entries: Sequence[Raw] = ()
    others: Sequence[StoredComponent] = ()

    @property
    def cluster_id(self) -> str:
        """The cluster of its children; empty without any."""
        providers = (child for child in self.children if child.get("type") == PROVIDER_TYPE)
        inputs = (as_map(provider.get("inputs"), "inputs") for provider in providers)
        return next(
            (as_str(provider_inputs.get("clusterIdentifier")) for provider_inputs in inputs), ""
        )

    @property
    def stack_id(self) -> str:
        """The id that its hosts bear, also after a first run that failed; empty without any."""
        registers = register.read(self.state.config_maps).values()
        ids = (
            bucket.stack_id
            for stack_register in registers
            for bucket in stack_register.buckets.values()
        )
        return as_str(self.record.settings.get("stackId")) if self.record else next(ids, "")

    def choose_identity(self, usual: str) -> str:
        """Return its identity. A renamed component keeps its own, so the usual one may be taken."""
        taken = {other.record.identity for other in self.others if other.record}
        free = (
            candidate
            for candidate in chain([usual], (f"{usual}.{n}" for n in count(2)))
            if candidate not in taken
        )
        return self.record.identity if self.record else next(free)


def parse_component_state(urn: str, outputs: Raw, export: Raw | None) -> ComponentState:
    """Return the stored state of a component.

    Args:
        urn: Its URN in this run.
        outputs: Its outputs as the engine has them. They follow an alias, so they name its URN in
            the state.
        export: The state; None if the backend has no such stack.

    Raises:
        EngineError: That is not the state which the engine works on.
    """
    try:
        record = components.parse_record(outputs)
        entries = components.list_resources(export or {})
        found = dict(components.find(entries))
        urns = {urn, record.urn if record else urn}
        own = [found.pop(own_urn) for own_urn in sorted(urns & found.keys())]
        children = [
            child for component in own for child in component.children if not child.get("delete")
        ]
        stored = dict(record.outputs if record else {})
        if hosts_output.NAME in outputs:
            stored[hosts_output.NAME] = outputs[hosts_output.NAME]
        state = components.build_stack_state(children, stored)
    except MalformedError as error:
        raise make_unreadable_error(str(error)) from error
    if export is None or (record and not own):
        raise make_unreadable_error(
            "the state backend that this program finds does not have the stack. Set"
            " PULUMI_BACKEND_URL to the state backend that pulumi uses"
        )
    return ComponentState(
        urn=urn,
        outputs=outputs,
        record=record,
        children=children,
        state=state,
        entries=entries,
        others=[*found.values()],
    )


def make_unreadable_error(reason: str) -> EngineError:
    """Return the error for a state that cannot be read."""
    return EngineError(
        f"pic cannot read the state of this stack, and so changes no host: {reason.rstrip('.')}"
    )


def check_cluster(past: ComponentState, cluster_id: str) -> None:
    """Refuse another cluster than that of the last deployment.

    Raises:
        RefusedError: It is another one.
    """
    if past.cluster_id not in ("", cluster_id):
        raise RefusedError(
            f"This is cluster {cluster_id}, but the hosts of this component belong to cluster"
            f" {past.cluster_id}. Nothing was changed. Check the kubeconfig and context of the"
            " Kubernetes provider. If the old cluster is gone for good, remove its resources from"
            f" the state: pulumi state delete --force --target-dependents '{past.urn}'"
        )


def check_moved(
    past: ComponentState,
    hosts: Collection[str],
    names: Mapping[str, Collection[str]],
    *,
    is_stored: bool,
) -> None:
    """Refuse to go on where the engine would delete this component's hosts under an earlier URN.

    Args:
        past: The stored state of the component.
        hosts: The hosts that it asks for.
        names: The other components of this program, each with the names in its aliases.
        is_stored: Whether this run stores the component even if it fails, as no preview does.

    Raises:
        RefusedError: A component that the program has dropped has this name, or such a host.
    """
    name = past.urn.rpartition("::")[2]
    for other in past.others:
        is_same = other.name == name
        is_aliased = any(other.name in earlier for earlier in names.values())
        if other.name in names or (is_aliased and not is_same):
            continue
        theirs = {components.get_child_name(child).partition("/")[0] for child in other.children}
        shared = sorted(theirs.intersection(hosts))
        if other.children and (is_same or shared):
            raise RefusedError(_describe_moved_component(past, other, shared, is_stored=is_stored))


def _describe_moved_component(
    past: ComponentState, other: StoredComponent, shared: Sequence[str], *, is_stored: bool
) -> str:
    what = f"host {shared[0]}" if shared else "its hosts"
    # A run without a preview has stored the new URN, which the engine prefers to an alias.
    is_stored = is_stored or any(resource.get("urn") == past.urn for resource in past.entries)
    # Without --force, the CLI refuses a protected component.
    forget = f"first run pulumi state delete --force '{past.urn}', which has no host. Then "
    forget = forget if is_stored and not past.children else ""
    renderer = component_wording.get_renderer()
    aliases = renderer.format_assignment("aliases", f'["{other.urn}"]')
    message = (
        f"The state has {what} under another URN, which the engine would delete. Nothing was"
        f" changed.\nIf the component has a new name or parent, {forget}add"
        f" {aliases} to its options.\nTo replace that component, remove it in one run"
        " and add this one in the next."
    )
    if isinstance(renderer, component_wording.Package):
        # The package learns of a program's components one by one.
        message += "\nTo keep both, add that component to dependsOn."
    return message
