"""Reads and plans for one component, as a stack of pic would, and refuses unreliable input."""

import contextlib
import secrets
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pic.backend.components import ComponentRecord
from pic.cluster import access, listing
from pic.cluster.listing import Transport
from pic.component import past as pasts
from pic.component import previewing
from pic.component.given import Object, ProviderCluster
from pic.component.past import ComponentState
from pic.core import component_wording, wording
from pic.core.clock import Clock
from pic.core.errors import ClusterError, RefusedError, SettingsError, TargetError
from pic.core.json_values import Raw
from pic.engine.drive import migration, private_kubeconfig
from pic.engine.prepare import unread, unread_register
from pic.engine.prepare.final_plan import FinalPlan, RunMode
from pic.model.names import DNS_REGISTER, HTTP_ROUTE, SOURCE_KINDS
from pic.model.notices import Ref
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.planning.sources import selection
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.unused import describe_how_to_expose
from pic.run import pending_deletions, readers, run_context, stack_config
from pic.run.context import RunContext
from pic.run.readers import DetailReader
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings, parse
from pic.snapshot.loose import get_map

type Connect = Callable[[Settings, Mapping[str, str]], Transport]


@dataclass(frozen=True, slots=True, kw_only=True)
class ComponentRequest:
    """The arguments and the circumstances of one component, with its Outputs resolved.

    Attributes:
        identity: As in a `ComponentRecord`.
        values: The unparsed settings.
        sources: The only Ingresses and HTTPRoutes that count; None for all.
        objects: The objects of `ingresses`.
        awaited: The objects of `depends_on` that belong into this cluster.
        elsewhere: The clusters of objects whose provider has other settings, each with one object.
        is_preview: Whether the engine has made nothing of the program.
        read_mode: How much the plan reads of each host in Pangolin.
    """

    identity: str
    values: Raw
    cluster: ProviderCluster
    past: ComponentState
    sources: frozenset[Ref] | None = None
    objects: Sequence[Object] = ()
    awaited: Sequence[Object] = ()
    elsewhere: Mapping[ProviderCluster, Ref] = frozendict()
    is_preview: bool = False
    read_mode: ReadMode = ReadMode.PLAN


@dataclass(frozen=True, slots=True)
class ComponentReader:
    """Reads the cluster and the targets for components.

    Attributes:
        environment: Holds the credentials, and the kubeconfig of a provider that names none.
        warn: Takes each warning, like `info` each other message.
    """

    environment: Mapping[str, str] = field(repr=False)
    warn: Callable[[str], None]
    info: Callable[[str], None]
    connect: Connect = listing.connect

    def read_and_plan(self, request: ComponentRequest) -> tuple[FinalPlan, ComponentRecord]:
        """Return the final plan of a component, and its record without the outputs.

        Raises:
            PicError: A setting is wrong, something was not read, or this is another cluster.
        """
        past = request.past
        settings, _ = parse(request.values, {})
        migration.refuse(settings)
        transport = self._connect_to_cluster(request.cluster, settings)
        cluster_id = self._read_checked_cluster_id(transport, settings, request)
        # An id that followed from the names would give a new stack the hosts of a renamed one.
        values = {"stackId": past.stack_id or secrets.token_hex(8), **request.values}
        values |= {"clusterId": cluster_id, **_build_cluster_settings(request.cluster)}
        record = ComponentRecord(past.urn, request.identity, values, request.sources)
        config = stack_config.build_for_component(record)
        problems = stack_config.find_target_problems(config.settings, self.environment)
        if problems := [*problems, *check_route_settings(request.objects, config.settings)]:
            raise SettingsError(problems)
        if dropped := unread.find_unlisted_targets(config.settings, past.state):
            raise SettingsError([unread.describe_unlisted_target(name) for name in dropped])
        final = FinalPlan(
            self._read_run_context(config, transport, request), past.state, RunMode.COMPONENT
        )
        context = final.context
        context.check_target()
        # Not earlier, since only the state may know why Pangolin does not answer.
        _refuse_unread_targets(context.unread_targets)
        for message in describe_unused_sources(request.objects, final.requested):
            self.warn(message)
        # An acknowledgement is for one run, and would make the verbs hide held changes.
        published = {key: value for key, value in values.items() if key != "acknowledge"}
        return final, replace(record, settings=published)

    def check_destroy(self, past: ComponentState, cluster: ProviderCluster) -> None:
        """Raise a `RefusedError` if a destroy would delete a register that pic may not list."""
        if past.record is None or not past.state.buckets:
            return
        settings = stack_config.build_for_component(past.record).settings
        # Whether a cluster that is gone stops a destroy is up to the user's provider.
        with contextlib.suppress(ClusterError, SettingsError):
            if not listing.read_register(self._connect_to_cluster(cluster, settings), settings):
                raise unread_register.make_refusal_error(settings)

    def _read_run_context(
        self, config: StackConfig, transport: Transport, request: ComponentRequest
    ) -> RunContext:
        options = ReadOptions(request.read_mode)
        detail_reader = DetailReader(self.environment, read_options=options, deploys=True)
        if not request.is_preview:
            context = run_context.gather_context(
                config, readers.ClusterReader(transport, detail_reader)
            )
            return pending_deletions.wait_and_replan(context, self.environment, Clock(self.info))
        objects = previewing.select_changing_objects(
            [*request.objects, *request.awaited], request.past.entries
        )
        preview = previewing.PreviewReader(transport, detail_reader, objects, self.info)
        context = run_context.gather_context(config, preview)
        for key in sorted(context.detail_reader.future_secrets - {*context.snapshot.secrets}):
            self.info(
                f"pic cannot use the Secret {'/'.join(key)} yet, and this preview assumes that it"
                " will. If the program makes the Secret, pic waits for it only if it is in"
                f" {component_wording.format_argument('dependsOn')}"
            )
        return context

    def _connect_to_cluster(self, cluster: ProviderCluster, settings: Settings) -> Transport:
        with contextlib.ExitStack() as stack:
            path = cluster.kubeconfig
            if cluster.has_content:
                path = str(
                    stack.enter_context(private_kubeconfig.write_temporary_file(cluster.kubeconfig))
                )
            settings = replace(settings, kubeconfig=path, context=cluster.context)
            if not path and (problems := access.find_plugin_problems(settings, self.environment)):
                raise SettingsError(problems)
            return self.connect(settings, self.environment)

    def _read_checked_cluster_id(
        self, transport: Transport, settings: Settings, request: ComponentRequest
    ) -> str:
        cluster_id = listing.read_cluster_id(transport, settings)
        guard.check_cluster(cluster_id, settings)
        pasts.check_cluster(request.past, cluster_id)
        for cluster, ref in request.elsewhere.items():
            other = listing.read_cluster_id(self._connect_to_cluster(cluster, settings), settings)
            if other != cluster_id:
                raise RefusedError(
                    f"{ref.title} is in cluster {other}, and this component works in cluster"
                    f" {cluster_id}. Nothing was changed. Give both the same Kubernetes provider,"
                    " or make one component for each cluster."
                )
        return cluster_id


