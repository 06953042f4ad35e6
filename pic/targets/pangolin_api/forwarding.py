"""Describes the settings of a resource that change how requests reach its backends. No I/O.

When pic takes over a resource that others made, it reports which of these settings stay, and which
it deletes. They also hold the deletion of a resource. The value of a header may be a secret, so
only its name shows.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.core.json_values import Raw, as_int, as_str
from pic.model import formats
from pic.model.access_control.access import (
    NO_HEADERS,
    Access,
    AccessRule,
    HeaderNames,
    format_header_lines,
    list_header_names,
)
from pic.model.backends import CHECK_OFF, Backend
from pic.model.pass_through import BOOLEAN, HOST_HEADER, OPTIONS
from pic.model.published import Detail, Published
from pic.model.resource_id import ResourceId
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.targets.pangolin_api.client import check_requests
lazy from pic.targets.pangolin_api import sites
lazy from pic.targets.pangolin_api.client import targets

PROXY_PROTOCOL = "proxyProtocol"
# No field of a resource. It stands for the health check's fields that pic's own check overwrites.
CHECK_REQUEST = "hcMethod"
# `hand_made` names the headers, and a health check is named as a whole.
_NAMED_ELSEWHERE = ("headers", "responseHeaders", HOST_HEADER.field, CHECK_REQUEST)
# The switches that are on in a new resource, with the phrase for each that is off.
_SWITCHED_OFF = {
    "ssl": "HTTPS switched off",
    "forwardIdentityHeaders": "the setting that switches off identity headers",
    "requestLogging": "the setting that switches off the log of requests",
}
_UNREAD = "the settings that pic has not read"


def describe_settings(fields: Raw, *, is_port: bool) -> dict[str, str]:
    """Return a phrase for each setting that is not as on a new resource, by Pangolin's field.

    An example is `{"ssl": "HTTPS switched off"}`. `fields` is the resource in Pangolin's response.
    """
    phrases = {}
    for option in OPTIONS:
        if option.type is BOOLEAN and _is_on(fields, option.field):
            phrases[option.field] = option.title
    balancing = as_str(fields.get("loadBalancingStrategy"))
    if balancing not in ("", "wrr"):
        phrases["loadBalancingStrategy"] = f"load balancing by {balancing}"
    phrases.update(_describe_port_settings(fields) if is_port else _describe_host_settings(fields))
    return phrases


def _is_on(fields: Raw, name: str) -> bool:
    return fields.get(name) in (True, 1)


def _describe_port_settings(fields: Raw) -> Iterator[tuple[str, str]]:
    """Yield the field and the phrase of each changed setting of a TCP or UDP resource."""
    version = as_int(fields.get("proxyProtocolVersion")) or 1
    is_udp = "udp" in (fields.get("mode"), fields.get("protocol"))
    # The proxy ignores the setting for UDP.
    if _is_on(fields, PROXY_PROTOCOL) and not is_udp:
        yield PROXY_PROTOCOL, f"the PROXY protocol (version {version})"
    if fields.get("enableProxy") is False:
        yield "enableProxy", "its proxy switched off"


def _describe_host_settings(fields: Raw) -> Iterator[tuple[str, str]]:
    """Yield the field and the phrase of each changed setting of an HTTP resource."""
    titles_and_values = {
        option.field: (option.title, as_str(fields.get(option.field)))
        for option in OPTIONS
        if option.type is not BOOLEAN
    }
    titles_and_values |= {
        "headers": ("request headers", _format_header_names(fields.get("headers"))),
        "responseHeaders": (
            "response headers",
            _format_header_names(fields.get("responseHeaders")),
        ),
        "postAuthPath": ("the path after a login", as_str(fields.get("postAuthPath"))),
    }
    phrases = {
        name: f"{title} ({value})" if value else ""
        for name, (title, value) in titles_and_values.items()
    }
    # The value of this option is the id of an identity provider, which the phrase leaves out.
    redirects = bool(fields.get("skipToIdpId"))
    phrases["skipToIdpId"] = "the redirect to an identity provider" if redirects else ""
    yield from ((name, text) for name, text in _SWITCHED_OFF.items() if fields.get(name) is False)
    yield from ((name, phrase) for name, phrase in phrases.items() if phrase)
    if _is_on(fields, "maintenanceModeEnabled"):
        yield "maintenanceModeEnabled", "the maintenance page"
    if _is_on(fields, "matchBaseDomain"):
        yield "matchBaseDomain", "the match of its base domain"


def _format_header_names(rows: object) -> str:
    return ", ".join(list_header_names(format_header_lines(rows)))


def parse_header_names(fields: Raw) -> HeaderNames:
    """Return which headers a resource sets."""
    found = HeaderNames(
        request=list_header_names(format_header_lines(fields.get("headers"))),
        response=list_header_names(format_header_lines(fields.get("responseHeaders"))),
        host=bool(fields.get(HOST_HEADER.field)),
    )
    # The watcher keeps a reading of every host, and most have no header.
    return NO_HEADERS if found == NO_HEADERS else found


def list_additions(detail: Detail, own: Access) -> list[str]:
    """Return a phrase for each of these settings that pic has not made. `own` has pic's."""
    left_out = {*_NAMED_ELSEWHERE, *own.pass_through.index_by_field()}
    phrases = [phrase for field, phrase in detail.forwarding.items() if field not in left_out]
    if own.checked is None:
        phrases += (_name_check(backend) for backend in detail.targets if backend.health)
    phrases += (_name_disabled(backend) for backend in detail.targets if not backend.enabled)
    phrases += _name_disabled_rules(detail, own.rules or ())
    phrases += _name_own_redirects(detail)
    return list(dict.fromkeys(phrases))


