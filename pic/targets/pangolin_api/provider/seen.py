"""Hands what a run has just read of single resources to the provider, which need not read it again.

The run puts it into a variable of the engine's environment, which ends with the engine. As long as
it is young it is as safe as another reading: whoever changes a resource in between could as well do
so right after one.
"""

import json
from collections.abc import Callable, Mapping

from pic.core.json_values import MalformedError, Raw, integer, mapping, sequence, text
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    POLICY,
    RULED,
    SSO,
    WHITELIST,
    Live,
    LiveTarget,
    Wanted,
)

VARIABLE = "PIC_PANGOLIN_SEEN"
_FRESH = 60.0  # seconds
# Linux limits a variable to 128 KiB. A run that changes more than a few hosts reads them again.
_MOST = 20
_LONGEST = 100_000
# Any other field may hold a secret, such as a header or the token of a target.
_OF_RESOURCE = frozenset(
    {
        *("niceId", "name", "ssl", "stickySession", "setHostHeader", "tlsServerName"),
        *(SSO, WHITELIST, RULED, BLOCK, ENABLED, POLICY),
    }
)
_OF_TARGET = frozenset(
    {
        *("siteId", "ip", "port", "method", "mode", "enabled", "priority"),
        *("path", "pathMatchType", "rewritePath", "rewritePathType"),
        *("hcEnabled", "hcPath", "hcScheme", "hcMode", "hcHostname", "hcPort", "hcMethod"),
        *("hcInterval", "hcUnhealthyInterval", "hcTimeout", "hcFollowRedirects", "hcStatus"),
        *("hcTlsServerName", "hcHealthyThreshold", "hcUnhealthyThreshold"),
    }
)


def encode(live: Live) -> Raw:
    """Return what the provider needs of a resource, as JSON; nothing if it needs a secret."""
    # An update of a target without its headers would remove them.
    if any(target.fields.get("hcHeaders") for target in live.targets):
        return {}
    # A lock of others, a port and a private resource each need more than these fields.
    if live.locks or live.id.private or live.port:
        return {}
    targets = [{"id": it.id, "fields": _only(it.fields, _OF_TARGET)} for it in live.targets]
    return {"host": live.host, "fields": _only(live.fields, _OF_RESOURCE), "targets": targets}


def _only(fields: Raw, names: frozenset[str]) -> Raw:
    return {name: value for name, value in fields.items() if name in names}


def variables(url: str, rows: Mapping[ResourceId, Raw], time: int) -> dict[str, str]:
    """Return the variable for the engine; none for nothing, or for too much.

    Args:
        url: The Integration API that was asked.
        rows: What `encode` returned, by the id of the resource.
        time: When it was read, in whole seconds since the epoch.
    """
    resources = {str(number): row for number, row in rows.items() if row}
    content = json.dumps({"url": url, "time": time, "resources": resources})
    is_little = 0 < len(resources) <= _MOST and len(content) <= _LONGEST
    return {VARIABLE: content} if is_little else {}


class Seen:
    """What the run has handed over; each resource once."""

    def __init__(self, environment: Mapping[str, str], clock: Callable[[], float]) -> None:
        try:
            body = mapping(json.loads(environment.get(VARIABLE) or "{}"), VARIABLE)
            self._resources = dict(mapping(body.get("resources"), "resources"))
        except (MalformedError, ValueError):
            body, self._resources = {}, {}
        self._url = text(body.get("url"))
        self._time = integer(body.get("time")) or 0
        self._clock = clock

    def take(self, url: str, number: ResourceId, wanted: Wanted) -> Live | None:
        """Return a resource as the run has just read it, once; None if it has to be read.

        Args:
            url: The Integration API.
            number: The id of the resource.
            wanted: Where it asks for rules, members, headers or locks, it has to be read.
        """
        row = self._resources.pop(str(number), None)
        members = (
            *(wanted.rules, wanted.roles, wanted.users, wanted.emails),
            *(wanted.headers, wanted.response_headers, wanted.locks or None),
        )
        is_fresh = 0 <= self._clock() - self._time <= _FRESH
        if row is None or url != self._url or not is_fresh or any(it is not None for it in members):
            return None
        try:
            return _decoded(number, mapping(row, "resource"))
        except MalformedError:
            return None


def _decoded(number: ResourceId, row: Raw) -> Live:
    targets = (mapping(it, "targets[]") for it in sequence(row.get("targets"), "targets"))
    return Live(
        number,
        text(row.get("host")),
        mapping(row.get("fields"), "fields"),
        tuple(
            LiveTarget(integer(it.get("id")) or 0, mapping(it.get("fields"), "fields"))
            for it in targets
        ),
    )
