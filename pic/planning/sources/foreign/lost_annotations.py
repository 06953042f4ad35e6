"""Finds and describes the protections and features of other controllers that a source loses."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.access_control.access import DENY
from pic.model.ingress import Ingress
from pic.model.names import SERVICE
from pic.model.notices import Misplaced, Problem, Reason
from pic.model.ports import Port
from pic.model.troubles import Cause
from pic.planning.sources.annotations import (
    MOST_KEYS,
    PREFIX,
    IngressOptions,
)
from pic.planning.sources.foreign import clouds, peers
from pic.planning.sources.foreign.foreign_annotations import (
    GUESSED,
    UNKNOWN_TOOL,
    ForeignAnnotation,
    find_row,
)
from pic.planning.sources.foreign.table import AnnotationEffect, AnnotationRow, Controller, Topic
from pic.planning.sources.key_causes import list_facts

# Without the annotations of these topics, a backend may get requests that it cannot answer.
SCHEME_TOPICS = frozenset({Topic.SCHEME, Topic.PASSTHROUGH})
_BACKEND_TOPICS = SCHEME_TOPICS | {Topic.REWRITE}
# A host with only these protections is meant to be public. They turn away some of its requests.
_OF_PUBLIC_HOSTS = frozenset({Topic.DENIED, Topic.FIREWALL})
_SURE_TOPICS = frozenset(
    {
        Topic.LOGIN,
        Topic.BASIC,
        Topic.SECRET,
        Topic.MEMBERS,
        Topic.EMAILS,
        Topic.ALLOWED,
        Topic.CERTIFICATE,
    }
)
_BY_DEFAULT = "that controller gives each host a login unless {} is {}"
_INTERNAL = "its load balancer is off the internet unless {} says otherwise"


_SSO = f"{PREFIX}sso"
_OWN_KEY = re.compile(rf"{re.escape(PREFIX)}(?!sso\b)[a-z-]+")
FOR_PORTS = (
    f"pic cannot limit who connects to a port. Take the port off the list, or set {_SSO} to false"
    " on the Service if everyone may connect"
)


def is_access_decided(options: IngressOptions, annotations: Mapping[str, str | None]) -> bool:
    """Say whether pic's own annotations decide who may enter, even if by `sso: "false"`."""
    return options.restricts or _SSO in annotations


def find_implied_protections(
    source: Ingress, foreign: Sequence[ForeignAnnotation], origin: Controller | None = None
) -> Iterator[ForeignAnnotation]:
    """Yield the protections that a source has without an annotation of its own for them.

    These are annotations on its backends, and the defaults of the controller that served it before
    pic. That controller is `origin`, or any whose annotations the source has.

    Some controllers protect every host unless an annotation, their `switch`, says otherwise. AWS's
    ALB keeps the host off the internet. Pomerium and some controllers for Pangolin give it a login.

    Args:
        source: An Ingress, a route or a Service.
        foreign: The source's annotations of other controllers.
        origin: The controller that the source comes from, if the user has said so.
    """
    for protection in source.foreign_protections:
        if match := find_row(protection.key):
            row = AnnotationRow(str(protection), match[1].topic, match[1].purpose)
            yield ForeignAnnotation(match[0], row, AnnotationEffect.PROTECTS, protection)
    # A peer's health-check key may be a typo of pic's own, so it does not point to that peer.
    likely_controllers = (
        annotation.controller
        for annotation in foreign
        if annotation.row.topic is not Topic.HEALTH or annotation.controller not in peers.PEERS
    )
    for controller in dict.fromkeys((*likely_controllers, *([origin] if origin else ()))):
        switch_key = controller.switch
        if source.kind not in controller.kinds or not controller.protects_by_default(
            source.annotations
        ):
            continue
        if controller is clouds.ALB:
            if source.kind != SERVICE:
                purpose = _INTERNAL.format(switch_key)
                row = AnnotationRow(
                    f"the default scheme of {controller.title}", Topic.INTERNAL, purpose
                )
                yield ForeignAnnotation(controller, row, AnnotationEffect.PROTECTS)
        elif not any(
            annotation.controller is controller and annotation.effect is AnnotationEffect.PROTECTS
            for annotation in foreign
        ):
            # A switch without `public_values` is called `sso`.
            login_off_value = next(iter(controller.public_values), "false")
            row = AnnotationRow(
                f"the default login of {controller.title}",
                Topic.LOGIN,
                _BY_DEFAULT.format(switch_key, login_off_value),
            )
            yield ForeignAnnotation(controller, row, AnnotationEffect.PROTECTS)


