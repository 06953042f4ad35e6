"""Provides a cluster with routes as values, on which a test plans and deploys."""

import io
from typing import Any

from dev.gateway_api.objects import HOST, Object, parent
from pic.model.host_kinds import SCHEMA_API
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.decision_log import FullDecisionLog
from pic.planning.sources.annotations import PREFIX
from pic.report.plans import tables
from pic.run import plan_steps, stack_config
from pic.settings.parse import parse
from pic.snapshot import assemble, pangolin, snapshot_file
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base import register
from pic.targets.operator import declaration
from tests.support import api
from tests.support.memories import NOW

TO_WEB = "http://web.apps.svc.cluster.local:80"
EXPOSED, HELD = {HOST: "public"}, {HOST: "public (kept)"}
# pic cannot tell which program serves the class of `gateway()`.
TRUSTED = {"trusted": ["GatewayClass any"]}
THROUGH = {"gateway": "edge/public", "target": "gateway", "service": "proxy:80", **TRUSTED}


def with_metadata(body: Object, **fields: object) -> Object:
    return {**body, "metadata": {**body["metadata"], **fields}}


def annotated(body: Object, **options: str) -> Object:
    keys = {f"{PREFIX}{key.replace('_', '-')}": value for key, value in options.items()}
    return with_metadata(body, annotations=keys)


def of_year(body: Object, year: int) -> Object:
    return with_metadata(body, creationTimestamp=f"{year}-01-01T00:00:00Z")


def conditions(kind: str = "Accepted", status: str = "True", **fields: object) -> Object:
    return {"conditions": [{"type": kind, "status": status, **fields}]}


def judged(body: Object, *entries: Object) -> Object:
    """Return a route of generation 2 with entries in its status."""
    parents = [{"parentRef": parent(), **entry} for entry in entries]
    return {**with_metadata(body, generation=2), "status": {"parents": parents}}


def ingress() -> Object:
    """Return an old Ingress that means the same as the usual route."""
    return of_year({**api.ingress("web", HOST, namespace="apps"), "kind": "Ingress"}, 2020)


class World:
    """Plans the objects that a test passes, together with what it has deployed before."""

    def __init__(self, **values: object) -> None:
        self.values = {
            **api.REMEMBERING,
            "sources": "ingress,httproute",
            "gateways": "edge/public",
            "pathRouting": "trusted",
            **values,
        }
        self.deployed: dict[str, list[Any]] = {"PangolinResource": [], "ConfigMap": []}
        self.snapshot, self.plan = Snapshot(), Plan()

    @property
    def config(self) -> stack_config.StackConfig:
        return stack_config.build("prod", parse(self.values, {})[0])

    def raw(self, *objects: Object) -> RawSnapshot:
        kinds = {body["kind"] for body in objects}
        by_kind = {kind: [it for it in objects if it["kind"] == kind] for kind in kinds}
        settings = self.config.settings
        schema = pangolin.choose_fixed_schema(settings) or pangolin.SCHEMA_TARGETS
        schema = SCHEMA_API if settings.capabilities.direct else schema
        return RawSnapshot(
            {"HTTPRoute": [], **by_kind, **self.deployed}, api.CLUSTER, schema, now=NOW
        )

    def see(self, *objects: Object) -> dict[str, str]:
        """Plan, also from a snapshot file, and return who can open each host."""
        config, raw = self.config, self.raw(*objects)
        self.snapshot = assemble.build_snapshot(raw)
        self.plan = plan_steps.build_plan(config, self.snapshot, FullDecisionLog())
        file = io.BytesIO(snapshot_file.render(raw, config.settings).encode())
        again = assemble.build_snapshot(snapshot_file.read("-", config.settings, file))
        assert plan_steps.build_plan(config, again) == self.plan
        return {it.host: self._access(it) for it in self.plan.resources}

    def _access(self, resource: Resource) -> str:
        """Return the level of access, and whether the host waits for a digest or is only kept."""
        waits = any(held.host == resource.host for held in self.plan.held)
        mark = " (held)" if waits else " (kept)"
        return resource.policy.label + (mark if resource.kept else "")

    def deploy(self, *objects: Object) -> World:
        """Plan, and make that live."""
        assert self.see(*objects)
        config = self.config
        declared = {
            "PangolinResource": declaration.build_declarations(self.plan, "", config.settings),
            "ConfigMap": register.build_declarations(
                self.plan, self.snapshot, config.settings, config.label
            ),
        }
        self.deployed = {
            kind: [it.inputs for it in all_.resources] for kind, all_ in declared.items()
        }
        return self

    @property
    def changes(self) -> Changes:
        return plan_steps.compute_changes(self.config, self.snapshot, self.plan)

    @property
    def notices(self) -> list[str]:
        return [f"{it.reason}: {it.message}" for it in self.plan.notices]

    @property
    def reasons(self) -> list[tuple[str, str]]:
        return [(it.about.title, it.reason) for it in self.plan.notices]

    @property
    def backends(self) -> list[str]:
        return [line for it in self.plan.resources for line in tables.format_backends(it)]
