"""Reports the objects that seem to be meant for pic but are not used, and how to correct them."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.ingress import Ingress, Key
from pic.model.names import GATEWAY, HTTP_ROUTE, INGRESS, SERVICE, is_port_list
from pic.model.notices import (
    NO_STOP,
    NOT_SELECTED,
    Ending,
    Ignored,
    Notice,
    Reason,
    Ref,
    SourceAccount,
    Stop,
)
from pic.model.read_failures import PIHOLE
from pic.model.snapshot import Snapshot
from pic.model.unused import Unused
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import selection, unknown_class
from pic.planning.sources.annotations import (
    LOOK_ALIKES,
    MOST_SHOWN,
    NAMES,
    PREFIX,
    Switch,
    is_meant_for_pic,
    parse_switch,
)
from pic.planning.sources.look_alikes import is_one_edit
from pic.settings.kinds import INGRESS_ROUTE
from pic.settings.parse import Settings

_DNS = "pihole.io/"
_MOST_KEYS = 3
_PORT_ROUTE_KINDS = ("TLSRoute", "TCPRoute", "UDPRoute", "IngressRouteTCP", "IngressRouteUDP")
_ENABLED = f"{PREFIX}enabled"


def check_namespaces_exist(snapshot: Snapshot, settings: Settings) -> Iterator[Notice]:
    """Yield a notice for each namespace of `pic:namespaces` that the cluster does not have."""
    for namespace in snapshot.namespaces or ():
        # The register's namespace may be missing too, but the guard reports that.
        if not namespace.exists and namespace.name in settings.namespaces:
            message = (
                f"{wording.name_setting('namespaces')} lists this namespace,"
                " but the cluster does not have it"
            )
            yield Notice(Reason.NAMESPACE_NOT_FOUND, Ref("Namespace", "", namespace.name), message)


def report_unused_objects(
    snapshot: Snapshot, settings: Settings, ignored: Mapping[Key, Stop], log: NoticeLog
) -> None:
    """Log a notice for each object that seems meant for pic, but that this stack does not use.

    These are ignored sources, sources that ask for a missing target, and a `pic:gateways` without
    effect. An object that an earlier notice explains is left out.

    Args:
        snapshot: The objects that the run has read.
        settings: The settings of the stack.
        ignored: Why sources do not count, by their key.
        log: Gets the notices.
    """
    log.put(*_check_unknown_default_class(snapshot, ignored))
    sources: Sequence[Ingress] = snapshot.ingresses
    # `is_chosen` means that a user's program has named the sources, through the component.
    if snapshot.is_chosen and settings.capabilities.hosts:
        # The component has its own warning for an ignored Ingress, which a notice would suppress.
        sources = [source for source in sources if source.route or source.key not in ignored]
    for notice in _check_ignored_sources(sources, ignored, settings):
        log.put_unless_reported(notice, [notice.about])
    if settings.capabilities.hosts and not snapshot.is_chosen:
        for notice in _check_missing_classes(snapshot, ignored, settings):
            log.put_unless_reported(notice, [notice.about])
    log.put(*_check_missing_targets(sources, settings))
    if settings.gateways and not settings.reads_kind(HTTP_ROUTE):
        message = (
            f"this stack ignores the routes of the Gateways in {wording.name_setting('gateways')}."
            f" To expose all those routes, add httproute to {wording.name_setting('sources')}."
            f" Otherwise remove {wording.name_setting('gateways')}"
        )
        log.put(Notice(Reason.OBJECT_IGNORED, Ref("Setting", "", "gateways"), message, urgent=True))


def report_unread_annotations(
    snapshot: Snapshot,
    settings: Settings,
    ignored: Mapping[Key, Stop],
    served: Collection[Ref],
    log: NoticeLog,
) -> None:
    """Log the objects of other kinds with pic's annotations or class, and the misspelt opt-ins.

    `served` has the routes that a proxy serves at an exposed host. They are neither unused nor
    local, and have warnings of their own.
    """
    for unused in _list_unused_objects(snapshot, settings):
        if _get_planned_ref(unused) in served:
            continue
        if why_meant := _explain_meant_for_pic(unused, settings):
            # A protecting annotation on a Service or a Namespace may already have been reported as
            # misplaced, in a notice about the source that it was meant for.
            skip_if_reported: list[object] = [(unused.about, key) for key in unused.keys]
            if unused.about.kind != SERVICE:
                skip_if_reported.append((unused.about, Reason.UNKNOWN_ANNOTATION))
            # A stack with other settings may read it.
            may_be_for_other_stack = unused.about.kind in (INGRESS, HTTP_ROUTE, GATEWAY)
            message = f"{why_meant}, but {_explain_unused(unused, settings)}"
            notice = Notice(
                Reason.OBJECT_IGNORED, unused.about, message, urgent=not may_be_for_other_stack
            )
            log.put_unless_reported(notice, skip_if_reported)
    local = [source for source in snapshot.ingresses if source.about not in served]
    log.put(*_check_misspelt_opt_ins(local, ignored))


def list_host_keys(
    annotations: Mapping[str, str | None], labels: Collection[str]
) -> tuple[str, ...]:
    """Return the keys by which an object seems to tell pic something about its hosts, sorted."""
    keys = set(filter(LOOK_ALIKES.resolve_key, labels))
    for key in annotations:
        if key.startswith(PREFIX) or key in NAMES or is_meant_for_pic(key):
            keys.add(key)
    return tuple(sorted(keys))


def _check_ignored_sources(
    sources: Sequence[Ingress], ignored: Mapping[Key, Stop], settings: Settings
) -> Iterator[Notice]:
    """Yield a notice for each ignored source that seems to be meant for pic.

    Either its class is a typo of pic's, or it has pic's annotations but another class or Gateway.
    """
    for source in sources:
        stop = ignored.get(source.key, NO_STOP)
        if stop.reason is Ignored.MISSPELT_CLASS:
            message = f"pic ignores this Ingress because of its {stop.message}"
            yield Notice(Reason.OBJECT_IGNORED, source.about, message, urgent=True)
        elif stop.reason in NOT_SELECTED and _has_pic_annotations(source):
            cause = "this object has pic's annotations, but this stack ignores it"
            if stop.reason is Ignored.NO_CLASS:
                cause = "the Ingress has no class, so pic ignores it despite its annotations"
            message = f"{cause}. To expose it, {describe_how_to_expose(source, settings)}"
            # A forgotten class is far more likely than another stack for the default class.
            is_urgent = stop.reason is Ignored.NO_CLASS
            yield Notice(Reason.OBJECT_IGNORED, source.about, message, urgent=is_urgent)


def _check_missing_classes(
    snapshot: Snapshot, ignored: Mapping[Key, Stop], settings: Settings
) -> Iterator[Notice]:
    """Yield a remark for each Ingress without a class, in a cluster without a default class."""
    if not snapshot.cluster_id or any(known.default for known in snapshot.classes or ()):
        return
    for source in snapshot.ingresses:
        has_no_class = ignored.get(source.key, NO_STOP).reason is Ignored.NO_CLASS
        is_for_dns = any(key.startswith(_DNS) for key in source.annotations)
        # Other checks speak of an Ingress that comes from a file or has pic's annotations.
        if has_no_class and not (is_for_dns or source.origin or _has_pic_annotations(source)):
            advice = describe_how_to_expose(source, settings)
            message = f"the Ingress has no class, so pic ignores it. To expose it, {advice}"
            yield Notice(Reason.OBJECT_IGNORED, source.about, message)


def describe_how_to_expose(source: Ingress, settings: Settings) -> str:
    """Return advice on how to expose one ignored source, but not the others of its class.

    A route needs a listed Gateway. An Ingress can opt in behind its own controller, or take a class
    of pic. If its class begins with `pangolin`, only the second way is offered.
    """
    if source.route:
        return f"attach it to a Gateway of {wording.name_setting('gateways')}"
    ours = ", ".join(filter(None, settings.ingress_classes)) or selection.OWN_CLASS
    directly = f"give it a class of pic ({ours})"
    class_name = selection.get_class_name(source)
    if class_name.startswith(selection.OWN_CLASS):
        return directly
    behind_controller = (
        f"add the controller of the class {class_name[:MOST_SHOWN]} to"
        f" {wording.name_setting('controllers')}"
    )
    if listed := _find_similar_controller(class_name, settings):
        behind_controller = (
            f"check the spelling of its class {class_name[:MOST_SHOWN]!r}, because"
            f" {wording.name_setting('controllers')} has {listed!r}. Correct the class, or"
            " add a second controller"
        )
    if not class_name:
        behind_controller = (
            f"give it the class of a controller in {wording.name_setting('controllers')}"
        )
    if not selection.opts_in(source):
        behind_controller += f' and set {_ENABLED} to "true"'
    if not class_name:
        return (
            f"set spec.ingressClassName to a class of pic ({ours}). To keep an ingress controller"
            f" in front of it, {behind_controller}"
        )
    return f"{behind_controller}. Or {directly}, so that no controller stands in front of it"


def _find_similar_controller(class_name: str, settings: Settings) -> str:
    """Return the class in `pic:controllers` that differs only by its case or one typo; else ""."""
    listed = [controller.class_name for controller in settings.controllers]
    if class_name in listed:
        return ""
    return next((name for name in listed if is_one_edit(name.lower(), class_name.lower())), "")


def _check_unknown_default_class(
    snapshot: Snapshot, ignored: Mapping[Key, Stop]
) -> Iterator[Notice]:
    """Yield a warning for each Ingress of the files that an unread default class may expose."""
    remedy = "add the default IngressClass to the files"
    if snapshot.cluster_id:
        remedy = "let pic list ingressclasses"
    for source in unknown_class.list_sources(snapshot):
        has_no_class = ignored.get(source.key, NO_STOP).reason is Ignored.NO_CLASS
        # Files alone often have Ingresses that are not meant for pic at all.
        if has_no_class and (snapshot.cluster_id or _has_pic_annotations(source)):
            message = (
                "the Ingress has no class, so it gets the cluster's default class, which pic has"
                " not read. A deployment may expose it, although this report does not show that."
                f" Set spec.ingressClassName, or {remedy}"
            )
            yield Notice(Reason.OBJECT_IGNORED, source.about, message, urgent=True)


def _check_misspelt_opt_ins(
    sources: Sequence[Ingress], ignored: Mapping[Key, Stop]
) -> Iterator[Notice]:
    """Yield a warning for each Ingress of a controller that misspells the annotation `enabled`."""
    for source in sources:
        stop = ignored.get(source.key, NO_STOP)
        # `LOCAL` means that the class is in `pic:controllers`, but the Ingress has not opted in.
        if stop.reason is not Ignored.LOCAL or _ENABLED in source.annotations:
            continue
        typos = [key[:MOST_SHOWN] for key in source.annotations if _reads_like_opt_in(key)]
        labels = (key for key in source.labels if LOOK_ALIKES.resolve_key(key) == "enabled")
        typos += [f"the label {key[:MOST_SHOWN]}" for key in labels]
        if typos:
            message = (
                f"{min(typos)} has no effect, so the Ingress stays local. To expose it, set the"
                f' annotation {_ENABLED} to "true"'
            )
            yield Notice(Reason.UNKNOWN_ANNOTATION, source.about, message)


def _reads_like_opt_in(key: str) -> bool:
    """Say whether an annotation key may be meant as `enabled`."""
    if key == "enabled":
        return True
    if meant := LOOK_ALIKES.resolve_typo(key):
        return meant == "enabled"
    # Any unknown name below the prefix may be meant as one, such as `enable` or `expose`.
    return key.startswith(PREFIX) and key.removeprefix(PREFIX) not in NAMES


def build_source_accounts(snapshot: Snapshot, settings: Settings) -> Iterator[SourceAccount]:
    """Yield a row for the report of all sources about each object that pic takes no hosts from.

    An object gets a row, with the reason, if it routes hosts or seems meant for pic. A Service that
    is a source of ports is left out.
    """
    port_services = {source.about for source in snapshot.ingresses if source.kind == SERVICE}
    for unused in _list_unused_objects(snapshot, settings):
        if unused.about not in port_services and (
            unused.is_route or _explain_meant_for_pic(unused, settings)
        ):
            stop = Stop(Reason.OBJECT_IGNORED, _explain_unused(unused, settings))
            yield SourceAccount(unused.about, Ending.IGNORED, stop, origin=unused.origin)


def _list_unused_objects(snapshot: Snapshot, settings: Settings) -> list[Unused]:
    """Return the objects in this stack's namespaces of a kind that pic takes no hosts from."""
    # `is_chosen` means that a user's program has named the sources, so other objects do not matter.
    in_cluster = () if snapshot.is_chosen else snapshot.unused
    # An object may be in both lists. The copy from the files wins, since it has the line number.
    found = {
        _get_planned_ref(unused): unused
        for unused in (*in_cluster, *(snapshot.files.unused if snapshot.files else ()))
    }
    namespaces = ("", *settings.namespaces)
    return [
        unused
        for unused in found.values()
        if not settings.namespaces or unused.about.namespace in namespaces
    ]


