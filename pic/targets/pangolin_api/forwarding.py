"""Words the settings of a resource that change how requests reach its backends. No I/O.

A take-over says which of them stay, and which it deletes. The value of a header may be a secret, so
only its name shows.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from pic.core.json_values import Raw, integer, text
from pic.model.access import NO_HEADERS, HeaderNames, header_lines, header_names
from pic.model.backends import CHECK_OFF, Backend
from pic.model.pass_through import BOOLEAN, HOST_HEADER, OPTIONS
from pic.model.plan import Resource, Snapshot
from pic.model.published import Published
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api import sites

PROXY_PROTOCOL = "proxyProtocol"
# No field of a resource. It stands for those of a health check that pic's own check overwrites.
CHECK_REQUEST = "hcMethod"
_UNREAD = "the settings that pic has not read"


def of(fields: Raw, *, is_port: bool) -> dict[str, str]:
    """Return the words for each setting that is not as on a new resource, by its field."""
    balancing = text(fields.get("loadBalancingStrategy"))
    words = {
        **{it.field: _is_on(fields, it.field) and it.title for it in OPTIONS if it.type is BOOLEAN},
        "loadBalancingStrategy": balancing not in ("", "wrr") and f"load balancing by {balancing}",
        **(_of_port(fields) if is_port else _of_host(fields)),
    }
    return {name: it for name, it in words.items() if isinstance(it, str) and it}


def _is_on(fields: Raw, name: str) -> bool:
    return fields.get(name) in (True, 1)


def _of_port(fields: Raw) -> Mapping[str, str | bool]:
    version = integer(fields.get("proxyProtocolVersion")) or 1
    # The proxy ignores the setting for UDP.
    sends = _is_on(fields, PROXY_PROTOCOL) and "udp" not in map(fields.get, ("mode", "protocol"))
    return {
        PROXY_PROTOCOL: sends and f"the PROXY protocol (version {version})",
        "enableProxy": fields.get("enableProxy") is False and "its proxy switched off",
    }


def _of_host(fields: Raw) -> Mapping[str, str | bool]:
    values = {
        **{
            it.field: (it.title, text(fields.get(it.field)))
            for it in OPTIONS
            if it.type is not BOOLEAN
        },
        "headers": ("request headers", _header_names(fields.get("headers"))),
        "responseHeaders": ("response headers", _header_names(fields.get("responseHeaders"))),
        "postAuthPath": ("the path after a login", text(fields.get("postAuthPath"))),
    }
    return {
        "ssl": fields.get("ssl") is False and "HTTPS switched off",
        **{name: value and f"{word} ({value})" for name, (word, value) in values.items()},
        "skipToIdpId": bool(fields.get("skipToIdpId")) and "the redirect to an identity provider",
        "maintenanceModeEnabled": _is_on(fields, "maintenanceModeEnabled")
        and "the maintenance page",
        "matchBaseDomain": _is_on(fields, "matchBaseDomain") and "the match of its base domain",
    }


def _header_names(rows: object) -> str:
    return ", ".join(header_names(header_lines(rows)))


def headers_of(fields: Raw) -> HeaderNames:
    """Return which headers a resource sets."""
    found = HeaderNames(
        request=header_names(header_lines(fields.get("headers"))),
        response=header_names(header_lines(fields.get("responseHeaders"))),
        host=bool(fields.get(HOST_HEADER.field)),
    )
    # The watcher keeps a reading of every host, and most have no header.
    return NO_HEADERS if found == NO_HEADERS else found


def fates(
    published: Published, number: ResourceId, resource: Resource
) -> tuple[list[str], list[str]]:
    """Return the settings that a resource keeps when a plan takes it over, and those it loses.

    A setting that the source replaces, a path and a rewrite are no losses here, because the changed
    fields show them.
    """
    detail = published.detail(number)
    if detail is None:
        return [_UNREAD], []
    asked = resource.spec.access
    headers = {"headers": asked.headers, "responseHeaders": asked.response_headers}
    named = {*asked.pass_through.by_field(), *(it for it in headers if headers[it] is not None)}
    planned = {_key(*it): it[1] for it in sites.placed(published, resource, number) or ()}
    is_checked = any(it.health and it.health.enabled for it in resource.spec.targets)
    if not is_checked:
        named.add(CHECK_REQUEST)
    others = (it for it in detail.forwarding.items() if it[0] not in named)
    keeps_checks = all(
        _keeps_check(target, planned.get(_key(site, target)))
        for site, target in sites.in_force(detail.targets)
    )
    fated = [(word, name != CHECK_REQUEST or keeps_checks) for name, word in others]
    for site, target in sites.in_force(detail.targets):
        fated += _of_target(target, planned.get(_key(site, target)), is_checked=is_checked)
    idle = (it for it in detail.targets if not it.enabled)
    wanted = {(it.ip, it.port) for it in resource.spec.targets}
    fated += [
        (f"the disabled target {it.ip}:{it.port}", False)
        for it in idle
        if (it.ip, it.port) not in wanted
    ]
    if asked.rules is not None:
        deleted = (it for it in detail.disabled_rules if it not in asked.rules)
        fated += [(f"the disabled rule {it}", False) for it in deleted]
    once = dict.fromkeys(fated)
    return [it for it, stays in once if stays], [it for it, stays in once if not stays]


def with_losses(resources: Iterable[Resource], snapshot: Snapshot) -> Iterator[Resource]:
    """Yield planned resources, with `losses` for a take-over and for a host with disabled rules."""
    published = snapshot.published or Published()
    lives = {it.key: it for it in snapshot.live}
    for resource in resources:
        live = lives.get(resource.key)
        detail = live and published.detail(live.pangolin_id)
        if live and detail and (live.offered or detail.disabled_rules):
            _, lost = fates(published, live.pangolin_id, resource)
            yield replace(resource, losses=tuple(lost))
        else:
            yield resource


def _key(site: int, target: Backend) -> tuple[int, Backend]:
    """Return what makes a target the same one in Pangolin, as `client.targets.compare` has it."""
    address = Backend(target.ip, target.port, target.method or "http")
    return site, replace(address, path=target.path, match=target.match)


def _keeps_check(live: Backend, planned: Backend | None) -> bool:
    """Say whether pic writes nothing to the health check of a target, if that has one."""
    if live.health is None:
        return True
    return planned is not None and (planned.health is None or planned.health.is_met_by(live.health))


def _of_target(
    live: Backend, planned: Backend | None, *, is_checked: bool
) -> Iterator[tuple[str, bool]]:
    """Yield the settings of a target, each with whether it stays. They go with their target.

    `is_checked` says that the plan has a health check of its own. On a target that stays, such a
    check changes only what the annotations name.
    """
    check = f"the health check of {live.ip}:{live.port}"
    if live.health and planned is None and is_checked:
        yield f"{check} (the new check lacks its timeout, headers and thresholds)", False
    elif live.health and planned and planned.health not in (None, CHECK_OFF):
        yield f"any timeout, headers and thresholds of {check}", True
    elif live.health:
        yield check, planned is not None and planned.health is None
