"""Parses the state of a stack from the JSON of `pulumi stack export`."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pic.backend import obstacles
from pic.backend.obstacles import Obstacles
from pic.core.json_values import Raw, mapping, sequence, text
from pic.model import names
from pic.model.names import BUCKET_TYPE
from pic.model.plan import (
    CREDENTIAL_IDS,
    KIND,
    OBJECT,
    PUBLIC_TYPE,
    RECORD_TYPE,
    REPAIRS,
    UNCLAIMED,
)
from pic.model.resource_id import NO_ID, ResourceId

STACK_TYPE = obstacles.STACK_TYPE
_REPLACING = frozenset({"pendingReplacement", "taint"})
PROVIDER_TYPE = "pulumi:providers:kubernetes"


@dataclass(frozen=True, slots=True)
class StateResource:
    """A PangolinResource in the state, or a resource in Pangolin itself.

    Attributes:
        urn: The name of the resource in the engine.
        key: Namespace and name of its object, or of what the register calls its host.
        inputs: The object as the last deployment declared it.
        pangolin_id: The id that Pangolin knows it by; `NO_ID` if only an operator knows that.
        imported: Whether it was declared as something that is live already.
        credential_ids: The id that each lock had when pic wrote it.
        unclaimed: Whether others made it, and no update has succeeded since its import.
        stamps: The version of the Secret from which each of those locks was written.
        repairs: Its count of repairs; empty if its last update was none.
    """

    urn: str
    key: tuple[str, str]
    inputs: Raw
    pangolin_id: ResourceId = NO_ID
    imported: bool = field(default=False, compare=False)
    credential_ids: Raw = field(default_factory=dict, compare=False)
    unclaimed: bool = field(default=False, compare=False)
    stamps: Raw = field(default_factory=dict, compare=False)
    repairs: str = field(default="", compare=False)

    @property
    def identity(self) -> ResourceId | tuple[str, str]:
        """The same as that of its live resource."""
        return self.pangolin_id or self.key


@dataclass(frozen=True, slots=True)
class StateRecord:
    """A DNS record in the state.

    Attributes:
        urn: The name of the resource in the engine.
        host: As the last deployment declared it, like `ip`.
    """

    urn: str
    host: str
    ip: str
    marker: str = ""


@dataclass(frozen=True, slots=True)
class StackState:
    """The state of a stack: its resources, outputs and records.

    Attributes:
        resources: By host.
        records: By id, such as `app.example.com/A`.
        buckets: The URN of the ConfigMap of each bucket of the register, by its digit.
        contexts: The contexts of a kubeconfig that the Kubernetes providers name.
        inputs: What the last deployment declared, of all resources, by URN.
        engine: The version of the CLI that wrote it.
        is_settled: Whether the engine has no replacement or operation left to finish.
        unfinished: The URNs whose last change failed half way. The engine updates them again,
            even with the same inputs.
        tainted: The URNs that `pulumi state taint` has marked for replacement.
        pending: How many operations a killed run has begun, and not ended; 0 if one of them is
            about a resource of others, which only the user can judge.
        obstacles: What keeps pic from running the engine on it. Resources of others are in
            `inputs` too, and nowhere else.
    """

    resources: Mapping[str, StateResource] = field(default_factory=dict)
    outputs: Raw = field(default_factory=dict)
    records: Mapping[str, StateRecord] = field(default_factory=dict)
    buckets: Mapping[str, str] = field(default_factory=dict)
    contexts: frozenset[str] = frozenset()
    inputs: Mapping[str, object] = field(default_factory=dict, compare=False)
    engine: str = field(default="", compare=False)
    is_settled: bool = field(default=False, compare=False)
    obstacles: Obstacles = field(default=Obstacles(), compare=False)
    pending: int = field(default=0, compare=False)
    unfinished: frozenset[str] = field(default=frozenset(), compare=False)
    tainted: frozenset[str] = frozenset()

    @property
    def objects(self) -> dict[str, StateResource]:
        """The hosts that are PangolinResources, by Pulumi name."""
        return {name: it for name, it in self.resources.items() if not it.pangolin_id}

    @property
    def config_maps(self) -> list[Raw]:
        """The ConfigMaps of the register, as the last deployment declared them."""
        return [mapping(self.inputs.get(urn), "inputs") for urn in self.buckets.values()]

    def label_of(self, bucket: str) -> str:
        """Return the stack label of the ConfigMap with this URN."""
        metadata = mapping(mapping(self.inputs.get(bucket), "inputs").get("metadata"), "metadata")
        return text(mapping(metadata.get("labels"), "labels").get(names.STACK_LABEL))

    def former_label(self, *own: str) -> str:
        """Return the stack label that the register in this state has, unless it is one of these.

        `pulumi stack rename` keeps the state, so that is the label from before a rename. Only
        hosts bear it: DNS records are known by the id of the stack.
        """
        labels = set(map(self.label_of, self.buckets.values())) - {""}
        return min(labels, default="") if self.resources and labels.isdisjoint(own) else ""

    @property
    def unmarked_hosts(self) -> frozenset[str]:
        """The hosts of the records that pic made without a marker of the stack."""
        return frozenset(record.host for record in self.records.values() if not record.marker)

    @property
    def identities(self) -> frozenset[ResourceId | tuple[str, str]]:
        """What all resources are known by: an id in Pangolin, or namespace and name."""
        return frozenset(resource.identity for resource in self.resources.values())


def read(export: Raw) -> StackState:
    """Read the JSON of an export; a stack that was never deployed has an empty state.

    Raises:
        MalformedError: It has another shape.
    """
    deployment = mapping(export.get("deployment") or {}, "deployment")
    listed = sequence(deployment.get("resources") or [], "resources")
    # A resource that waits for its deletion has a successor with the same URN, so it is left out.
    entries = [entry for item in listed if not (entry := mapping(item, "resource")).get("delete")]
    found = obstacles.of([mapping(item, "resource") for item in listed])
    foreign = frozenset(found.resources)
    own = [entry for entry in entries if entry.get("urn") not in foreign]
    resources = {
        text(entry.get("urn")).rpartition("::")[2]: _resource(entry)
        for entry in own
        if text(entry.get("type")).endswith(f":{KIND}") or entry.get("type") == PUBLIC_TYPE
    }
    records = {
        text(entry.get("id")): _record(entry) for entry in own if entry.get("type") == RECORD_TYPE
    }
    stack = next((entry for entry in entries if entry.get("type") == STACK_TYPE), {})
    urns = [text(entry.get("urn")) for entry in own if entry.get("type") == BUCKET_TYPE]
    return StackState(
        resources,
        obstacles.outputs_of(stack),
        records,
        buckets={urn.rpartition("-")[2]: urn for urn in urns},
        contexts=frozenset(_contexts(listed)),
        inputs={text(entry.get("urn")): entry.get("inputs") for entry in entries},
        engine=text(mapping(deployment.get("manifest"), "manifest").get("version")).lstrip("v"),
        is_settled=len(entries) == len(listed)
        and not deployment.get("pending_operations")
        and all(map(_REPLACING.isdisjoint, entries)),
        obstacles=found,
        pending=_pending(deployment, entries),
        unfinished=frozenset(text(it.get("urn")) for it in entries if it.get("initErrors")),
        tainted=frozenset(text(it.get("urn")) for it in own if it.get("taint")),
    )


def _pending(deployment: Raw, entries: Sequence[Raw]) -> int:
    operations = sequence(deployment.get("pending_operations") or [], "pending_operations")
    begun = [mapping(mapping(it, "operation").get("resource"), "resource") for it in operations]
    return 0 if not begun or obstacles.of([*entries, *begun]).resources else len(begun)


def without(exported: Raw, urns: Collection[str]) -> Raw:
    """Return an export of a state without some resources.

    Raises:
        MalformedError: It has another shape.
    """
    deployment = mapping(exported.get("deployment"), "deployment")
    listed = sequence(deployment.get("resources"), "resources")
    left = [it for it in listed if mapping(it, "resource").get("urn") not in urns]
    return {**exported, "deployment": {**deployment, "resources": left}}


def _contexts(listed: Sequence[object]) -> Iterator[str]:
    # A provider that waits for its deletion still deletes the objects that it had created.
    for item in listed:
        entry = mapping(item, "resource")
        if entry.get("type") == PROVIDER_TYPE:
            inputs = mapping(entry.get("inputs") or {}, "inputs")
            if name := text(inputs.get("context")):
                yield name


def _record(entry: Raw) -> StateRecord:
    outputs = mapping(entry.get("outputs") or {}, "outputs")
    host = text(outputs.get("host"))
    ip = text(outputs.get("ip"))
    return StateRecord(text(entry.get("urn")), host, ip, text(outputs.get("marker")))


def _resource(entry: Raw) -> StateResource:
    inputs = mapping(entry.get("inputs") or {}, "inputs")
    is_public = entry.get("type") == PUBLIC_TYPE
    number = text(entry.get("id"))
    name = text(inputs.get(OBJECT)) if is_public else number
    has_id = is_public and number.removeprefix("-").isdecimal()
    pangolin_id = ResourceId(number) if has_id else NO_ID
    namespace, _, name = name.partition("/")
    outputs = mapping(entry.get("outputs"), "outputs") if is_public else {}
    return StateResource(
        *(text(entry.get("urn")), (namespace, name), inputs, pangolin_id),
        imported=bool(entry.get("importID")),
        credential_ids=mapping(outputs.get(CREDENTIAL_IDS), CREDENTIAL_IDS),
        unclaimed=bool(outputs.get(UNCLAIMED)),
        stamps=mapping(outputs.get("locks"), "locks"),
        repairs=text(outputs.get(REPAIRS)),
    )
