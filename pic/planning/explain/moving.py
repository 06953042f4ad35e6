"""Lists the changes for each source when it moves from another controller to pic.

A source's options, and the protections that it loses, come from the functions that a plan uses.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from fnmatch import fnmatchcase
from typing import NamedTuple

from pic.core import wording
from pic.model import names
from pic.model.ingress import Ingress, IngressPath, PathType
from pic.model.notices import Misplaced, Reason, Ref
from pic.model.signs import Sign
from pic.model.snapshot import Snapshot
from pic.planning.hosts.gateway import route_options
from pic.planning.hosts.gateway.attachment import Parents
from pic.planning.hosts.public_ports import ports
from pic.planning.hosts.signs import of_routes
from pic.planning.hosts.signs.texts import FOR_PORTS
from pic.planning.sources import annotations, paths, selection
from pic.planning.sources.annotations import IngressOptions, Switch
from pic.planning.sources.foreign import backends, foreign_annotations, lost_annotations, peers
from pic.planning.sources.foreign.foreign_annotations import ORIGINS, ForeignAnnotation
from pic.planning.sources.foreign.table import AnnotationEffect, AnnotationRow, Controller, Topic
from pic.planning.sources.paths import PathSyntax
from pic.settings.fields import SourceName
from pic.settings.parse import ForeignProtection, Settings
from pic.settings.proxy_entries import GatewayDestination, GatewayEntry

_ANY_GATEWAY = GatewayEntry("*/*")
_NO_SOURCE = (
    "pic does not expose a Service by itself. Write an Ingress for its host, or list its ports in"
    f" {annotations.PREFIX}tcp-ports or {annotations.PREFIX}udp-ports"
)


@dataclass(frozen=True, slots=True)
class Migration:
    """The changes for one Ingress, HTTPRoute or Service that moves to pic.

    Attributes:
        class_name: Its class; empty if it has none.
        hosts: As written.
        found: Its annotations for any other controller, with the protections first.
        safeguard: Why its hosts do not become public under pic, whatever protects them now.
        patterns: Its paths that read like a pattern.
        doubts: The problems that stand in the way of its hosts.
    """

    kind: str
    namespace: str
    name: str
    _: KW_ONLY
    class_name: str
    hosts: tuple[str, ...]
    found: tuple[ForeignAnnotation, ...]
    safeguard: str
    patterns: tuple[IngressPath, ...]
    doubts: tuple[str, ...] = ()

    @property
    def exposes(self) -> bool:
        """Whether the source's hosts become public by the move to pic.

        That is so if a protection of the other controller is lost, and nothing in pic replaces it.
        """
        return not self.safeguard and any(
            annotation.effect is AnnotationEffect.PROTECTS for annotation in self.found
        )

    def describe_replacement(self, found: ForeignAnnotation) -> str:
        """Return advice on how to replace another controller's annotation under pic.

        The text is the column `here` of pic's table of annotations. A protected port gets other
        advice, because a port cannot have a login.
        """
        is_port = self.kind == names.SERVICE and bool(self.hosts)
        if is_port and found.effect is AnnotationEffect.PROTECTS:
            return FOR_PORTS
        return found.row.plain_advice


@dataclass(frozen=True, slots=True)
class Moves:
    """The migrations of the sources of a controller, sorted by namespace and name.

    Attributes:
        others: How many sources belong to another controller.
        own_class: A class that makes an Ingress one of this stack, or else the pattern of one.
    """

    controller: Controller
    moves: tuple[Migration, ...]
    others: int
    own_class: str = selection.OWN_CLASS


def find_controller(name: str) -> Controller:
    """Return a controller by its name in `pic plan --from`."""
    return next(controller for controller in ORIGINS if controller.name == name)


def with_controller_sources(controller: Controller, settings: Settings) -> Settings:
    """Return settings with which pic reads every kind of source that another controller reads.

    If that adds a kind and the settings list no Gateway, every Gateway counts.
    """
    kinds = (SourceName(kind.lower()) for kind in controller.kinds if kind in names.SOURCE_KINDS)
    sources = tuple(dict.fromkeys((*settings.sources, *kinds)))
    if sources == settings.sources:
        return settings
    return replace(settings, sources=sources, gateways=settings.gateways or (_ANY_GATEWAY,))


def plan_migrations(snapshot: Snapshot, controller: Controller, settings: Settings) -> Moves:
    """Return the changes for each source of another controller if it moves to pic.

    A source belongs to the controller by its class, or by an annotation that the controller reads.
    For a source without a class, that annotation may be on a backend.
    """
    mover = _Mover(snapshot, controller, settings)
    # Each source comes with the protections that are set on its backend Services.
    sources = backends.with_protections(snapshot).ingresses
    parsed_sources = [mover.parse_source(source) for source in sources if mover.is_moving(source)]
    # One source with a login protects a host for all sources of its namespace.
    protected_hosts = {
        (parsed.source.namespace, host)
        for parsed in parsed_sources
        if parsed.options.restricts
        for host in parsed.source.hosts
    }
    migrations = [mover.build_migration(parsed, protected_hosts) for parsed in parsed_sources]
    migrations += _list_service_migrations(snapshot, controller)
    ordered = sorted(
        migrations, key=lambda migration: (migration.namespace, migration.name, migration.kind)
    )
    others = [
        source for source in sources if source.kind != names.SERVICE and not mover.is_moving(source)
    ]
    return Moves(controller, tuple(ordered), len(others), _choose_class_for_pic(settings))


def _choose_class_for_pic(settings: Settings) -> str:
    """Return the ingress class to recommend, so that this stack selects an Ingress.

    That is `pangolin` if the stack takes it, or else a plain name from `pic:ingressClasses`, or
    else a pattern from there, or `*`.
    """
    if selection.is_ours(selection.OWN_CLASS, settings):
        return selection.OWN_CLASS
    classes = filter(None, settings.ingress_classes)
    return min(classes, key=is_pattern, default="*")


def is_pattern(class_name: str) -> bool:
    """Say whether an entry of pic:ingressClasses stands for several classes."""
    return "*" in class_name or "?" in class_name


def _belongs_to_controller(source: Ingress, controller: Controller) -> bool:
    """Say whether a source has a class of another controller, or one of its annotations."""
    # cert-manager and ingress-nginx make more Ingresses for a host. They do not move.
    if selection.find_reason_to_ignore(source):
        return False
    name = selection.get_class_name(source)
    has_class = any(fnmatchcase(name, pattern) for pattern in controller.classes)
    # The annotations of the source, and the protections in its fields and on its backends.
    keys = (*source.annotations, *(protection.key for protection in source.foreign_protections))
    return (has_class and source.kind in controller.kinds) or _has_controller_annotation(
        keys, controller
    )


def _has_controller_annotation(keys: Iterable[str], controller: Controller) -> bool:
    """Say whether any of the annotation keys is one that the given controller reads."""
    # Several controllers share the prefix ingress.kubernetes.io, so a prefix is not enough.
    # `match` has the key's controller and its row in pic's table.
    return any(
        key.startswith(controller.prefixes)
        or ((match := foreign_annotations.find_row(key)) and match[0] is controller)
        for key in keys
    )


class _ParsedSource(NamedTuple):
    """A source, with the defaults of its Gateway, and the options parsed from its annotations."""

    source: Ingress
    options: IngressOptions


class _Mover:
    """Reads sources as if they had pic's class, or pic:gateways listed their Gateway."""

    def __init__(self, snapshot: Snapshot, controller: Controller, settings: Settings) -> None:
        self._controller = controller
        # Always look for lost protections, even if the stack's settings turn that off.
        self._settings = replace(settings, foreign_protection=ForeignProtection.WARN)
        entries = (*settings.gateways, _ANY_GATEWAY)
        self._parents = Parents(snapshot.gateways, snapshot.namespaces or (), entries, partial=True)
        # The controller's annotations on each Service. Protections are left out, because each
        # source already comes with those of its backends.
        self._service_annotations = {
            (service.namespace, service.name): {
                annotation.key: annotation
                for annotation in foreign_annotations.read(dict(service.foreign))
                if annotation.effect is not AnnotationEffect.PROTECTS
                and _has_controller_annotation([annotation.key], controller)
            }
            for service in snapshot.services or ()
            if service.foreign
        }

    def is_moving(self, source: Ingress) -> bool:
        """Say whether a source belongs to the controller from which the user moves to pic.

        Its class or its annotations show that. For a source without a class, an annotation on one
        of its backend Services is enough.
        """
        if _belongs_to_controller(source, self._controller):
            return True
        is_candidate = (
            source.kind in self._controller.kinds and not selection.find_reason_to_ignore(source)
        )
        return (
            is_candidate
            and not selection.get_class_name(source)
            and any(self._list_backend_annotations(source))
        )

    def _list_backend_annotations(self, source: Ingress) -> Iterator[ForeignAnnotation]:
        """Yield the other controller's annotations on a source's backend Services.

        Protections are not among them. Each key is rewritten so that it also names its Service.
        """
        for service in backends.index_backend_places(source):
            for key, found in self._service_annotations.get(service, {}).items():
                place = Misplaced(key, Ref(names.SERVICE, *service))
                yield replace(found, row=replace(found.row, key=str(place)))

    def parse_source(self, source: Ingress) -> _ParsedSource:
        """Return a source with the options that pic would parse from its annotations.

        An HTTPRoute may inherit other options from each of its Gateways. Then the riskiest are
        returned.
        """
        if source.kind == names.SERVICE:
            return _ParsedSource(source, ports.parse_service_options(source, self._settings))
        without_gateway = _ParsedSource(source, selection.parse_options(source, self._settings))
        return min(
            self._parse_at_each_listener(source),
            # Riskiest first: another controller's protection is lost, then everyone gets in.
            key=lambda parsed: (
                not _list_unanswered_signs(parsed.options),
                parsed.options.restricts,
            ),
            default=without_gateway,
        )

    def _parse_at_each_listener(self, route: Ingress) -> Iterator[_ParsedSource]:
        """Yield an HTTPRoute with its options, once for each listener that it attaches to.

        The route inherits pic's annotations from the listener's Gateway. Any other source yields
        nothing.
        """
        if route.route is None:
            return
        hostnames = [names.normalise_or_keep(host) for host in route.hosts] or [""]
        attached, _ = self._parents.find_attachments(route.route, route.namespace, hostnames)
        for listener in (attachment.listener for attachment in attached):
            gateway = listener.gateway.source
            inherited = annotations.read(gateway.annotations, gateway.labels, gateway.namespace)
            defaults = route_options.select_gateway_defaults(gateway)
            source = route_options.with_defaults(route, defaults)
            options = route_options.merge_route_options(route, defaults, inherited, self._settings)
            # With this value in `pic:gateways`, requests bypass the Gateway and its filters.
            if listener.entry.target is GatewayDestination.ROUTES:
                bypassed = (
                    *of_routes.list_rule_signs(route.route),
                    *of_routes.list_gateway_signs(route, route.route, {"": [listener]}),
                )
                options = replace(options, signs=(*options.signs, *bypassed))
            yield _ParsedSource(source, options)

    def build_migration(
        self, parsed: _ParsedSource, protected_hosts: Collection[tuple[str, str]]
    ) -> Migration:
        """Return the changes for a source if it moves from the other controller to pic.

        `protected_hosts` has the namespace and name of each host that some source protects under
        pic.
        """
        source, options = parsed
        on_source = foreign_annotations.read(source.annotations)
        # Protections also come from backends, from the controller's defaults and from Gateways.
        found = (
            *on_source,
            *lost_annotations.find_implied_protections(source, on_source, self._controller),
        )
        found += tuple(
            _make_gateway_protection(key) for key in _list_further_protections(options, found)
        )
        problems = (*options.problems, *annotations.find_yaml_problems(source))
        messages = [
            problem.message
            for problem in problems
            if problem.reason is not Reason.FOREIGN_ANNOTATION
        ]
        hosts = () if source.kind == names.SERVICE else source.hosts
        return Migration(
            source.kind,
            source.namespace,
            source.name,
            class_name=selection.get_class_name(source),
            hosts=source.hosts,
            found=_sort_by_effect((*found, *self._list_backend_annotations(source))),
            safeguard=self._describe_safeguard(parsed, found, protected_hosts),
            patterns=() if options.path_regex else tuple(_list_pattern_paths(source)),
            doubts=(
                *filter(None, (_describe_host_problem(host, self._settings) for host in hosts)),
                *dict.fromkeys(messages),
            ),
        )

    def _describe_safeguard(
        self,
        parsed: _ParsedSource,
        found: Sequence[ForeignAnnotation],
        protected_hosts: Collection[tuple[str, str]],
    ) -> str:
        """Return why the move to pic does not make a source's hosts public; empty if it may.

        `found` has the source's annotations for other controllers. `protected_hosts` has the
        namespace and name of each host that some source protects under pic.
        """
        source, options = parsed
        # Any protection of the other controller is replaced by pic's own annotations.
        signs = (Sign(each.key) for each in found if each.effect is AnnotationEffect.PROTECTS)
        if not lost_annotations.select_unanswered_signs(signs, options):
            return "an annotation of pic decides who may open the hosts"
        # pic exposes nothing new if the source is disabled, or has an unreadable value (`is_kept`).
        if options.enabled is Switch.OFF or options.is_kept:
            return "one of pic's annotations keeps the hosts from being exposed"
        if source.hosts and all(
            (source.namespace, host) in protected_hosts for host in source.hosts
        ):
            return "another Ingress or route for these hosts decides who may open them"
        has_default = self._settings.default_login and source.kind != names.SERVICE
        return (
            f"{wording.name_setting('defaultLogin')} requires a login"
            if has_default and not options.no_sso
            else ""
        )


