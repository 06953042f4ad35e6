"""Finds the protections and features of other controllers that a source loses."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model.access_control import stranger_paths
from pic.model.access_control.access import DENY, AccessRule
from pic.model.ingress import Ingress
from pic.model.names import SERVICE
from pic.model.notices import Misplaced, Problem, Reason
from pic.model.proxies import Filter, FilterKind
from pic.model.signs import Sign
from pic.planning.sources.annotations import (
    MOST_KEYS,
    PREFIX,
    IngressOptions,
)
from pic.planning.sources.foreign import clouds, foreign_annotations, peers
from pic.planning.sources.foreign.foreign_annotations import (
    UNKNOWN_TOOL,
    ForeignAnnotation,
    find_row,
)
from pic.planning.sources.foreign.signs import has_topic, list_annotation_signs
from pic.planning.sources.foreign.table import AnnotationEffect, AnnotationRow, Controller, Topic

# Without the annotations of these topics, a backend may get requests that it cannot answer.
SCHEME_TOPICS = frozenset({Topic.SCHEME, Topic.PASSTHROUGH})
_BACKEND_TOPICS = SCHEME_TOPICS | {Topic.REWRITE}
_BY_DEFAULT = "that controller gives each host a login unless {} is {}"
_INTERNAL = "its load balancer is off the internet unless {} says otherwise"


_SSO = f"{PREFIX}sso"
_OWN_KEY = re.compile(rf"{re.escape(PREFIX)}(?!sso\b)[a-z-]+")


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
            place = str(Misplaced(protection.key, protection.on))
            row = AnnotationRow(place, match[1].topic, match[1].purpose)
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


def list_signs(source: Ingress) -> tuple[Sign, ...]:
    """Return a sign for each protection of another controller that a source has.

    Its fields, the annotations on its backends and the defaults of those controllers count too.
    """
    foreign = foreign_annotations.read(source.annotations)
    defaults = (
        Sign(found.key, filters=(Filter(FilterKind.UNKNOWN, found.key),))
        for found in find_implied_protections(source, foreign)
        if not found.elsewhere
    )
    written = (
        sign
        for sign in list_annotation_signs(source.annotations)
        # A Service that lists a port has opted in, so another tool's `enabled: "false"` is no loss.
        if source.kind != SERVICE or not has_topic(sign, Topic.OPT_OUT)
    )
    return (*written, *source.foreign_protections, *defaults)


def is_declared_public(sign: Sign, options: IngressOptions) -> bool:
    """Say whether a source has `sso: "false"`, and that can excuse a sign."""
    # Another controller for Pangolin uses pic's prefix and reads sso too. Its users may combine
    # false with another protection, so that protection still counts.
    is_of_peer = sign.key.startswith(PREFIX) and sign.key in peers.KEYS
    return options.no_sso and not (options.sso or is_of_peer)


def is_replaced_by_rules(sign: Sign, rules: Iterable[AccessRule]) -> bool:
    """Say whether a sign is a list of denied addresses, and some rule denies visitors too."""
    denies_visitors = any(rule.action == DENY and rule.match != "path" for rule in rules)
    return denies_visitors and has_topic(sign, Topic.DENIED)


def select_unanswered_signs(signs: Iterable[Sign], options: IngressOptions) -> list[Sign]:
    """Return the signs that a source's own annotations leave without an answer."""
    rules = options.access.rules or ()
    if not stranger_paths.can_reach(options.policy, "/*"):
        return []
    return [
        sign
        for sign in signs
        if not (is_declared_public(sign, options) or is_replaced_by_rules(sign, rules))
    ]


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