def _get_planned_ref(unused: Unused) -> Ref:
    """Return an object's name in a plan. The file of an IngressRoute may name no namespace."""
    about = unused.about
    if about.kind == INGRESS_ROUTE and not about.namespace:
        return Ref(about.kind, "default", about.name)
    return about


def _explain_meant_for_pic(unused: Unused, settings: Settings) -> str:
    """Return why an unused object seems meant for pic, such as "this object has …"; else "".

    It has pic's annotations (`keys`) or a class of pic, or is a route on a Gateway in
    `pic:gateways`. A Gateway that is itself listed there is in use, so it gives "".
    """
    kind = unused.about.kind
    if kind == GATEWAY and _is_listed(str(unused.about), settings):
        return ""
    if unused.keys:
        keys = [key[:MOST_SHOWN] for key in unused.keys]
        return f"this object has {format_first_names(keys, _MOST_KEYS)}"
    if unused.class_name and selection.is_ours(unused.class_name, settings):
        return f"this object has the class {unused.class_name[:MOST_SHOWN]}"
    gateways = (f"{ref.namespace}/{ref.name}" for ref in unused.parents if ref.kind == GATEWAY)
    for name in gateways:
        if _is_listed(name, settings):
            return f"this route is attached to Gateway {name}"
    return ""


