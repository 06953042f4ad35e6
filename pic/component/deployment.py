"""Runs one `pic.Exposure` inside its program: waits for its arguments, and then deploys."""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from pic.backend import components
from pic.component import arguments, given, mocked
from pic.component import past as pasts
from pic.component import program as programs
from pic.component.children import Children
from pic.component.given import Given, ProviderCluster
from pic.component.past import ComponentState
from pic.component.planning import ComponentRequest
from pic.component.program import Program
from pic.component.wire import UNKNOWN
from pic.core import component_wording, wording
from pic.core.errors import EngineError, FailureClass, PicError, SettingsError, TargetError
from pic.core.json_values import Raw, as_map
from pic.engine.declare import engine_log
from pic.engine.drive import selection
from pic.model.names import BUCKET_TYPE, SERVICE
from pic.model.notices import Ref
from pic.report.hosts_output import NAME as HOSTS


def claim_name(name: str, opts: pulumi.ResourceOptions | None) -> None:
    """Take a name for a component. It marks hosts and register, whatever the parent is.

    Raises:
        pulumi.RunError: Another component of this program has it.
    """
    program = programs.get_running_program()
    names = program.names
    # Unit tests declare the same component again and again, in one stack.
    if name in names and not program.outside.is_mocked:
        raise engine_log.make_error(
            f"pic.Exposure({name!r}): another component of this stack has this name. Give each"
            " component its own name"
        )
    aliases = (opts and opts.aliases) or ()
    earlier = (alias.name if isinstance(alias, pulumi.Alias) else alias for alias in aliases)
    names[name] = [alias.rpartition("::")[2] for alias in earlier if isinstance(alias, str)]


def start(
    component: pulumi.ComponentResource,
    name: str,
    ingresses: object,
    values: Mapping[str, object],
    opts: pulumi.ResourceOptions | None,
) -> pulumi.Output[Any]:
    """Begin the work of a component that is registered, and return its output `hosts`."""
    depends_on = () if opts is None or opts.depends_on is None else opts.depends_on
    deployment = _Deployment(
        programs.get_running_program(), component, name, ingresses, depends_on, values
    )
    outputs = asyncio.ensure_future(deployment.run(protect=bool(opts and opts.protect)))

    def make_output(key: str) -> pulumi.Output[Any]:
        async def await_value() -> object:
            found = (await outputs).get(key)
            return pulumi.UNKNOWN if found == UNKNOWN else found

        # After a failure nothing awaits the last argument, and Python would warn of a coroutine.
        is_known: asyncio.Future[bool] = asyncio.Future()
        is_known.set_result(True)
        return pulumi.Output({component}, await_value(), is_known)

    hosts = make_output(HOSTS)
    component.register_outputs({HOSTS: hosts, components.OUTPUT: make_output(components.OUTPUT)})
    return hosts


