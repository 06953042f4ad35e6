"""Claims the hosts of the Ingresses that opt in, with their ingress controller as backend."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.model import names
from pic.model.ingress import Ingress
from pic.model.notices import Notice, Problem, Reason, Ref, Stop
from pic.model.snapshot import Snapshot
from pic.planning.hosts.claims import Claim, ClaimedHost, ClaimReader
from pic.planning.hosts.controllers.services import ControllerServices
from pic.planning.hosts.proxies import proxy_service
from pic.planning.hosts.proxies.middlewares import Middlewares
from pic.planning.hosts.proxies.routes import parse_traefik_annotation
from pic.planning.hosts.proxies.software import TRAEFIK, Classes
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import annotations, selection
from pic.planning.sources.foreign.filters import is_applied
from pic.planning.sources.foreign.foreign_annotations import HTTPS_REDIRECTS
from pic.settings.field import Tenants
from pic.settings.parse import Settings
from pic.settings.proxy_entries import ControllerEntry


def collect_claims(snapshot: Snapshot, reader: ClaimReader) -> list[Claim]:
    """Return the claims of the Ingresses that have a controller's class and `enabled: "true"`.

    An Ingress that never owns a host, such as a canary or an ACME solver, is recorded as ignored.
    """
    reader.notices.put(*_check_controller_classes(snapshot, reader.settings))
    ingresses = _ControllerIngresses(snapshot, reader.settings, reader.notices)
    claims: list[Claim] = []
    for ingress in snapshot.ingresses:
        controller = selection.find_controller(ingress, reader.settings)
        if controller is None or not selection.opts_in(ingress):
            continue
        if reason := selection.find_reason_to_ignore(ingress):
            reader.ignored[ingress.key] = Stop(reason, selection.WHY_IGNORED[reason])
            continue
        for selected in ingresses.split_by_host(ingress, controller):
            claims += reader.claim_hosts(selected)
    return claims


def _check_controller_classes(snapshot: Snapshot, settings: Settings) -> Iterator[Notice]:
    """Yield a warning for each class in `pic:controllers` that the cluster does not know."""
    # Without a cluster and its IngressClasses, pic cannot tell which classes exist.
    if not (snapshot.cluster_id and snapshot.classes):
        return
    known = {ingress_class.name for ingress_class in snapshot.classes}
    # `unchosen` has the Ingresses that pic reads, but does not take as sources.
    known.update(map(selection.get_class_name, (*snapshot.ingresses, *snapshot.unchosen)))
    for controller in settings.controllers:
        if controller.class_name not in known:
            message = (
                f"{wording.name_setting('controllers')} names the class {controller.class_name},"
                " but the cluster has no such IngressClass, and no Ingress of that class."
                " Check it for a typo"
            )
            yield Notice(
                Reason.OBJECT_IGNORED, Ref("Setting", "", "controllers"), message, urgent=True
            )


class _ControllerIngresses:
    """Rewrites the Ingresses of a controller, so that its Service is their only backend."""

    def __init__(self, snapshot: Snapshot, settings: Settings, notices: NoticeLog) -> None:
        self._settings = settings
        self._schema = snapshot.schema
        self._notices = notices
        self._services = ControllerServices(snapshot, settings)
        self._middlewares = Middlewares(snapshot.middlewares)
        self._classes = Classes(snapshot)

    def split_by_host(
        self, ingress: Ingress, controller: ControllerEntry
    ) -> Iterator[selection.Selected]:
        """Yield a copy of an Ingress for each host, which sends that host to the controller.

        A copy has an error for its host if the controller cannot serve as the backend. All problems
        are logged.
        """
        proxy = self._services.proxies[controller.class_name]
        selected = self._select_ingress(ingress, controller)
        self._notices.record_decision(selected.ingress.key, selected)
        obstacle = self._find_obstacle(ingress, controller)
        if not ingress.rules:
            # Without rules there is no host to rewrite, so the Ingress is passed on as it is.
            yield selected
        for host in dict.fromkeys(names.normalise_or_keep(rule.host) for rule in ingress.rules):
            proxied = proxy_service.with_proxy_backend(selected, host, proxy, self._schema)
            proxied = proxy_service.with_error(proxied, host, obstacle)
            self._notices.add(ingress, *proxied.problems, *proxied.errors.values())
            yield proxied

    def _select_ingress(self, ingress: Ingress, controller: ControllerEntry) -> selection.Selected:
        """Return an Ingress with its options and tunnel, and warn about reserved annotations.

        Reserved annotations, such as `subdomain`, could reach another host at the controller, so
        they are dropped.
        """
        class_name = controller.class_name
        for key in sorted(proxy_service.RESERVED & ingress.annotations.keys()):
            message = (
                f"{key} has no effect, because it could reach another host at the ingress"
                " controller. Use the controller's own annotations, or the host of the rule"
            )
            self._notices.add(ingress, Problem(Reason.TARGET_CANNOT, message))
        # These tables list the annotations that this controller understands.
        tables = self._classes.find_ingress_software(class_name).tables
        source = replace(
            ingress, annotations=proxy_service.without_reserved_annotations(ingress.annotations)
        )
        # The controller still applies its own annotations. Hide them from the parser of options,
        # which would warn that they have no effect.
        without_applied = replace(
            source,
            annotations={k: v for k, v in source.annotations.items() if not is_applied(k, tables)},
            foreign_protections=tuple(
                protection
                for protection in source.foreign_protections
                if not is_applied(protection.key, tables)
            ),
        )
        options = selection.parse_options(without_applied, self._settings)
        tunnel = controller.tunnel or self._settings.default_tunnel
        tunnel_setting = wording.name_setting(
            "controllers" if controller.tunnel else "defaultTunnel"
        )
        return selection.Selected(
            replace(source, controller=class_name), options, tunnel, class_name, tunnel_setting
        )

    def _find_obstacle(self, ingress: Ingress, controller: ControllerEntry) -> Problem | None:
        """Return why no host of an Ingress can be exposed through its controller; else None.

        The reasons are a cluster with many tenants and no `pic:hostPolicy`, a controller's Service
        that pic cannot resolve, and a redirect to HTTPS behind a plain HTTP port.
        """
        if self._settings.tenants is Tenants.MANY and self._settings.host_policy is None:
            message = (
                "pic cannot see every route of an ingress controller, so a namespace could expose"
                " the internal host of another one by naming it. Set"
                f" {wording.name_setting('hostPolicy')}. If a single team uses the cluster, you can"
                f" instead set {wording.name_setting('tenants')} to one"
            )
            return Problem(Reason.HOST_NOT_ALLOWED, message)
        if problem := self._services.problems.get(controller.class_name):
            return problem
        is_plain = self._services.proxies[controller.class_name].scheme == "http"
        if cause := is_plain and self._find_https_redirect(ingress, controller):
            message = (
                f"the Ingress redirects to HTTPS ({cause}), but {controller.service} speaks plain"
                " HTTP, so visitors would be redirected for ever. Name the controller's port for"
                f" HTTPS in {wording.name_setting('controllers')}"
            )
            return Problem(Reason.BACKEND_INVALID, message)
        return None

    def _find_https_redirect(self, ingress: Ingress, controller: ControllerEntry) -> str:
        """Return the cause of an Ingress's redirect to HTTPS; empty if pic sees none.

        The result names a Traefik Middleware, an annotation or `spec.tls`. `product` is the kind of
        controller, such as Traefik. It is empty if pic cannot tell, and then all three count.
        """
        product = self._classes.find_ingress_software(controller.class_name).name
        causes = []
        if product in ("", TRAEFIK):
            middleware_names = parse_traefik_annotation(ingress.annotations, "router.middlewares")
            causes += self._middlewares.find_redirects(middleware_names)
        if product != TRAEFIK:
            switches = {
                key: annotations.parse_switch(ingress.annotations, key) for key in HTTPS_REDIRECTS
            }
            causes += [key for key, switch in switches.items() if switch is annotations.Switch.ON]
            # Unlike Traefik, nginx and HAProxy redirect each host that has a certificate.
            if ingress.has_tls and annotations.Switch.OFF not in switches.values():
                causes.append("spec.tls")
        return next(iter(causes), "")


def require_whole_hosts(
    claimed_hosts: Iterable[ClaimedHost],
    _claims: Sequence[Claim],
    _snapshot: Snapshot,
    notices: NoticeLog,
) -> Iterator[ClaimedHost]:
    """Yield each host, with an error if only some of its claims go through one controller.

    Otherwise a source outside that controller could set the Host header, and so reach a different
    host at the controller. If one Ingress of a controller has an error, the whole host gets it too.
    """
    for claimed in claimed_hosts:
        # `controller` is empty for a source that goes through none.
        by_controller = {claim.ingress.controller: claim.ingress for claim in claimed.claims}
        if len(by_controller) == 1:
            yield _spread_ingress_error(claimed, notices)
            continue
        first, second, *_ = by_controller.values()
        message = (
            f"{first.about.title} and {second.about.title} lead to {claimed.host} in different"
            " ways, but an ingress controller serves a whole host. Remove the host from one of them"
        )
        yield claimed.with_error(Problem(Reason.SOURCES_DIFFER, message), notices)


def _spread_ingress_error(claimed: ClaimedHost, notices: NoticeLog) -> ClaimedHost:
    """Return a claimed host, with an error on all claims if one Ingress of a controller has one.

    The controller would serve the paths of that Ingress all the same, so pic cannot expose only the
    others.
    """
    for claim in claimed.claims:
        if claim.ingress.controller and claim.error:
            message = (
                f"the ingress controller also serves {claim.ingress.about.title} at {claimed.host},"
                " and pic cannot expose that one as it is. Follow its warning"
            )
            return claimed.with_error(Problem(claim.error.reason, message), notices)
    return claimed