def find_lost_protections(
    source: Ingress, options: IngressOptions, foreign: Sequence[ForeignAnnotation]
) -> tuple[Misplaced, ...]:
    """Return each protection of another controller that a source loses under pic.

    `foreign` are its annotations of other controllers. Annotations on its backends and the defaults
    of those controllers count too. Protections that pic's own `options` replace are left out.
    """
    found = (*foreign, *find_implied_protections(source, foreign))
    # A Service that lists a port has opted in, so another tool's `enabled: "false"` is no loss.
    relevant = [
        annotation
        for annotation in found
        if source.kind != SERVICE or annotation.row.topic is not Topic.OPT_OUT
    ]
    return select_unreplaced_protections(relevant, options, source.annotations)


def select_unreplaced_protections(
    foreign: Sequence[ForeignAnnotation],
    options: IngressOptions,
    annotations: Mapping[str, str | None],
) -> tuple[Misplaced, ...]:
    """Return the foreign annotations that restrict access and that pic's own do not replace.

    If pic's `options` restrict access in any way, they replace all. `sso: "false"` declares the
    host public, which overrules all but the foreign keys that have pic's prefix. A deny rule
    replaces a list of denied addresses. Each result has the key, and its object unless that is the
    source.
    """
    if options.restricts:
        return ()
    found = [annotation for annotation in foreign if annotation.effect is AnnotationEffect.PROTECTS]
    if _SSO in annotations and not options.sso:
        # Another controller for Pangolin uses pic's prefix and reads sso too. Its users may combine
        # false with another protection, so that protection still counts.
        found = [
            annotation
            for annotation in found
            if annotation.key.startswith(PREFIX) and annotation.key in peers.KEYS
        ]
    has_deny_rule = any(rule.action == DENY for rule in options.access.rules or ())
    return tuple(
        annotation.elsewhere or Misplaced(annotation.key)
        for annotation in found
        if not (has_deny_rule and annotation.row.topic is Topic.DENIED)
    )


def surely_keeps_strangers_out(protection: Misplaced) -> bool:
    """Say whether a protection is a known controller's login or allow list, as `auth-url` is."""
    match = find_row(protection.key)
    return match is not None and match[1].topic in _SURE_TOPICS and match[1].purpose != GUESSED


def may_keep_strangers_out(protection: Misplaced) -> bool:
    """Say whether a protection is a login or an allow list, and not one for a public host.

    In doubt it is, as with a Middleware of Traefik or a policy of a Gateway.
    """
    match = find_row(protection.key)
    return match is None or match[1].topic not in _OF_PUBLIC_HOSTS


def make_lost_cause(host: str, source: Ingress, options: IngressOptions) -> Cause:
    """Return the cause for a source's protections of other controllers, on a host or a port."""
    lost = options.foreign_protection
    keys = list(map(str, lost))
    # Another controller shares pic's prefix. `sso: "false"` does not override its keys, so the
    # advice is to remove them.
    ours = format_first_names([key for key in keys if key.startswith(PREFIX)])
    fix = (
        f"Set {_SSO} to true to require a login, or {f'remove {ours}' if ours else 'to false'} if"
        " it should be public"
    )
    matches = filter(None, (find_row(protection.key) for protection in lost))
    # `closest` names a feature of pic that is nearer to the lost protection than a login.
    for closest in filter(None, dict.fromkeys(row.closest for _, row in matches)):
        fix += f". Alternatively, {closest}"
    if options.access.rules:
        fix += (
            ". Access rules count as protection only if they admit addresses alone, and no path or"
            " country, and end with deny cidr 0.0.0.0/0 and deny cidr ::/0"
        )
    if Port.parse(host):
        fix = f"To fix this, remove {ours} if everyone may connect" if ours else FOR_PORTS
    text = f"{format_first_names(keys)} {'has' if len(keys) == 1 else 'have'} no effect in Pangolin"
    facts = tuple(fact for key in keys for fact in list_facts(key, source.annotations.get(key)))
    cause = Cause(Reason.FOREIGN_PROTECTION, text, fix, facts=facts)
    return cause.with_source(source.annotated_title)


