"""Reads what an organisation of Pangolin has: its lists, and single resources where needed."""

import contextlib
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial

from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import Raw, integer, text
from pic.model.access import Access
from pic.model.published import (
    BaseDomain,
    Detail,
    DetailedTarget,
    Known,
    Members,
    PublicResource,
    Published,
    Role,
    Site,
    User,
)
from pic.settings.parse import Settings
from pic.targets.base.interface import Look, ReadTimeouts
from pic.targets.pangolin_api import access
from pic.targets.pangolin_api.client import client, model, readback
from pic.targets.pangolin_api.client.client import Client, Server
from pic.targets.pangolin_api.client.connection import IN_FLIGHT, Timeouts
from pic.targets.pangolin_api.client.errors import NoRouteError, RejectedError
from pic.targets.pangolin_api.client.openapi import Dialect
from pic.targets.pangolin_api.client.reading import Reader
from pic.targets.pangolin_api.provider import seen

_Lists = tuple[tuple[Site, ...], tuple[BaseDomain, ...]]


def connect(
    settings: Settings,
    environment: Mapping[str, str],
    timeouts: ReadTimeouts | None = None,
    dialect: Dialect | None = None,
) -> Client:
    """Connect to the organisation of a stack.

    Raises:
        PangolinError: The key is malformed, or the server is unreachable, no Pangolin or too old.
    """
    server = Server(settings.pangolin_url, settings.pangolin_org, settings.pangolin_ca)
    waits = Timeouts(connect=timeouts.connect, read=timeouts.answer) if timeouts else None
    return client.connect(server, environment, waits, dialect)


def read(
    settings: Settings,
    environment: Mapping[str, str],
    timeouts: ReadTimeouts | None = None,
    known: Known | None = None,
    *,
    members: bool = False,
) -> Published:
    """Return what the organisation has.

    This takes one request for each 1,000 resources, and three more unless `known` is enough.

    Args:
        settings: Say where Pangolin is.
        environment: Holds the key.
        timeouts: How long to wait. None waits as long as a deployment may.
        known: What pic remembers of this organisation; None asks for everything.
        members: Whether to read its roles and users too, by two more requests.

    Raises:
        PangolinError: It cannot be read completely.
    """
    reader, published = _read(settings, environment, timeouts, known)
    return replace(published, members=_members(reader)) if members else published


def _read(
    settings: Settings,
    environment: Mapping[str, str],
    timeouts: ReadTimeouts | None,
    known: Known | None,
) -> tuple[Reader, Published]:
    if known is not None:
        # An update of Pangolin may have changed the word.
        with contextlib.suppress(NoRouteError):
            reader = connect(settings, environment, timeouts, Dialect(known.word)).reader
            rows = reader.resources()
            sites = _proven_sites(known, rows)
            lists = (sites, known.domains) if sites else _lists(reader)
            published = _published(reader, settings, rows, lists)
            return reader, replace(published, remembered=bool(sites))
    reader = connect(settings, environment, timeouts).reader
    return reader, _published(reader, settings, reader.resources(), _lists(reader))


def hosts(settings: Settings, environment: Mapping[str, str], word: str) -> frozenset[str]:
    """Return the hosts that have a resource now, whoever made it.

    Args:
        settings: Say where Pangolin is.
        environment: Holds the key.
        word: What this Pangolin calls a resource in paths; if empty, the server says so.

    Raises:
        PangolinError: They cannot be read completely.
    """
    dialect = Dialect(word) if word else None
    reader = connect(settings, environment, None, dialect).reader
    return frozenset(row.host for row in reader.resources())


def with_lists(published: Published, settings: Settings, look: Look) -> Published:
    """Return the same with the sites and the base domains that the organisation has now.

    Raises:
        PangolinError: They cannot be read.
    """
    reader = connect(settings, look.environment, look.timeouts, Dialect(published.word)).reader
    sites, domains = _lists(reader)
    _refuse_nothing(settings, published.resources or sites or domains)
    return replace(published, sites=sites, domains=domains, remembered=False)


def _lists(reader: Reader) -> _Lists:
    return reader.sites(), reader.domains()


def _published(
    reader: Reader,
    settings: Settings,
    rows: Sequence[PublicResource],
    lists: _Lists,
) -> Published:
    sites, domains = lists
    _refuse_nothing(settings, rows or sites or domains)
    return Published(
        settings.pangolin_url,
        settings.pangolin_org,
        sites,
        domains,
        tuple(row for row in rows if row.host),
        word=reader.dialect.word,
    )