def _is_listed(gateway: str, settings: Settings) -> bool:
    """Say whether this stack reads routes and `pic:gateways` matches the Gateway `NS/NAME`."""
    entries = settings.gateways if settings.reads_kind(HTTP_ROUTE) else ()
    return any(fnmatchcase(gateway, entry.gateway) for entry in entries)


def _explain_unused(unused: Unused, settings: Settings) -> str:
    """Return why pic does not use an object, with advice on a replacement."""
    kind = unused.about.kind
    if kind in (INGRESS, HTTP_ROUTE):
        return (
            f"this stack reads no {kind}. Add {kind.lower()} to {wording.name_setting('sources')}"
        )
    if kind == GATEWAY:
        also = (
            ""
            if settings.reads_kind(HTTP_ROUTE)
            else f", and httproute to {wording.name_setting('sources')}"
        )
        return (
            "this stack does not use the Gateway. To expose all its routes,"
            f" add it to {wording.name_setting('gateways')}{also}. To expose only some,"
            f" first set {_ENABLED} to"
            ' "false" on the Gateway, and to "true" on those routes'
        )
    advice_for_ports = f"write {PREFIX}tcp-ports or {PREFIX}udp-ports on"
    if kind == SERVICE:
        if all(key.startswith(_DNS) for key in unused.keys) and unused.keys:
            return (
                "pic creates no DNS record for a Service. Put the annotations on an Ingress or an"
                f" HTTPRoute, with the names in {_DNS}hosts and the address in {_DNS}target-ip"
            )
        return (
            f"a Service gets no host. Write an Ingress for it, or for a port {advice_for_ports} it"
        )
    if kind in _PORT_ROUTE_KINDS or any(map(is_port_list, unused.keys)):
        return f"pic opens no port for the kind {kind[:MOST_SHOWN]}: {advice_for_ports} the Service"
    return (
        f"pic takes no hosts from the kind {kind[:MOST_SHOWN]}. Write an Ingress or an HTTPRoute,"
        " and put pic's annotations there"
    )


