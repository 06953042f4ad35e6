"""Checks whether Pangolin can apply the rules of an HTTPRoute itself, for `target: routes`."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.access_control.access import NO_ACCESS
from pic.model.gateways import is_granted
from pic.model.harmless import is_harmless_request_header
from pic.model.ingress import (
    HttpRoute,
    Ingress,
    IngressPath,
    PathType,
    RouteRule,
    ServiceBackend,
)
from pic.model.notices import Problem, Reason
from pic.model.operators import Schema
from pic.model.snapshot import Snapshot
from pic.planning.sources.annotations import IngressOptions
from pic.settings.proxy_entries import GatewayEntry

_MOST_FIELDS = 3
_VARIABLE = re.compile(
    r"""%\w+\([^()]*\)(?::\d+)?%  # Envoy: %REQ(x-id)%
    | %(?![A-F]{2}[A-Z0-9]*%)[A-Z]{3}[A-Z0-9_]*%  # Envoy: %HOSTNAME%, but not the URL %C3%BCBER%20
    | \$\{[^{}]+\} | \$\([^()]+\) | \$[A-Za-z_]\w*  # nginx, APISIX, Kong and envsubst
    | %\[[^\[\]]+\] | %\{[^{}]+\}  # HAProxy and Apache
    | \{[a-z]+[._][-\w.]+\}  # Google Cloud, Azure and Caddy: {client_region}
    """,
    re.VERBOSE | re.ASCII,
)
_MOST_SHOWN = 80
_MOST_HEADERS = 10


def find_route_problem(
    route: HttpRoute, paths: Iterable[IngressPath], schema: Schema
) -> Problem | None:
    """Return why a route stops its whole host; None if at most some of its `paths` have to wait."""
    # `mistakes` are the errors that the API server would refuse, each as a reason and a message.
    if mistakes := [mistake for rule in route.rules for mistake in rule.mistakes]:
        return Problem(*mistakes[0])
    # An operator cannot close a path, so a more general rule would get its requests.
    obstacles = () if schema.routes_by_path else (path.obstacle for path in paths)
    return next(filter(None, obstacles), None)


def drop_unsettable_headers(route: HttpRoute, snapshot: Snapshot) -> HttpRoute:
    """Return a route that ignores each filter for harmless headers which the target cannot set."""
    # An offline review has not asked Pangolin, and assumes that it can.
    is_old = snapshot.published is not None and snapshot.published.response_headers is False
    if snapshot.schema.access and not is_old:
        return route
    rules = []
    for rule in route.rules:
        kinds = ["(ResponseHeaderModifier)"]
        headers = rule.headers
        if not snapshot.schema.access and not list_sensitive_headers(headers):
            kinds, headers = [*kinds, "(RequestHeaderModifier)"], None
        dropped = [field for field in rule.filters if field.endswith(tuple(kinds))]
        rules.append(
            replace(
                rule,
                headers=headers,
                response_headers=None,
                filters=tuple(field for field in rule.filters if field not in dropped),
                ignored=(*rule.ignored, *dropped),
            )
        )
    return route._replace(rules=tuple(rules))


def list_sensitive_headers(lines: Iterable[str] | None) -> tuple[str, ...]:
    """Return the request headers that are not harmless."""
    return tuple(
        line for line in lines or () if not is_harmless_request_header(*line.split(": ", 1))
    )


def _find_path_obstacle(
    route: Ingress, rule: RouteRule, path: IngressPath, snapshot: Snapshot
) -> Problem | None:
    """Return the first reason why Pangolin cannot apply a rule to one of its paths; else None."""
    if fields := _list_unsupported_fields(rule, path):
        return make_unsupported_problem(
            f"Pangolin does not support {format_first_names(fields, _MOST_FIELDS)}"
        )
    if beyond_operator := _list_fields_beyond_operator(rule, path, snapshot.schema):
        what = (
            "the Pangolin operator does not support"
            f" {format_first_names(beyond_operator, _MOST_FIELDS)}"
        )
        return make_unsupported_problem(what, wording.advise_api())
    return _find_backend_problem(route, rule, snapshot)


def _list_unsupported_fields(rule: RouteRule, path: IngressPath) -> list[str]:
    """Return the unsupported fields of a rule, without those of its other matches."""
    return [
        field
        for field in rule.unsupported
        if field.startswith(f"{path.where}.") or not field.startswith(f"{rule.where}.matches[")
    ]


def prepare_path(
    route: Ingress, rule: RouteRule, path: IngressPath, snapshot: Snapshot
) -> IngressPath:
    """Return a path of a rule, with the obstacle for which it has to wait, if there is one."""
    obstacle = _find_path_obstacle(route, rule, path, snapshot)
    return replace(path, obstacle=obstacle) if obstacle else path


def _find_backend_problem(route: Ingress, rule: RouteRule, snapshot: Snapshot) -> Problem | None:
    """Return a problem if a backend lacks a ReferenceGrant or has a BackendTLSPolicy; else None."""
    backends = list(_list_rule_backends(rule))
    for backend in backends:
        if not is_granted(backend, route.namespace, snapshot.grants):
            message = (
                f"{rule.where}.backendRefs: no ReferenceGrant in namespace {backend.namespace} lets"
                f" HTTPRoutes of namespace {route.namespace} use Service {backend.service}"
            )
            return Problem(Reason.REF_NOT_PERMITTED, message)
    if backends and route.route and (policies := route.route.tls_policies):
        message = (
            "pic cannot make Pangolin verify the certificate of a backend,"
            f" as required by {format_first_names(policies, _MOST_FIELDS)}."
            f" To fix this, {_describe_proxy_remedy()}"
        )
        return Problem(Reason.ROUTE_UNSUPPORTED, message)
    return None


def list_header_rules(route: HttpRoute) -> list[RouteRule]:
    """Return the rules that may serve requests, and whose filters Pangolin can apply."""
    return [
        rule
        for rule in route.rules
        if any(path.backend and not path.is_conditional for path in rule.paths)
        and not any(field.startswith(f"{rule.where}.filters[") for field in rule.unsupported)
    ]


def make_unsupported_problem(what: str, remedy: str = "change the route") -> Problem:
    """Return the problem of a route that Pangolin cannot express, with the two remedies."""
    return Problem(
        Reason.ROUTE_UNSUPPORTED, f"{what}. To fix this, {remedy}, or {_describe_proxy_remedy()}"
    )


def complete_route_options(
    annotated: IngressOptions,
    source: Ingress,
    route: HttpRoute,
    gateway_settings: GatewayEntry,
    schema: Schema,
) -> IngressOptions:
    """Return a route's options, with its Gateway's scheme and the headers that its rules set.

    `annotated` has the options of the route's annotations, and its scheme wins over the Gateway's.
    `source` has the route's prepared paths, and a rule that waits sets no header.
    Only the Integration API can set headers. The result has warnings about
    variables in headers, and about fields that Pangolin ignores.
    """
    result = annotated
    sound = {path.where for rule in source.rules for path in rule.paths if not path.obstacle}
    serving = (
        rule for rule in list_header_rules(route) if any(path.where in sound for path in rule.paths)
    )
    first_rule = next(serving, None)
    problems = list(annotated.problems)
    if gateway_settings.scheme and not result.scheme:
        result = replace(result, scheme=gateway_settings.scheme.value)
    # Pangolin sets headers for a whole host, so the first rule's headers (`host_access`) stand for
    # all. `host_settings` checks that the other rules agree.
    headers = first_rule.host_access if first_rule and first_rule.filters else NO_ACCESS
    if schema.access and headers != NO_ACCESS:
        result = replace(result, access=headers.with_defaults(result.access))
        problems += _check_header_variables(route)
    if fields := [field for rule in route.rules for field in rule.ignored]:
        message = (
            f"Pangolin does not support {format_first_names(fields, _MOST_FIELDS)},"
            " so pic leaves that out for this host"
        )
        problems.append(Problem(Reason.TARGET_CANNOT, message))
    return replace(result, problems=tuple(problems))


def _check_header_variables(route: HttpRoute) -> Iterator[Problem]:
    """Yield a warning for each header of a route that has a variable, such as `%REQ(x-id)%`.

    A Gateway would fill it in, but Pangolin sends it as text. The route is not refused, because a
    value such as `$filter` may be meant as text.
    """
    lines = (
        line
        for rule in route.rules
        for line in (*(rule.headers or ()), *(rule.response_headers or ()))
    )
    parts = (line.partition(": ") for line in lines)
    found = {name: match[0] for name, _, value in parts if (match := _VARIABLE.search(value))}
    for name, variable in list(found.items())[:_MOST_HEADERS]:
        message = (
            f"header {name[:_MOST_SHOWN]} has the variable {variable[:_MOST_SHOWN]}, which"
            " Pangolin does not fill in and sends as text. If the Gateway should fill it in, set"
            f" target: gateway in {wording.name_setting('gateways')}"
        )
        yield Problem(Reason.TARGET_CANNOT, message)


def list_service_backends(route: HttpRoute) -> Iterator[ServiceBackend]:
    """Yield each Service backend of a route."""
    for rule in route.rules:
        yield from _list_rule_backends(rule)


def _list_rule_backends(rule: RouteRule) -> Iterator[ServiceBackend]:
    # All paths of a rule have the same backends. `others` has those after the first.
    backends = (rule.paths[0].backend, *rule.paths[0].others)
    return (backend for backend in backends if isinstance(backend, ServiceBackend))


def _list_fields_beyond_operator(rule: RouteRule, path: IngressPath, schema: Schema) -> list[str]:
    """Return the fields of a rule that the Pangolin operator's CRD cannot express.

    The operator supports no filter of an HTTPRoute. If its CRD has one backend for each host
    (`single_target`), it also supports only the prefix `/` with a single backend. The Integration
    API (`schema.access`) has neither limit.
    """
    fields = [] if schema.access else list(rule.filters)
    if schema.single_target and (path.path, path.kind, path.others) != ("/", PathType.PREFIX, ()):
        fields.append(f"{path.where} (its CRD has one target for a whole host)")
    return fields


def _describe_proxy_remedy() -> str:
    """Return the advice to send requests through the Gateway, which applies every rule itself."""
    return f"set target: gateway in {wording.name_setting('gateways')}"