@dataclass(frozen=True, slots=True)
class _Deployment:
    program: Program
    component: pulumi.ComponentResource
    name: str
    ingresses: object
    depends_on: object
    values: Mapping[str, object]

    async def run(self, *, protect: bool) -> Raw:
        """Return the outputs of the component.

        Raises:
            pulumi.RunError: With the whole message. The engine then deletes nothing.
        """
        try:
            return await self._resolve_and_deploy(
                Children(self.program, self.component, self.name, protect=protect)
            )
        except PicError as error:
            raise engine_log.make_error(f"pic.Exposure({self.name!r}): {error}") from error

    async def _resolve_and_deploy(self, children: Children) -> Raw:
        # The URN comes only after all of `depends_on`.
        urn = await self.component.urn.future() or ""
        is_mocked = self.program.outside.is_mocked
        look_up = mocked.fetch_resource if is_mocked else given.fetch_resource
        listed = () if self.ingresses is None else self.ingresses
        objects = await given.collect_objects(listed, look_up, is_strict=True)
        awaited = await given.collect_objects(self.depends_on, look_up, is_strict=False)
        values = await _resolve_settings(self.values)
        if is_mocked:
            return self._plan_under_mocks(children, objects, awaited, values)
        cluster, clusters = await self._fetch_clusters(objects, awaited)
        past = await self._read_component_state(urn)
        operation = selection.parse_operation(self.program.outside.command_line())
        if operation == "destroy":
            await asyncio.to_thread(children.reader.check_destroy, past, cluster)
        if operation in ("refresh", "destroy"):
            await children.register_unchanged(past, cluster, objects.objects)
            return {HOSTS: {}, **past.outputs}
        # A source whose name is unknown may be any of the earlier ones.
        earlier = past.record.sources if past.record else None
        is_blind = not objects.is_complete and bool(past.children) and earlier is None
        if is_blind or UNKNOWN in values.values() or not all(map(_is_known, clusters.values())):
            await children.register_unchanged(past, cluster, objects.objects)
            return _report_incomplete_plan(children, {HOSTS: {}, **past.outputs}, "its arguments")
        sources = _select_sources(objects, earlier, values)
        here = [
            given_object
            for given_object in awaited.objects
            if clusters[given_object.provider] == cluster
        ]
        others = (
            (clusters[given_object.provider], given_object.ref) for given_object in objects.objects
        )
        request = ComponentRequest(
            identity=past.choose_identity(
                f"{pulumi.get_project()}.{pulumi.get_stack()}.{self.name}"
            ),
            values=_build_raw_settings(values),
            cluster=cluster,
            past=past,
            sources=None if self.ingresses is None else sources,
            objects=objects.objects,
            awaited=here,
            elsewhere={place: ref for place, ref in others if place != cluster},
            is_preview=pulumi.runtime.is_dry_run(),
            read_mode=self.program.outside.choose_read_mode(),
        )
        async with self.program.turn:
            outputs = await children.deploy(request)
        if children.errors:
            # The error ends the program, so the components that wait have their turn first.
            async with self.program.turn:
                raise TargetError("\n".join(children.errors), kind=FailureClass.AUTH)
        unknown = ", ".join(sorted({*objects.unknown}))
        return _report_incomplete_plan(children, outputs, unknown) if unknown else outputs

    def _plan_under_mocks(
        self, children: Children, objects: Given, awaited: Given, values: Raw
    ) -> Raw:
        """Return the outputs in a unit test, which has no cluster, state or target."""
        if UNKNOWN in values.values():
            return {HOSTS: UNKNOWN}
        listed = None if self.ingresses is None else objects
        return {
            HOSTS: mocked.plan_hosts_output(
                self.name, _build_raw_settings(values), listed, awaited, children.warn
            )
        }

    async def _fetch_clusters(
        self, objects: Given, awaited: Given
    ) -> tuple[ProviderCluster, dict[str, ProviderCluster]]:
        """Return the cluster of the component, and that of each provider by its URN."""
        provider = self.component.get_provider(BUCKET_TYPE)
        urns = [given_object.provider for given_object in objects.objects]
        own = (await provider.urn.future() or "") if provider else next(iter(urns), "")
        every = {own, *urns, *(given_object.provider for given_object in awaited.objects)}
        clusters = {urn: await given.fetch_provider_cluster(urn) for urn in every}
        return clusters[own], clusters

    async def _read_component_state(self, urn: str) -> ComponentState:
        outputs = as_map((await given.fetch_resource(urn)).get("state"), "outputs")
        outside = self.program.outside
        try:
            export = await asyncio.to_thread(outside.exported, outside.environment)
        except EngineError as error:
            raise pasts.make_unreadable_error(str(error)) from error
        return pasts.parse_component_state(urn, outputs, export)


def _select_sources(objects: Given, earlier: frozenset[Ref] | None, values: Raw) -> frozenset[Ref]:
    """Return the sources that count: the given ones, and earlier ones that may be among them."""
    sources = objects.select_sources(every_service=bool(values.get("portPolicy")))
    if earlier and not objects.is_complete:
        sources |= earlier
    if earlier and objects.has_unnamed_service:
        sources |= {ref for ref in earlier if ref.kind == SERVICE}
    return sources


def _is_known(cluster: ProviderCluster) -> bool:
    return UNKNOWN not in (cluster.kubeconfig, cluster.context)


def _report_incomplete_plan(children: Children, outputs: Raw, what: str) -> Raw:
    """Log that the run could not plan all hosts, and return its outputs."""
    if not pulumi.runtime.is_dry_run():
        children.warn(
            f"this run has not created {what}, so the hosts that depend on it stay unchanged"
        )
        return outputs
    children.info(
        f"pic will know {what} only during the deployment, so this preview may be incomplete"
    )
    return {**outputs, HOSTS: UNKNOWN}


async def _resolve_settings(values: Mapping[str, object]) -> dict[str, object]:
    outputs = {key: pulumi.Output.from_input(value) for key, value in values.items()}
    if secret := [key for key, output in outputs.items() if await output.is_secret()]:
        raise SettingsError(
            [
                (
                    f"{wording.name_setting(key)} is a secret, but the state stores"
                    " pic's settings in clear text. If the value may be stored there,"
                    f" {component_wording.get_renderer().advise_plain_value()}"
                )
                for key in secret
            ]
        )
    return {key: await given.resolve_input(output) for key, output in outputs.items()}


def _build_raw_settings(values: Raw) -> Raw:
    """Return the unparsed settings, in which the Gateways imply their routes."""
    settings = arguments.build_raw_settings(values)
    if settings.get("gateways"):
        return {"sources": ["ingress", "httproute"], **settings}
    return settings