def _refuse_nothing(settings: Settings, rows: Sequence[object]) -> None:
    if rows:
        return
    # With a root key, Pangolin answers so for an organisation that does not exist.
    raise PangolinError(
        f"organisation {settings.pangolin_org} has no site, no base domain and no resource: check"
        " pic:pangolinOrg",
        kind=FailureClass.INVALID,
    )


def _proven_sites(known: Known, rows: Sequence[PublicResource]) -> tuple[Site, ...]:
    """Return the sites as pic remembers them, and whether the list shows them as online.

    Returns:
        None of them if the list shows anything that pic does not remember so.
    """
    listed = {site.id: site for row in rows for site in row.sites}
    names = {site.id: site.nice_id for site in known.sites}
    used = {target.site for row in rows for target in row.targets}
    domains = {domain.id for domain in known.domains}
    is_proven = (
        used <= listed.keys()
        and all(it.online is not None and names.get(it.id) == it.nice_id for it in listed.values())
        and {row.domain_id for row in rows if row.host} <= domains
    )
    if not is_proven:
        return ()
    return tuple(
        replace(site, online=listed[site.id].online is True) if site.id in listed else site
        for site in known.sites
    )


def _members(reader: Reader) -> Members:
    """List roles and users. Without them, only the hosts that name some have to wait."""
    roles: tuple[Role, ...] = ()
    users: tuple[User, ...] = ()
    unread: dict[str, str] = {}
    try:
        roles = reader.roles()
    except RejectedError as error:
        unread["roles"] = str(error)
    try:
        users = reader.users()
    except RejectedError as error:
        unread["users"] = str(error)
    return Members(roles, users, unread)


def detailed(
    published: Published, asked: Mapping[int, Access], settings: Settings, look: Look
) -> Published:
    """Return the same with the details of some resources, by two requests for each.

    Each part of access as code that is asked for takes one more. A resource that does not exist
    any more is left out. What Pangolin rejects of one resource is in `Published.unread`.

    Args:
        published: What is known so far.
        asked: The ids of the resources, each with the parts that matter.
        settings: Where Pangolin is.
        look: How to read it.

    Raises:
        PangolinError: Pangolin does not answer, or the key may read no resource.
    """
    reader = connect(settings, look.environment, look.timeouts, Dialect(published.word)).reader
    started = time.time()
    with ThreadPoolExecutor(IN_FLIGHT) as pool:
        answers = list(pool.map(partial(_live, reader), asked, asked.values()))
    details: dict[int, Detail] = {}
    unread: dict[int, str] = {}
    for (number, parts), live in zip(asked.items(), answers, strict=True):
        if isinstance(live, str):
            unread[number] = live
        elif live:
            details[number] = _detail(live, access.of(live, parts, published.members))
            # Of one without targets, the next update sends every switch that is unknown.
            if (live.targets or live.unread) and (why := readback.unknown(live, parts)):
                unread[number] = why
    gone = asked.keys() - details.keys() - unread.keys()
    return replace(
        published,
        resources=tuple(row for row in published.resources if row.id not in gone),
        details={**published.details, **details},
        time=published.time or int(started),
        unread={**published.unread, **unread},
    )


def _live(reader: Reader, number: int, asked: Access) -> model.Live | str | None:
    """Return a resource, or why Pangolin rejects this one; None if it is gone."""
    try:
        return reader.live(number, asked)
    except RejectedError as error:
        if error.kind is FailureClass.AUTH:
            raise
        return str(error)


def _detail(live: model.Live, asked: Access) -> Detail:
    fields = live.fields
    return Detail(
        live.flag(model.ENABLED) is not False,
        live.flag(model.SSO),
        live.flag(model.BLOCK),
        text(fields.get("domainId")),
        tuple(_detailed_target(target.fields) for target in live.targets),
        asked,
        seen=seen.encode(live),
        policy=live.policy or 0,
        hides_users=live.hides_users,
        role_ids=live.roles,
        user_ids=live.users,
    )


def _detailed_target(row: Raw) -> DetailedTarget:
    return DetailedTarget(
        text(row.get("ip")),
        integer(row.get("port")) or 0,
        integer(row.get("siteId")) or 0,
        text(row.get("method")),
        row.get("enabled") is True,
        text(row.get("path")) or None,
        text(row.get("pathMatchType")) or None,
        integer(row.get("priority")),
        text(row.get("rewritePath")) or None,
        text(row.get("rewritePathType")) or None,
        access.health(row),
    )
