"""Says what a chaos run needs of the target that publishes hosts, and implements `pangolin`."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple, Protocol

from dev.chaos import judge, stage
from dev.chaos.judge import HOSTILE, Observation
from dev.controlplane.api import Api

type Object = dict[str, Any]


class Verdict(NamedTuple):
    """What was seen, as lines of the report, and the errors by their title."""

    seen: Sequence[str]
    errors: Mapping[str, Sequence[object]]


class Target(Protocol):
    """Where pic publishes hosts. No method returns the hosts of the attacker."""

    def settings(self) -> Mapping[str, object]:
        """Return the settings of the stack that choose the target."""

    def environment(self) -> Mapping[str, str]:
        """Return the variables that pic needs for it."""

    def populate(self) -> None:
        """Create the sources that only this target can publish."""

    def is_settled(self, blocked: set[str]) -> bool:
        """Say whether these are published as they ask, but for hosts with an attacker's object."""

    def spoil(self) -> None:
        """Let something fail soon."""

    def mend(self) -> None:
        """Let nothing fail any more."""

    def loot(self) -> list[Object]:
        """Return a PangolinResource for each live host, which the attacker may copy."""

    def live_hosts(self) -> list[str]:
        """Return the live hosts, sorted; one that exists twice is listed twice."""

    def remembers(self, resource: Object) -> bool:
        """Say whether a resource in the state of the engine stands for a host."""

    def last_change(self) -> float:
        """Return when a host last changed outside the cluster, by a steady clock."""

    def verdict(self, history: Sequence[Observation]) -> Verdict:
        """Judge the whole run, given what happened in the cluster."""


@dataclass(frozen=True)
class Objects:
    """The target `pangolin`: objects in the cluster."""

    api: Api

    def settings(self) -> Mapping[str, object]:
        """Return the targets, and where the tunnel is."""
        return {"targets": ["pangolin", "pihole"], "tunnelNamespace": stage.HOME}

    def environment(self) -> Mapping[str, str]:
        """Return nothing: the kubeconfig is enough."""
        return {}

    def populate(self) -> None:
        """Do nothing: every target can publish what this one can."""

    def is_settled(self, blocked: set[str]) -> bool:
        """Say yes, since there are no such sources."""
        del blocked
        return True

    def spoil(self) -> None:
        """Do nothing: the API server fails for every target."""

    def mend(self) -> None:
        """Do nothing, as `spoil` does."""

    def loot(self) -> list[Object]:
        """Return the live objects."""
        return stage.live_objects(self.api)

    def live_hosts(self) -> list[str]:
        """Return the host of each live object."""
        return sorted(item["spec"]["name"] for item in stage.live_objects(self.api))

    def remembers(self, resource: Object) -> bool:
        """Say whether it is a PangolinResource."""
        is_object: bool = resource["type"].endswith(":PangolinResource")
        return is_object and resource["inputs"]["metadata"]["namespace"] != HOSTILE

    def last_change(self) -> float:
        """Return the beginning of time: nothing is outside the cluster."""
        return 0.0

    def verdict(self, history: Sequence[Observation]) -> Verdict:
        """Judge every change of the objects."""
        judged = judge.judge(history)
        seen = f"deletions seen: {judged.deletions}, {judged.collected} of them with their Ingress"
        errors: dict[str, Sequence[object]] = {
            "lost": judged.lost,
            "wrongly exposed": judged.exposed,
            "wrongly removed": judged.wrong,
            "weakened": judged.weakened,
            "left over": judged.extra,
        }
        return Verdict([seen], errors)


def format_counts(counts: Mapping[str, int]) -> str:
    """Return counts as text."""
    return ", ".join(f"{name} {count}" for name, count in sorted(counts.items())) or "none"