def _name_check(backend: Backend) -> str:
    return formats.LOST_CHECK + backend.address


def _name_disabled(backend: Backend) -> str:
    return formats.LOST_DISABLED_BACKEND + backend.address


def _name_disabled_rules(detail: Detail, own: Sequence[AccessRule]) -> list[str]:
    return [f"the disabled rule {rule}" for rule in detail.disabled_rules if rule not in own]


def _name_own_redirects(detail: Detail) -> list[str]:
    return sorted(str(redirect) for redirect in detail.redirects if redirect.resource)


def list_kept_and_lost_settings(
    published: Published, number: ResourceId, resource: Resource
) -> tuple[list[str], list[str]]:
    """Return the kept and the lost settings of a resource that a plan takes over.

    A setting that the source replaces, a path and a rewrite are no losses here, because the changed
    fields show them.

    `number` is the id of the live resource, and `resource` is its planned form. Each setting is a
    phrase for a report, such as "the disabled target 10.0.0.5:80".
    """
    detail = published.get_detail(number)
    if detail is None:
        return [_UNREAD], []
    asked = resource.spec.access
    headers = {"headers": asked.headers, "responseHeaders": asked.response_headers}
    left_out = set(asked.pass_through.index_by_field())
    left_out.update(field for field, lines in headers.items() if lines is not None)
    placed = sites.spread_over_sites(published, resource, number) or ()
    planned = {_make_backend_key(site, backend): backend for site, backend in placed}
    checked = [
        backend for backend in resource.spec.targets if backend.health and backend.health.enabled
    ]
    if not checked:
        left_out.add(CHECK_REQUEST)
    keeps_checks = all(
        _keeps_check(backend, planned.get(_make_backend_key(site, backend)))
        for site, backend in sites.list_enabled_backends(detail.targets)
    )
    # Each pair has the phrase for a setting, and whether the setting stays.
    settings = [
        (phrase, field != CHECK_REQUEST or keeps_checks)
        for field, phrase in detail.forwarding.items()
        if field not in left_out
    ]
    for site, backend in sites.list_enabled_backends(detail.targets):
        successor = planned.get(_make_backend_key(site, backend))
        if backend.health and successor is None and _is_followed(backend, placed, detail):
            settings.append((_name_check(backend), True))
        else:
            settings += _describe_health_check_outcome(backend, successor, checked)
    disabled = (backend for backend in detail.targets if not backend.enabled)
    wanted = {(backend.ip, backend.port) for backend in resource.spec.targets}
    settings += [
        (_name_disabled(backend), True)
        for backend in disabled
        if (backend.ip, backend.port) not in wanted
    ]
    if asked.rules is not None:
        settings += [(phrase, False) for phrase in _name_disabled_rules(detail, asked.rules)]
    settings += [(phrase, True) for phrase in _name_own_redirects(detail)]
    distinct = dict.fromkeys(settings)
    kept = [phrase for phrase, stays in distinct if stays]
    lost = [phrase for phrase, stays in distinct if not stays]
    return kept, lost


