"""Publishes the hosts of a fake cluster in a simulated Pangolin, without an engine."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from dev.pangolin_api import Pangolin, Version
from pic.cluster import listing
from pic.model.names import STACK_LABEL
from pic.model.register import Register
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.ownership.owner_kinds import Ownership
from pic.run import run_context
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings, TargetName
from pic.targets import registry as targets
from pic.targets.base.interface import Declaration
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import (
    CLUSTER,
    REGISTER,
    REGISTER_NAMESPACE,
    STACK_ID,
    Api,
    config_maps_of,
    fill_cluster,
    serving,
)
from tests.support.pangolin_client import client_of
from tests.support.pangolin_server import serve

LABEL = "pic.prod"
RESOURCES = "/apis/tunnel.pangolin.io/v1alpha1/pangolinresources"
HOST = "web.example.com"
# The base domain and the site that a simulated Pangolin begins with.
SITE = "home"
# What every run asks Pangolin.
LISTS = [
    "GET /org/home/resources?page=1&pageSize=1000",
    "GET /org/home/sites?page=1&pageSize=1000",
    "GET /org/home/domains?limit=1000&offset=0",
]


def settings_for(url: str, **others: Any) -> Settings:
    settings = Settings(
        cluster_id=CLUSTER,
        stack_id=STACK_ID,
        register_namespace=REGISTER_NAMESPACE,
        targets=(TargetName.PANGOLIN_API,),
        pangolin_url=url,
        pangolin_org="home",
        default_tunnel=SITE,
    )
    return replace(settings, **others)


@dataclass
class Publisher:
    """A fake cluster, a simulated Pangolin, and a stack for both."""

    api: Api
    server: Pangolin
    folder: Path
    others: Mapping[str, Any]
    earlier: list[dict[str, Any]] = field(default_factory=list)

    @property
    def environment(self) -> dict[str, str]:
        return {"KUBECONFIG": str(self.folder / "config"), KEY: self.server.key}

    @property
    def client(self) -> Client:
        return client_of(self.server)

    def config(self, **others: Any) -> StackConfig:
        settings = settings_for(self.server.url, **{**self.others, **others})
        earlier = LABEL.replace("prod", settings.adopt_from) if settings.adopt_from else ""
        return StackConfig(settings, LABEL, Ownership(LABEL, False, earlier, STACK_ID), ())  # noqa: FBT003

    def ingresses(self, *ingresses: Mapping[str, object]) -> None:
        """Set the Ingresses, and keep the register."""
        register = self.api.answers.get(REGISTER)
        fill_cluster(self.api, ingresses)
        if register:
            self.api.answers[REGISTER] = register

    def read_context(self, *, everything: bool = False, **others: Any) -> RunContext:
        config = self.config(**others)
        transport = listing.connect(config.settings, self.environment)
        read_options = ReadOptions(ReadMode.COMPARE if everything else ReadMode.PLAN)
        return run_context.read_and_plan(
            config, transport, self.environment, read_options=read_options
        )

    def deploy(self, **others: Any) -> RunContext:
        """Do in Pangolin what the engine would have done, and write the register."""
        return self.carry_out(self.read_context(**others))

    def carry_out(self, context: RunContext) -> RunContext:
        live = {it.host: it.pangolin_id for it in context.snapshot.live if it.labels}
        for declaration in self.declarations(context):
            self.apply(declaration, live.get(declaration.name, 0))
        for removed in context.changes.removed:
            self.client.delete_resource(removed.pangolin_id)
        self.remember(context.plan.register)
        return context

    def apply(self, declaration: Declaration, number: int) -> None:
        wanted = inputs.decode(declaration.inputs)
        client = self.client
        live = client.reader.fetch_live(number, wanted) if number else None
        if live:
            client.update_resource(live, wanted)
        else:
            client.create_resource(wanted)

    def declarations(self, context: RunContext) -> Sequence[Declaration]:
        target = targets.load_target(PangolinApi.name)
        return target.declare(context.plan, context.snapshot, context.settings).resources

    def remember(self, register: Register | None) -> None:
        own = config_maps_of(register or Register())
        self.api.set_objects(REGISTER, *own, *self.earlier)

    def remember_earlier(self, stack: str, register: Register) -> None:
        """Add the register of another stack to what the API server has."""
        bodies = config_maps_of(register)
        for body in bodies:
            body["metadata"]["labels"][STACK_LABEL] = f"pic.{stack}"
            body["metadata"]["name"] += f"-{stack}"
        self.earlier = bodies

    def id_of(self, host: str = HOST) -> int:
        """Return the id of our resource for a host."""
        nice = naming.format_nice_id("prod", STACK_ID, host)
        rows = self.server.store.resources.values()
        return next(int(row["resourceId"]) for row in rows if row["niceId"] == nice)


@contextmanager
def publishing(folder: Path, version: Version | None = None, **others: Any) -> Iterator[Publisher]:
    with serving() as api, serve(version=version) as server:
        api.kubeconfig(folder / "config")
        yield Publisher(api, server, folder, others)
