"""Records a deployment of a release that uses every kind of access, with changes that wait.

    python -m tests.engine.full_deployments COMMIT TARGET

writes tests/releases/COMMIT/full-TARGET, which `tests.support.released` serves again:

- `stack.yaml`, `checkpoint.json`, `snapshot.json`: as the release wrote them.
- `world.json`: the cluster's objects with the register, Pi-hole's lines, the writes to Pangolin.
- `diff.json`: what the release said of it, with every digest that waits.
- `acknowledged.json`: what the release would do with each of these digests.
- `watcher.json`, `failed.json`, `workflows.json`, `pod.json`: what `release_sequels` adds.
"""

import base64
import json
import re
import shutil
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pic.model.access_control.secrets import LABEL
from pic.model.names import BUCKET_LABEL
from tests.engine import release_sequels
from tests.engine.deployments import (
    DNS,
    RELEASES,
    World,
    checkpoint_of,
    running,
    write_json,
    writes_to,
)
from tests.engine.records import IP
from tests.support.hand_made import HandMade
from tests.support.pangolin_client import client_of
from tests.support.released import COLLECTIONS, PROVIDER, USER, effect, pangolin_for

Kinds = Mapping[str, tuple[str, str]]

PREFIX = "pangolin.ingress.k8s.io/"
SSO, BLOCK = {"sso": "true"}, {"block-access": "true"}
PASSWORD, PIN = {"password-secret-ref": "door"}, {"pincode-secret-ref": "door"}
PRIVATE = {"visibility": "private", "sso-roles": "Devs"}
DOOR = {"username": "visitor", "password": "open sesame", "pincode": "246810"}

# The annotations of each host, by its first label.
STAYING = {"web": {}, "admin": SSO, "closed": BLOCK}
STAYING_IN_API = {
    "password": PASSWORD,
    "pin": PIN,
    "basic": {"basic-auth-secret-ref": "door"},
    "rules": {"rules": "- allow cidr 10.0.0.0/8\n- deny path /*"},
    "places": {"rules": "- deny region 142\n- deny country-is-not DE\n- deny path admin/*"},
    "provider": {"sso-provider": PROVIDER},
    "roles": {"sso-roles": "Devs, Ops", "sso-users": USER},
    "emails": {"whitelist-emails": "*@example.org"},
    "private": PRIVATE,
    "sites": {"tunnel-name": "home, office"},
    "taken": SSO,
}
# As they are deployed, and as they are asked for in the end.
WEAKENED = {"no-login": (SSO, {}), "no-block": (BLOCK, {}), "neither": (SSO | BLOCK, {})}
WEAKENED_IN_API = {
    "no-password": (PASSWORD, {}),
    "more-methods": (SSO, SSO | PIN),
    "more-roles": ({"sso-roles": "Devs"}, {"sso-roles": "Devs, Ops"}),
    "more-users": (SSO, {"sso-users": USER}),
    "more-emails": ({"whitelist-emails": USER}, {"whitelist-emails": "*@example.org"}),
    "new-allow": (SSO, SSO | {"rules": "- allow path /status/*"}),
    "no-deny": ({"rules": "- deny path /admin/*"}, {}),
    "not-private": (PRIVATE, {}),
}