def with_losses(resources: Iterable[Resource], snapshot: Snapshot) -> Iterator[Resource]:
    """Yield the planned resources, each with the dashboard's settings that it loses in `losses`.

    Only a resource that pic takes over (`offered`) gets any, or one with disabled rules or with
    health checks that no annotation manages.
    """
    published = snapshot.published or Published()
    lives = {live.key: live for live in snapshot.live}
    for resource in resources:
        live = lives.get(resource.key)
        detail = published.get_detail(live.pangolin_id) if live else None
        if live and detail and (live.offered or _has_losable_settings(detail, resource)):
            _, lost = list_kept_and_lost_settings(published, live.pangolin_id, resource)
            yield replace(resource, losses=tuple(lost))
        else:
            yield resource


def _has_losable_settings(detail: Detail, resource: Resource) -> bool:
    has_checks = any(backend.health for backend in detail.targets)
    is_managed = any(backend.health for backend in resource.spec.targets)
    return bool(detail.disabled_rules) or (has_checks and not is_managed)


def _is_followed(live: Backend, placed: Iterable[tuple[int, Backend]], detail: Detail) -> bool:
    """Say whether a check moves to a new backend, as in `client.targets`."""
    present = {_make_backend_key(backend.site, backend) for backend in detail.targets}
    return any(
        new.health is None
        and targets.continues_backend(new, live)
        and _make_backend_key(new_site, new) not in present
        for new_site, new in placed
    )


def _make_backend_key(site: int, backend: Backend) -> tuple[int, Backend]:
    """Return the key that identifies a backend in Pangolin, as `client.targets` compares them."""
    address = Backend(backend.ip, backend.port, backend.method or "http")
    return site, replace(address, path=backend.path, match=backend.match)


def _keeps_check(live: Backend, planned: Backend | None) -> bool:
    """Say whether pic writes nothing to the health check of a backend, if that has one."""
    if live.health is None:
        return True
    return planned is not None and (planned.health is None or planned.health.is_met_by(live.health))


def _describe_health_check_outcome(
    live: Backend, planned: Backend | None, checked: Sequence[Backend]
) -> Iterator[tuple[str, bool]]:
    """Yield a phrase for the health check of a live backend, with whether the check stays.

    `planned` is None if the plan deletes the backend, and with it the check. `checked` has the
    planned backends with a health check. On a backend that stays, such a check changes only the
    fields that the annotations name.
    """
    check = _name_check(live)
    if live.health and planned is None and checked:
        lost = "timeout, headers and thresholds"
        if all(check_requests.can_inherit_request(backend, live) for backend in checked):
            lost = "timeout and thresholds"
        yield f"{check} (the new check lacks its {lost})", False
    elif live.health and planned and planned.health not in (None, CHECK_OFF):
        yield f"any timeout, headers and thresholds of {check}", True
    elif live.health:
        yield check, planned is not None and planned.health is None
