"""Finds the obstacles to running the engine on a state: parts of others, and damage. No I/O.

The verbs of pic give the engine pic's program in place of the project's `__main__.py`. So the
engine would delete whatever else that file has declared, and drop its outputs.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from pic.core import wording
from pic.core.errors import EngineError, RefusedError
from pic.core.json_values import Raw, as_map, as_str
from pic.core.remedies import Deploy
from pic.model import names
from pic.model.names import BUCKET_TYPE, make_bucket_name
from pic.model.resource_types import API_VERSION, KIND, OBJECT, PUBLIC_TYPE, RECORD_TYPE

STACK_TYPE = "pulumi:pulumi:Stack"
# Pulumi does not display an output whose name begins with two underscores.
INTERNAL = "__internal"
# The outputs that any release has exported, directly or inside `INTERNAL`. A name must stay here
# when pic no longer writes it.
OUTPUTS = frozenset(
    {
        "deepRead",
        "deployed",
        "digest",
        "held",
        "hosts",
        "means",
        "register",
        "registerCopy",
        "resources",
        "targetedSince",
        "told",
        "warning",
    }
)
MOST_NAMED = 20
_OBJECT_TYPE = f"kubernetes:{API_VERSION}:{KIND}"
_PROVIDER = "pulumi:providers:"
# How the URN of each provider of pic ends, and an input that pic always gives it.
_PROVIDERS = {
    f"::{_PROVIDER}kubernetes::cluster": "clusterIdentifier",
    f"::{_PROVIDER}pangolin::pangolin": "org",
    f"::{_PROVIDER}pihole::pihole": "clusterId",
}
_BUCKET = f"::{BUCKET_TYPE}::{make_bucket_name('(?:[0-9a-f]|org)')}"
_BOOKKEEPING = "|".join([f'::{STACK_TYPE}::[^"]*', _BUCKET, *_PROVIDERS])
_HOSTS = "|".join(
    f'::{re.escape(resource_type)}::[^"]*'
    for resource_type in (_OBJECT_TYPE, PUBLIC_TYPE, RECORD_TYPE)
)
_OTHER_URN = f'"urn":\\s*"urn:pulumi:[^:]*::[^:]*(?=::)(?!(?:{_BOOKKEEPING}|{_HOSTS})")'.encode()
# The CLI follows the first with a report for its makers, and a stack trace.
_DAMAGED = "snapshot integrity"
_UNREADABLE = "failed to load checkpoint"
# The error messages of the decoders of a plain and of a compressed file.
_NOT_WHOLE = re.compile(r"json|\bEOF\b|invalid (character|header|input)|gzip:", re.IGNORECASE)
_UNWRITABLE = re.compile(
    r"(?:blob \(key .*\): |\d\) (?=.*/\.pulumi/locks/))"
    r"(.*: (?:permission denied|read-only file system|no space left on device))"
)
KEY_VARIABLES = "PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE"


@dataclass(frozen=True, slots=True)
class Obstacles:
    """The parts of a state that keep pic from running the engine on it.

    Attributes:
        resources: The URNs of the resources that pic does not declare.
        outputs: The names of the outputs that pic does not export.
        damage: Why the engine refuses the state; empty if pic sees no reason.
    """

    resources: tuple[str, ...] = ()
    outputs: tuple[str, ...] = ()
    damage: str = ""

    @property
    def foreign(self) -> tuple[str, ...]:
        """A description of each resource and output that pic does not declare."""
        resources = (" ".join(urn.split("::", 3)[2:]) for urn in self.resources)
        return (*resources, *(f"output {name}" for name in self.outputs))

    def require_none(self, stack: str) -> None:
        """Refuse a stack with any obstacle.

        Raises:
            RefusedError: The state has resources or outputs that pic does not declare.
            EngineError: It is damaged.
        """
        if foreign := self.foreign:
            more = [f"and {len(foreign) - MOST_NAMED} more"] if foreign[MOST_NAMED:] else []
            listed = "".join(f"\n  {name}" for name in (*foreign[:MOST_NAMED], *more))
            raise RefusedError(
                f"The state of stack {stack} has resources that pic does not declare:{listed}\npic"
                " runs its own program in place of __main__.py, so the engine would delete those"
                " resources. Nothing was changed. Deploy such a stack with pulumi up --stack"
                f" {stack}, or move your own resources to another project (docs/commands.md)."
            )
        if self.damage:
            raise EngineError(": ".join(describe_damage(stack, self.damage)))


def flatten_outputs(stack: Raw) -> Raw:
    """Return the outputs of a stack's entry in a state, with the internal ones among the others."""
    outputs = dict(as_map(stack.get("outputs"), "outputs"))
    outputs.update(as_map(outputs.pop(INTERNAL, None), INTERNAL))
    return outputs


def find(entries: Sequence[Raw]) -> Obstacles:
    """Return the obstacles among the resources of a state."""
    stack = next((entry for entry in entries if entry.get("type") == STACK_TYPE), {})
    return Obstacles(
        tuple(sorted(set(_find_foreign_urns(entries)))),
        tuple(sorted(flatten_outputs(stack).keys() - OUTPUTS)),
        next(_find_damage(entries), ""),
    )


def is_plain(content: bytes, outputs: Raw) -> bool:
    """Say whether the file of a state has only names of pic, without decoding its hosts."""
    return outputs.keys() <= OUTPUTS and not re.search(_OTHER_URN, content)