def make_unprotected_warning(  # noqa: PLR0913 - the source, and what becomes of its host
    host: str,
    source: Ingress,
    options: IngressOptions,
    *,
    hold: bool,
    is_live: bool = False,
    needs_block: bool = False,
) -> Problem:
    """Return the warning about a host that only another controller protects.

    Args:
        host: The public host, or the name of a port.
        source: The source that has the protection.
        options: Has the other controller's annotations and policies, in `foreign_protection`.
        hold: Whether pic refuses to expose the host for this reason.
        is_live: Whether the host exists already, so that `hold` keeps only new paths out.
        needs_block: Whether the host must not be public, so that another warning says what it is.
    """
    cause = make_lost_cause(host, source, options)
    only_warn = f"set {wording.name_setting('foreignProtection')} to warn"
    effect = f"the host {'would be' if needs_block else 'is'} public"
    further = ""
    if Port.parse(host):
        effect = f"{host} {'is not opened' if hold else 'is open to everyone'}"
        further = f". To open all such ports and hosts, {only_warn}" if hold else ""
    elif hold and is_live:
        effect = "the host serves no new path or backend of this source"
    elif hold:
        effect = "the host is not exposed"
        further = f". The host also becomes public if you remove that protection, or {only_warn}"
    message = f"{cause.text}, so {effect}. {cause.fix}{further}"
    return Problem(Reason.FOREIGN_PROTECTION, message, host, typed_cause=cause)


def make_no_effect_remark(
    foreign: Sequence[ForeignAnnotation], reported: Sequence[str], written: Collection[str]
) -> Problem | None:
    """Return one remark that lists the foreign annotations that pic ignores; None without any.

    Args:
        foreign: The source's annotations of other controllers.
        reported: The keys to leave out, because they get a warning of their own.
        written: All keys of the source. An annotation whose replacement is among them is no loss.
    """
    lost = [
        annotation
        for annotation in foreign
        if annotation.effect is not AnnotationEffect.NONE
        and annotation.key not in reported
        # An unknown tool may well go on reading its key.
        and annotation.controller is not UNKNOWN_TOOL
        and not _is_replaced(annotation, written)
    ]
    if not lost:
        return None
    problem = Problem(Reason.FOREIGN_ANNOTATION, _format_losses(lost))
    others = [found for found in lost if found.row.topic not in _BACKEND_TOPICS]
    if len(others) == len(lost):
        return problem
    return replace(problem, without_doubts=_format_losses(others))


def _is_replaced(annotation: ForeignAnnotation, written: Collection[str]) -> bool:
    """Say whether a source has the annotation of pic that the advice on a lost feature names."""
    advised = _OWN_KEY.findall(annotation.row.plain_advice)
    return annotation.effect is AnnotationEffect.LOST and any(key in written for key in advised[:1])


def describe_losses(
    foreign: Sequence[ForeignAnnotation], topics: Collection[Topic], service: str = ""
) -> str:
    """Return a message on the annotations of some topics that ask for something; else "".

    `service` is the name of the Service that has them, unless the source does.
    """
    lost = [
        found
        for found in foreign
        if found.row.topic in topics and found.effect is AnnotationEffect.LOST
    ]
    return _format_losses(lost, service)


def _format_losses(lost: Sequence[ForeignAnnotation], service: str = "") -> str:
    """Return a message that lists annotations with their replacements; empty without any."""
    if not lost:
        return ""
    parts = [f"{found.key} ({_describe_consequence(found)})" for found in lost[:MOST_KEYS]]
    rest = f"; and {len(lost) - MOST_KEYS} more" if len(lost) > MOST_KEYS else ""
    place = f" of Service {service}" if service else ""
    return f"these annotations{place} have no effect with pic: {'; '.join(parts)}{rest}"


def _describe_consequence(found: ForeignAnnotation) -> str:
    """Return the consequence of ignoring a foreign annotation, for a message."""
    # The table's text (`plain_advice`) advises a login in place of a protection. That would be
    # wrong here, since pic's own annotations or the settings have already overruled the protection.
    protects = found.effect is AnnotationEffect.PROTECTS
    return "its protection does not apply" if protects else found.row.plain_advice
