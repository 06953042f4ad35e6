"""Implements the target `pangolin-api` of a chaos run: a Pangolin that fails and is watched."""

import random
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from dev.chaos import routes, stage
from dev.chaos.attacker import OWN_HOSTS
from dev.chaos.judge import Observation
from dev.chaos.kinds import NAMES, Kinds
from dev.chaos.routes import RouteWitness
from dev.chaos.target import Object, Verdict, format_counts
from dev.chaos.world import DOMAIN, NAMESPACES
from dev.controlplane.api import Api
from dev.pangolin_api import PROFILES, Fault, Moment, Pangolin
from dev.pangolin_api.server import ORG
from pic.model import names
from pic.model.resource_types import PUBLIC_TYPE

# Each with its weight. A request that hangs costs a run 20 s, and a crash ends it.
FAULTS = {
    "reset": (8, Fault("drop")),
    "answer lost": (12, Fault("drop", effect=True)),
    "500 after the effect": (8, Fault("answer", status=500, effect=True)),
    "503": (4, Fault("answer", status=503)),
    "429": (4, Fault("answer", status=429, headers={"Retry-After": "1"})),
    "404 of a proxy": (2, Fault("answer", status=404, body="<html>not found</html>")),
    "crash": (2, Fault("die", effect=True)),
    "hang": (1, Fault("hang", effect=True)),
}
# A fault hits one of so many next requests, and so many faults wait for theirs.
NEXT_REQUESTS, WAITING = 100, 4
# With each fault, so large a share of the other kinds changes, and so often they grow.
GENERATIONS, CHANGING, GROWING = 5, 0.03, 0.1
# These hosts have no judge, or one of their own.
_OTHERS = (*OWN_HOSTS, *NAMES)


@dataclass(frozen=True)
class Published:
    """The target `pangolin-api`: resources in Pangolin itself.

    Attributes:
        counts: How many faults were injected, by kind.
    """

    pangolin: Pangolin
    witness: RouteWitness
    kinds: Kinds
    rng: random.Random
    counts: Counter[str] = field(default_factory=Counter)

    def settings(self) -> Mapping[str, object]:
        """Return the targets, the organisation and its site."""
        return {
            "targets": ["pangolin-api", "pihole"],
            "pangolinUrl": self.pangolin.url,
            "pangolinOrg": ORG,
            "defaultTunnel": "home",
            **self.kinds.settings,
        }

    def environment(self) -> Mapping[str, str]:
        """Return the key."""
        return {"PANGOLIN_API_KEY": self.pangolin.key}

    def populate(self) -> None:
        """Create the first locks, ports, private hosts and take-overs."""
        self.kinds.grow()

    def is_settled(self, blocked: set[str]) -> bool:
        """Say whether they are published as they ask, but for these hosts."""
        return self.kinds.retry_writes() and blocked.issuperset(self.kinds.unlike())

    def spoil(self) -> None:
        """Start Pangolin if it has crashed, change these, and let some next requests fail."""
        self._revive()
        if self.kinds.changes and self.rng.random() < GROWING:
            self.kinds.grow()
        self.kinds.change(CHANGING)
        weights = [weight for weight, _ in FAULTS.values()]
        missing = WAITING - len(self.pangolin.faults_left)
        for name in self.rng.choices(list(FAULTS), weights, k=missing):
            self.counts[name] += 1
            self.pangolin.inject(replace(FAULTS[name][1], skip=self.rng.randrange(NEXT_REQUESTS)))

    def mend(self) -> None:
        """Take back the faults that have hit no request, and let Pangolin run."""
        kinds = [replace(fault, skip=0) for fault in self.pangolin.faults_left]
        self.counts.subtract({name: kinds.count(fault) for name, (_, fault) in FAULTS.items()})
        self.pangolin.heal()
        self._revive()

    def _revive(self) -> None:
        if not self.pangolin.alive:
            self.pangolin.restart()

    def loot(self) -> list[Object]:
        """Return the objects that this stack would have made for an operator."""
        # A port is no host, and what a person has made belongs to whoever claims it first.
        return [
            _object(host, namespace)
            for host, served in self.witness.live.items()
            for namespace in routes.namespaces(served).intersection(NAMESPACES)
            if ":" not in host
        ]

    def live_hosts(self) -> list[str]:
        """Return the host of each resource, also of one without a route."""
        hosts = (row["fullDomain"] for row in list(self.pangolin.store.resources.values()))
        return sorted(host for host in hosts if host and not host.startswith(_OTHERS))

    def remembers(self, resource: Object) -> bool:
        """Say whether it is a public resource."""
        host = resource["urn"].rpartition("::")[2]
        return resource["type"] == PUBLIC_TYPE and not host.startswith(_OTHERS)

    def last_change(self) -> float:
        """Return when a route last changed."""
        events = reversed(self.witness.history)
        return next((it.at for it in events if not it.host.startswith(OWN_HOSTS)), 0.0)

    def verdict(self, history: Sequence[Observation]) -> Verdict:
        """Judge the routes after every request."""
        judged = routes.judge(
            (it for it in history if not it.name.startswith(NAMES)),
            (it for it in self.witness.history if not it.host.startswith(NAMES)),
        )
        kinds = self.kinds.judge
        version = ".".join(map(str, self.pangolin.version))
        seen = [
            f"faults of Pangolin {version}: {self.counts.total()} ({format_counts(+self.counts)})",
            f"routes seen after {self.witness.moments} requests, {len(self.pangolin.writes)} of"
            f" them writes; changes of routes {len(self.witness.history)}",
            f"locks, ports, sites, private and taken over: {len(kinds.promises)} hosts, changes"
            f" {sum(self.kinds.changes.values())}, moments blocked for a rotation {kinds.blocked}",
        ]
        errors: dict[str, Sequence[object]] = {
            "moments open": [*judged.opened, *kinds.opened],
            "moments unreachable": [*judged.unreachable, *kinds.lost],
            "moments misled": [*judged.misled, *kinds.doubled],
            "not as asked in the end": [*judged.unlike, *self.kinds.unlike()],
        }
        return Verdict(seen, errors)


@contextmanager
def published(api: Api, rng: random.Random) -> Iterator[Published]:
    """Run a Pangolin of any profile. Some of them accept a second resource for a host."""
    witness = RouteWitness()
    with Pangolin(version=rng.choice(PROFILES), licensed=True) as pangolin:
        pangolin.store.domain(ORG, DOMAIN)
        kinds = Kinds(api, pangolin, stage.HOME, DOMAIN, rng, GENERATIONS)

        def watch(moment: Moment) -> None:
            witness(moment)
            kinds.judge(moment)

        pangolin.watch = watch
        with kinds.reporting():
            yield Published(pangolin, witness, kinds, rng)


def _object(host: str, namespace: str) -> Object:
    labels = names.make_labels(f"pic.{stage.STACK}", namespace, "web", "uid", stage.STACK_ID)
    return {
        "metadata": {
            "name": names.make_object_name(namespace, "web", host),
            "labels": dict(labels),
        },
        "spec": {
            "name": host,
            "protocol": "http",
            "tunnelRef": {"name": "default"},
            "httpConfig": {"subdomain": host.removesuffix(f".{DOMAIN}"), "domainName": DOMAIN},
        },
    }