def is_bookkeeping(urn: str) -> bool:
    """Say whether a URN is that of the stack, of a provider of pic, or of the register."""
    return bool(re.search(f"(?:{_BOOKKEEPING})$", urn))


def describe_damage(stack: str, cause: str) -> tuple[str, str]:
    """Return the problem and the remedy for a state that the engine can repair."""
    return (
        f"the state of stack {stack} is damaged ({cause})",
        f"run pulumi state repair --stack {stack} --yes, which changes nothing that is live, and"
        " then run pic again",
    )


def describe_rename(stack: str, label: str) -> tuple[str, str]:
    """Return the problem and the remedy for a stack whose state has an earlier stack label."""
    earlier = label.partition(".")[2]
    return (
        f"stack {stack} was renamed from {earlier}, and its hosts still carry the old name",
        f"run pulumi config set --stack {stack} {wording.name_setting('adoptFrom')} {earlier},"
        " and then deploy again (docs/state.md)",
    )


def diagnose_complaint(stack: str, complaint: str) -> tuple[str, str] | None:
    """Return the problem and the remedy, if the CLI complains about a state or its key."""
    stack = stack.rpartition("/")[2]
    if "incorrect passphrase" in complaint:
        return (
            "the passphrase is wrong for this stack",
            f"set {KEY_VARIABLES} to the passphrase that the stack was made with. If nobody has it"
            " any more, remove the line encryptionsalt from the stack file, and deploy with a new"
            " one (docs/state.md)",
        )
    if "PULUMI_ACCESS_TOKEN must be set" in complaint:
        return (
            "Pulumi is not logged in to a state backend",
            "set PULUMI_BACKEND_URL, or backend.url in Pulumi.yaml, to the place of the state. For"
            " Pulumi Cloud, run pulumi login or set PULUMI_ACCESS_TOKEN (docs/state.md)",
        )
    if missing := re.search(r"unable to open state directory.*no such file.*", complaint):
        return (
            f"the folder of the state does not exist ({missing[0].strip()})",
            (
                "check the state backend in Pulumi.yaml or PULUMI_BACKEND_URL. If the state is"
                " lost, create the folder again (mkdir state, by default), and"
                f" {wording.advise(Deploy())}, which finds the live hosts (docs/state.md)"
            ),
        )
    if unwritable := _UNWRITABLE.search(complaint):
        return (
            f"pic cannot use the folder of the state ({unwritable[1]})",
            "give the user of pic write access to that folder or volume, and check its free space",
        )
    return _diagnose_damage(stack, complaint)


def _diagnose_damage(stack: str, complaint: str) -> tuple[str, str] | None:
    if _DAMAGED in complaint:
        return describe_damage(stack, "it fails the integrity check of Pulumi")
    if _UNREADABLE in complaint and _NOT_WHOLE.search(complaint):
        return (
            f"the state of stack {stack} is damaged (its file is incomplete)",
            (
                f"move .pulumi/stacks/pic/{stack}.json out of the state backend, and"
                f" {wording.advise(Deploy())}, which finds the live hosts again (docs/state.md)"
            ),
        )
    return None


def _find_foreign_urns(entries: Sequence[Raw]) -> Iterator[str]:
    providers = set(filter(None, map(_get_own_provider_urn, entries)))
    for entry in entries:
        urn = as_str(entry.get("urn"))
        kind = as_str(entry.get("type"))
        if kind.startswith(_PROVIDER):
            # The engine makes a default provider by itself. Its resources are foreign anyway.
            if urn not in providers and not re.search(r"::default(_\d.*)?$", urn):
                yield urn
        elif kind != STACK_TYPE and not _is_declared(entry, providers):
            yield urn


def _get_own_provider_urn(entry: Raw) -> str:
    """Return the URN of a provider of pic; empty for anything else."""
    urn = as_str(entry.get("urn"))
    inputs = as_map(entry.get("inputs"), "inputs")
    return (
        urn if any(urn.endswith(end) and key in inputs for end, key in _PROVIDERS.items()) else ""
    )


def _is_declared(entry: Raw, providers: Collection[str]) -> bool:
    """Say whether pic declared a resource. The type proves nothing: any program may use it."""
    urn = as_str(entry.get("urn"))
    kind = entry.get("type")
    if kind not in (_OBJECT_TYPE, PUBLIC_TYPE, RECORD_TYPE) and not is_bookkeeping(urn):
        return False
    provider = _get_provider_urn(entry)
    return not provider or (provider in providers and (is_bookkeeping(urn) or _is_marked(entry)))


def _is_marked(entry: Raw) -> bool:
    """Say whether a host or a record has the hooks of pic, or else the form that pic gives it."""
    inputs = as_map(entry.get("inputs"), "inputs")
    labels = as_map(as_map(inputs.get("metadata"), "metadata").get("labels"), "labels")
    return (
        "pic:" in str(entry.get("resourceHooks")) or names.STACK_LABEL in labels or OBJECT in inputs
    )


def _get_provider_urn(entry: Raw) -> str:
    # A reference ends with the id of the provider.
    return as_str(entry.get("provider")).rpartition("::")[0]


def _find_damage(entries: Sequence[Raw]) -> Iterator[str]:
    """Yield a cause for each resource whose parent is gone, as after a failed destroy."""
    urns = {"", *(as_str(entry.get("urn")) for entry in entries)}
    for entry in entries:
        if as_str(entry.get("parent")) not in urns:
            yield f"it lacks the parent of {as_str(entry.get('urn')).rpartition('::')[2]}"