def _list_further_protections(
    options: IngressOptions, found: Iterable[ForeignAnnotation]
) -> list[str]:
    """Return the keys of the foreign protections in `options` that `found` does not have.

    These are the protections that a route has at its Gateway.
    """
    known = {annotation.key for annotation in found}
    return [
        sign.name
        for sign in _list_unanswered_signs(options)
        if str(Misplaced(sign.key, sign.on)) not in known
    ]


def _list_unanswered_signs(options: IngressOptions) -> list[Sign]:
    return lost_annotations.select_unanswered_signs(dict.fromkeys(options.signs), options)


def _make_gateway_protection(key: str) -> ForeignAnnotation:
    """Return a protection at a route's Gateway as a foreign annotation, for the report."""
    row = AnnotationRow(key, Topic.GATEWAY, "protects the route at its Gateway")
    # `UNLISTED` stands for a controller that pic has no table for.
    return ForeignAnnotation(peers.UNLISTED, row, AnnotationEffect.PROTECTS)


def _list_service_migrations(snapshot: Snapshot, controller: Controller) -> Iterator[Migration]:
    """Yield a migration for each Service that only the other controller exposes, by annotations.

    Nothing is yielded for a controller that reads Ingresses. Its annotations on a Service only
    configure a backend.
    """
    pic_sources = {
        (source.namespace, source.name)
        for source in snapshot.ingresses
        if source.kind == names.SERVICE
    }
    for service in () if names.INGRESS in controller.kinds else snapshot.services or ():
        on_service = dict(service.foreign)
        is_pic_source = (service.namespace, service.name) in pic_sources
        if not is_pic_source and _has_controller_annotation(on_service, controller):
            found = _sort_by_effect(foreign_annotations.read(on_service))
            safeguard = (
                "set the protection again on the Ingress or the port that exposes this Service"
                " with pic"
            )
            # Such a Service has no class, no hosts and no paths.
            yield Migration(
                names.SERVICE,
                service.namespace,
                service.name,
                class_name="",
                hosts=(),
                found=found,
                safeguard=safeguard,
                patterns=(),
                doubts=(_NO_SOURCE,),
            )