class _History:
    """Leads a stack through the runs after which a change of each verdict waits."""

    def __init__(self, old: World, target: str) -> None:
        self.old, self.stage, self.direct = old, old.stage, target == "pangolin-api"
        self.home = self.stage.name
        self.team, self.unlisted = self.stage.add_namespace(), self.stage.add_namespace()
        self.weakened = WEAKENED | (WEAKENED_IN_API if self.direct else {})
        # More than the 30 % of all hosts that a run may always lead elsewhere.
        self.fleet = [f"fleet-{number}" for number in range(19 if self.direct else 8)]
        self.stage.settings(targets=[target, "pihole"], piholeUrl=old.pihole.url, piholeTargetIp=IP)

    def ask(self, word: str, options: dict[str, str], namespace: str = "") -> None:
        annotations = {f"{PREFIX}{key}": value for key, value in options.items()}
        has_record = word in ("web", "admin", "moved", "removed", "outside")
        spec = self.stage.ingress(
            word, word, namespace=namespace, annotations=annotations | (DNS if has_record else {})
        )["spec"]
        # From 0.6.0 on, a new public host is held if it shares a backend with one of these hosts,
        # which have a password from the dashboard.
        if word in ("taken", "guarded", "remembered"):
            self.stage.cluster.apply("Service", self.home, word, {"ports": [{"port": 80}]})
            spec["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = word
            self.stage.cluster.patch("Ingress", self.home, word, {"spec": spec})

    def ports(self, namespace: str, ports: str) -> None:
        spec = {"ports": [{"name": "sql", "port": 5432}]}
        self.stage.cluster.apply("Service", namespace, "db", spec, {f"{PREFIX}tcp-ports": ports})

    def up(self, code: int, *flags: str) -> None:
        run = self.stage.pic("up", *flags)
        assert run.code == code, run

    def deploy(self) -> None:
        for word, options in (STAYING | (STAYING_IN_API if self.direct else {})).items():
            self.ask(word, options)
        for word, (before, _) in self.weakened.items():
            self.ask(word, before)
        for word in ("departed", "moved", "contested", "removed", "arrived"):
            self.ask(word, SSO)
        self.ask("returned", PASSWORD if self.direct else SSO)
        self.ask("outside", {}, self.unlisted)
        self.stage.ingress("fleet", *self.fleet)
        self._prepare_controller()
        if self.direct:
            self._prepare_pangolin()
            self.ask("guarded", {})
            self.ask("remembered", {})
        self.up(0, *(["--config", f"takeOver={self.stage.host('taken')}"] if self.direct else []))

    def _prepare_controller(self) -> None:
        port = 443 if self.direct else 80  # An operator reaches a controller only by plain HTTP.
        self.stage.cluster.apply("Service", self.home, "proxy", {"ports": [{"port": port}]})
        controller = {"class": "nginx", "service": f"{self.home}/proxy:{port}"}
        # A controller needs one team or a host policy. These limits are those of several teams.
        limits = {"maxWeakened": 0, "maxMoves": 0, "moveAfter": "24h"}
        self.stage.settings(controllers=[controller], tenants="one", **limits)

    def share(self, word: str) -> None:
        """Ask for a host of the controller, which also serves an Ingress that has not agreed."""
        self.stage.ingress(word, word, class_name="nginx", annotations={f"{PREFIX}enabled": "true"})
        self.intrude(word, "internal")

    def intrude(self, word: str, path: str) -> None:
        self.stage.ingress(
            f"{word}-{path}", word, namespace=self.team, paths=[f"/{path}"], class_name="nginx"
        )

    def approve(self) -> None:
        """Let the register learn an approved Ingress, and protection from the dashboard."""
        self.share("approved")
        for number, row in list(self.old.pangolin.store.resources.items()):
            if row["fullDomain"] in map(self.stage.host, ("guarded", "remembered")):
                # Over HTTP, because only such a request is among the recorded writes.
                made = HandMade(client_of(self.old.pangolin).reader, number, row["niceId"])
                made.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
        (held,) = _diff(self.old)["held"]
        self.up(0, "--full", "--acknowledge", held["digest"])

    def _prepare_pangolin(self) -> None:
        ports = ["tcp:15432-15433"]
        self.stage.settings(
            pangolinUrl=self.old.pangolin.url,
            pangolinOrg="home",
            defaultTunnel="home",
            readSecrets=True,
            portPolicy={self.home: ports, self.team: ports},
        )
        data = {key: base64.b64encode(it.encode()).decode() for key, it in DOOR.items()}
        secret = {"metadata": {"name": "door", "labels": {LABEL: "true"}}, "data": data}
        self.stage.cluster.api.request("POST", f"/api/v1/namespaces/{self.home}/secrets", secret)
        self.ports(self.home, "15432:5432, 15433:5432")
        made = HandMade.of(self.old.pangolin, "taken", sso=True, applyRules=True)
        made.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
        made.send("PUT", "/rule", action="DROP", match="PATH", value="/admin", priority=1)

    def depart(self) -> None:
        for word in ("departed", "moved", "returned"):
            self.stage.delete_ingress(word)
        if self.direct:
            self.ports(self.home, "15432:5432")
            self.stage.delete_ingress("remembered")
        # From 0.5.0 on, deleting a host with a password from the dashboard needs an approval.
        self.up(0, *(f"--acknowledge={held['digest']}" for held in _diff(self.old)["held"]))

    def move(self) -> None:
        """Let the register learn a finished move, and a login that no annotation asks for."""
        self.stage.delete_ingress("arrived")
        self.ask("arrived", SSO, self.team)
        self.ask("by-default", {})
        (held,) = _diff(self.old)["held"]
        self.up(0, "--config", "defaultLogin=true", "--acknowledge", held["digest"])

    def hold(self) -> None:
        for word, (_, after) in self.weakened.items():
            self.ask(word, after)
        self.ask("returned", {})
        self.ask("moved", {}, self.team)
        self.ask("contested", SSO, self.team)
        self.stage.ingress("removed", "removed", class_name="another")
        fleet = self.stage.ingress("fleet", *self.fleet)["spec"]
        for rule in fleet["rules"]:
            rule["http"]["paths"][0]["backend"]["service"]["port"]["number"] = 81
        self.stage.cluster.apply("Ingress", self.home, "fleet", fleet)
        self.share("shared")
        self.intrude("approved", "later")
        self.ask("pihole", {})
        self.stage.settings(piholeServerName=self.stage.host("pihole"))
        if self.direct:
            self.ports(self.team, "15433:5432")
            self.ask("remembered", {})
        self.stage.settings(
            namespaces=[self.home, self.team], maxRemovals=0, maxRemovalRatio=0, maxRetargeted=0
        )
        self.up(8)
        self.up(8)


def record(commit: str, target: str) -> None:
    """Deploy with a release, and keep all that it wrote and said."""
    folder, stack = RELEASES / commit / f"full-{target}", f"full-{target}"
    with running(commit, stack, pangolin_for(stack)) as old:
        history = _History(old, target)
        history.deploy()
        history.approve()
        history.depart()
        history.move()
        history.hold()
        keep(old, folder, COLLECTIONS)
        write_json(folder / "watcher.json", release_sequels.watcher(old))
        if history.direct:
            write_json(folder / "failed.json", release_sequels.failed_block(old))
            write_json(folder / "workflows.json", release_sequels.workflows(old))
            write_json(folder / "pod.json", release_sequels.pod(old))


def keep(old: World, folder: Path, kinds: Kinds) -> None:
    """Write what the release has stored, what it says of that, and the objects of some kinds."""
    folder.mkdir(exist_ok=True)
    assert old.stage.pic("snapshot", "--out", str(folder / "snapshot.json")).code == 0
    diff = _diff(old)
    digests = re.findall(r"\b[0-9a-f]{16}\b", json.dumps([diff["held"], diff["heldCommand"]]))
    offers = re.findall(r"--acknowledge ([0-9a-f]{16})", json.dumps(diff["notices"]))
    effects = {it: effect(_diff(old, "--config", f"acknowledge={it}")) for it in digests + offers}
    write_json(folder / "diff.json", diff)
    write_json(folder / "acknowledged.json", effects)
    snapshot = json.loads((folder / "snapshot.json").read_text())
    write_json(folder / "world.json", _world(old, snapshot, kinds))
    write_json(folder / "checkpoint.json", checkpoint_of(old))
    shutil.copy(old.stack_file, folder / "stack.yaml")


def _diff(old: World, *flags: str) -> Any:
    run = old.stage.pic("diff", "--output", "json", *flags)
    assert run.code == 0, run
    return json.loads(run.out)


def _world(old: World, snapshot: dict[str, Any], kinds: Kinds) -> dict[str, object]:
    return {
        "stack": old.stage.name,
        "cluster": snapshot["clusterId"],
        "now": snapshot["now"],
        "addresses": {"pangolin": old.pangolin.url, "pihole": old.pihole.url},
        "namespaces": old.stage.namespaces,
        "objects": {kind: _objects(old, kind, *kinds[kind]) for kind in kinds},
        "pihole": list(old.pihole.lines),
        "pangolin": writes_to(old.pangolin),
    }


def _objects(old: World, kind: str, group: str, plural: str) -> Sequence[object]:
    selector = f"?labelSelector={BUCKET_LABEL}" if kind == "ConfigMap" else ""
    listed = old.stage.cluster.api.request("GET", f"{group}/{plural}{selector}")["items"]
    places = (None, *old.stage.namespaces)
    objects = [it for it in listed if it["metadata"].get("namespace") in places]
    # pic reads the field managers only of what it declares for the operator.
    for body in objects if kind != "PangolinResource" else ():
        body["metadata"].pop("managedFields", None)
    return objects


if __name__ == "__main__":
    record(sys.argv[1], sys.argv[2])