def _build_cluster_settings(cluster: ProviderCluster) -> dict[str, object]:
    """Return the settings with which the verbs find the cluster, as far as they are no secret."""
    path = "" if cluster.has_content or cluster.is_secret else cluster.kubeconfig
    return {
        key: value for key, value in (("kubeconfig", path), ("context", cluster.context)) if value
    }


def check_route_settings(objects: Sequence[Object], settings: Settings) -> Iterator[str]:
    """Yield a problem if the settings do not cover the HTTPRoutes that the program names."""
    if settings.capabilities.records and settings.reads_kind(HTTP_ROUTE):
        # A DNS record needs no entry in pic:gateways, which would expose the routes of the Gateway.
        objects = [
            given_object
            for given_object in objects
            if given_object.body
            and DNS_REGISTER not in get_map(given_object.body, "metadata", "annotations")
        ]
    routes = [
        given_object.ref
        for given_object in objects
        if given_object.is_alone and given_object.ref.kind == HTTP_ROUTE
    ]
    if routes and not (settings.gateways and settings.reads_kind(HTTP_ROUTE)):
        yield (
            f"ingresses has {routes[0].title}: name its Gateway in"
            f" {wording.name_setting('gateways')},"
            f' such as ["infra/public"], and leave out {wording.name_setting("sources")} or add'
            ' "httproute" to it'
        )


def _refuse_unread_targets(errors: Mapping[str, TargetError]) -> None:
    if errors:
        causes = "".join(f"{name} was not read: {error}\n" for name, error in errors.items())
        raise TargetError(f"{causes}No host was changed.", kind=next(iter(errors.values())).kind)


def describe_unused_sources(objects: Sequence[Object], context: RunContext) -> Iterator[str]:
    """Yield why a source that the program names has no host, where the plan does not say it."""
    plan = context.plan
    settings = context.settings
    read = {ingress.about: ingress for ingress in context.snapshot.ingresses}
    accounted = {notice.about for notice in plan.notices}
    accounted |= {owner.about for resource in plan.resources for owner in resource.owners}
    accounted |= {owner.about for record in plan.records for owner in record.owners}
    for ref in (
        given_object.ref
        for given_object in objects
        if given_object.body and given_object.ref.kind in SOURCE_KINDS
    ):
        source = read.get(ref)
        if ref in accounted or (ref.kind == HTTP_ROUTE and not settings.reads_kind(HTTP_ROUTE)):
            continue
        if settings.namespaces and ref.namespace not in settings.namespaces:
            yield (
                f"{ref.title} is not exposed: add {ref.namespace} to"
                f" {wording.name_setting('namespaces')}"
            )
        elif source is None:
            yield f"{ref.title} is not in the cluster: pulumi up --refresh creates it again"
        elif settings.capabilities.hosts and not source.route:
            name = selection.get_class_name(source)
            if selection.find_controller(source, settings):
                yield f'{ref.title} stays local. To expose it, set {PREFIX}enabled to "true"'
            elif not selection.is_ours(name, settings):
                has = f"class {name}" if name else "no class"
                yield (
                    f"{ref.title} is not exposed, because it has {has}. To expose it,"
                    f" {describe_how_to_expose(source, settings)}"
                )