def _has_pic_annotations(source: Ingress) -> bool:
    """Say whether a source has one of pic's annotations and is not switched off."""
    return not selection.opts_out(source) and any(
        key.startswith(PREFIX) for key in source.annotations
    )


def _wants_dns_record(source: Ingress) -> bool:
    """Say whether a source asks Pi-hole for DNS records, with `pihole.io/register`."""
    is_on = parse_switch(source.annotations, f"{_DNS}register") is Switch.ON
    return is_on and source.kind != SERVICE


def _check_missing_targets(sources: Sequence[Ingress], settings: Settings) -> Iterator[Notice]:
    """Yield one notice for all sources that ask for a target which the stack does not have."""
    # The sources, by the text that names their request and the missing target.
    asking_for: dict[str, list[Ingress]] = {}
    targets = wording.name_setting("targets")
    if not settings.capabilities.records:
        asking_for[f"a DNS record, but {targets} lacks {PIHOLE}"] = list(
            filter(_wants_dns_record, sources)
        )
    if not settings.capabilities.hosts:
        ours = (
            source
            for source in sources
            if selection.is_ours(selection.get_class_name(source), settings)
        )
        asking_for[f"Pangolin, but {targets} has only Pi-hole"] = [
            source for source in ours if not _wants_dns_record(source)
        ]
    for what, asking in asking_for.items():
        if asking:
            others = len(asking) - 1
            who = f"this object and {others:,} more ask" if others else "this object asks"
            message = f"{who} for {what}. Add the target, unless another stack has it"
            yield Notice(Reason.OBJECT_IGNORED, min(source.about for source in asking), message)