def _sort_by_effect(found: Iterable[ForeignAnnotation]) -> tuple[ForeignAnnotation, ...]:
    """Return annotations by their effect under pic: protections, other losses, then the rest."""
    return tuple(sorted(found, key=lambda annotation: (_ORDER[annotation.effect], annotation.key)))


def _describe_host_problem(written: str, settings: Settings) -> str:
    """Return why pic or an operator may refuse a host, given as written; empty if neither does."""
    try:
        host = names.normalise_public_host(written)
    except names.UnusableHostError as error:
        return f"host {written[:253]} is refused: {error}"
    # The host is fine if it has a subdomain, or if the target can serve a bare domain.
    if settings.capabilities.base_domains or names.find_registrable_domain(host) != host:
        return ""
    return (
        f"host {host} has no subdomain, which an operator may refuse. The target pangolin-api"
        " supports such hosts"
    )


def _list_pattern_paths(ingress: Ingress) -> Iterable[IngressPath]:
    """Yield the paths of an Ingress that look like a regular expression or another pattern."""
    for path in (path for rule in ingress.rules for path in rule.paths):
        is_free_form = path.kind is PathType.IMPLEMENTATION_SPECIFIC
        if paths.detect_syntax(path.path, free=is_free_form) is PathSyntax.PATTERN:
            yield path


_ORDER = {AnnotationEffect.PROTECTS: 0, AnnotationEffect.LOST: 1, AnnotationEffect.NONE: 2}


def as_json(all_moves: Moves) -> dict[str, object]:
    """Return the migrations of another controller's sources, as the JSON of `pic plan --from`.

    For each annotation, `there` is what it does under that controller, and `here` what to do under
    pic.
    """
    return {
        "version": 1,
        "from": all_moves.controller.name,
        "ingresses": [
            {
                **({} if move.kind == names.INGRESS else {"kind": move.kind}),
                "namespace": move.namespace,
                "name": move.name,
                "class": move.class_name or None,
                "hosts": list(move.hosts),
                "becomesPublic": move.exposes,
                "annotations": [
                    {
                        "key": found.key,
                        "effect": found.effect.value,
                        "there": found.row.purpose or None,
                        "here": move.describe_replacement(found),
                    }
                    for found in move.found
                ],
                "patterns": [paths.describe_path(path) for path in move.patterns],
                **({"problems": list(move.doubts)} if move.doubts else {}),
            }
            for move in all_moves.moves
        ],
        "others": all_moves.others,
    }
