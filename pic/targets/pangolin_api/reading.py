"""Reads what an organisation of Pangolin has: its lists, and single resources where needed."""

import contextlib
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial

from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import text
from pic.model.access import Access
from pic.model.policy import AccessPolicy, Part
from pic.model.published import (
    BaseDomain,
    Detail,
    Known,
    Members,
    PublicResource,
    Published,
    Role,
    Site,
    User,
)
from pic.model.resource_id import ResourceId
from pic.settings.parse import Settings
from pic.targets.base.interface import Look, ReadTimeouts
from pic.targets.pangolin_api import access, forwarding
from pic.targets.pangolin_api.client import client, model, policies, private, readback, targets
from pic.targets.pangolin_api.client.client import Client, Server
from pic.targets.pangolin_api.client.connection import IN_FLIGHT, Timeouts
from pic.targets.pangolin_api.client.errors import GoneError, NoRouteError, RejectedError
from pic.targets.pangolin_api.client.openapi import Dialect
from pic.targets.pangolin_api.client.reading import Reader, dialect
from pic.targets.pangolin_api.needs import NOTHING, Needs
from pic.targets.pangolin_api.unclear import Questions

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
    needs: Needs = NOTHING,
) -> Published:
    """Return what the organisation has.

    This takes one request for each 1,000 resources, and three more unless `known` is enough.

    Args:
        settings: Say where Pangolin is.
        environment: Holds the key.
        timeouts: How long to wait. None waits as long as a deployment may.
        known: What pic remembers of this organisation; None asks for everything.
        needs: What else to read, by two requests for the members and one for each other need.

    Raises:
        PangolinError: It cannot be read completely.
    """
    reader, published = _read(settings, environment, timeouts, known)
    return _with_needs(reader, published, needs)


def answered(
    published: Published, questions: Questions, settings: Settings, look: Look
) -> Published:
    """Return the same with the answers to some questions.

    Raises:
        PangolinError: Pangolin does not answer.
    """
    if questions.lists:
        return with_lists(published, settings, look)
    if questions.details:
        return detailed(published, questions.details, settings, look)
    reader = _reader(published, settings, look)
    if questions.entrances:
        ids, who = questions.entrances, published.members or _members(reader)
        more = _with_policies(reader, published, dict.fromkeys(ids, policies.EVERYTHING), who)
        return replace(more, entrances=published.entrances.union(ids))
    if questions.policies:
        return _with_policies(reader, published, questions.policies, published.members)
    return _with_needs(reader, published, questions.needs)


def _with_needs(reader: Reader, published: Published, needs: Needs) -> Published:
    if needs.members:
        published = replace(published, members=_members(reader))
    if needs.response_headers:
        # A dialect that pic remembers has only its word.
        said = reader.dialect if reader.dialect.update else dialect(reader.connection)
        published = replace(published, response_headers=said.response_headers)
    if needs.private or needs.names:
        return _with_private(reader, published, is_needed=needs.private)
    return published


def _with_private(reader: Reader, published: Published, *, is_needed: bool) -> Published:
    """Add the private resources. Without them, the private hosts and the new ones wait."""
    try:
        rows = _private(reader)
    except (RejectedError, NoRouteError) as error:
        # A stack that never had a private host needs no action for them.
        is_excused = not is_needed and error.kind is not FailureClass.TEMPORARY
        if is_excused:
            return replace(published, private_refused=True)
        return replace(published, private_asked=True, private_unread=str(error))
    published = replace(published, resources=(*published.resources, *rows), private_asked=True)
    if not (published.remembered and rows):
        return published
    if sites := _proven_sites(published, rows):
        return replace(published, sites=sites)
    sites, domains = _lists(reader)
    return replace(published, sites=sites, domains=domains, remembered=False)


def _private(reader: Reader) -> tuple[PublicResource, ...]:
    return tuple(row for row in private.resources(reader) if row.host)


def _with_policies(
    reader: Reader,
    published: Published,
    asked: Mapping[ResourceId, Collection[Part]],
    who: Members | None,
) -> Published:
    """Add who gets into some resources. One that does not exist any more is left out."""
    rows = {it.id: it for it in published.resources}

    def one(number: ResourceId) -> AccessPolicy | None:
        try:
            return policies.read(reader, rows[number], who, asked[number])
        except GoneError:
            return None

    with ThreadPoolExecutor(IN_FLIGHT) as pool:
        found = {number: it for number, it in zip(asked, pool.map(one, asked), strict=True) if it}
    gone = asked.keys() - found.keys()
    return replace(
        published,
        resources=tuple(row for row in published.resources if row.id not in gone),
        policies={**published.policies, **found},
    )


def _reader(published: Published, settings: Settings, look: Look) -> Reader:
    return connect(settings, look.environment, look.timeouts, Dialect(published.word)).reader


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


def listed(
    settings: Settings, environment: Mapping[str, str], before: Published
) -> tuple[PublicResource, ...]:
    """Return the resources that there are now, whoever made them.

    Args:
        settings: Say where Pangolin is.
        environment: Holds the key.
        before: What the run has read; private resources count only if it had any.

    Raises:
        PangolinError: They cannot be read completely.
    """
    reader = connect(
        settings, environment, None, Dialect(before.word) if before.word else None
    ).reader
    more = _private(reader) if any(row.private for row in before.resources) else ()
    return (*reader.resources(), *more)


def with_lists(published: Published, settings: Settings, look: Look) -> Published:
    """Return the same with the sites and the base domains that the organisation has now.

    Raises:
        PangolinError: They cannot be read.
    """
    sites, domains = _lists(_reader(published, settings, look))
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


def _proven_sites(known: Known | Published, rows: Sequence[PublicResource]) -> tuple[Site, ...]:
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
        and {row.domain_id for row in rows if _has_domain(row)} <= domains
    )
    if not is_proven:
        return ()
    return tuple(
        replace(site, online=listed[site.id].online is True) if site.id in listed else site
        for site in known.sites
    )


def _has_domain(row: PublicResource) -> bool:
    # Others reach a private resource by an alias, which needs none.
    return bool(row.host) and not row.port and (row.http or not row.private)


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
    published: Published, asked: Mapping[ResourceId, Access], settings: Settings, look: Look
) -> Published:
    """Return the same with the details of some resources, by two requests for each.

    Each part of access as code that is asked for takes one more, and so do rules and a whitelist
    that others have switched on. A resource that does not exist any more is left out.
    What Pangolin rejects of one resource is in `Published.unread`.

    Args:
        published: What is known so far.
        asked: The ids of the resources, each with the parts that matter.
        settings: Where Pangolin is.
        look: How to read it.

    Raises:
        PangolinError: Pangolin does not answer.
    """
    reader = _reader(published, settings, look)
    rows = {row.id: row for row in published.resources}
    one = partial(_live, reader, published.members)
    with ThreadPoolExecutor(IN_FLIGHT) as pool:
        answers = list(pool.map(one, map(rows.__getitem__, asked), asked.values()))
    details: dict[ResourceId, Detail] = {}
    found: dict[ResourceId, AccessPolicy] = {}
    unread: dict[ResourceId, str] = {}
    for (number, parts), answer in zip(asked.items(), answers, strict=True):
        if isinstance(answer, str):
            unread[number] = answer
        elif answer:
            live, found[number] = answer
            details[number] = _detail(live, access.of(live, parts, published.members))
            # Of one without targets, the next update sends every switch that is unknown.
            if (live.targets or live.unread) and (why := readback.unknown(live, parts)):
                unread[number] = why
    gone = asked.keys() - details.keys() - unread.keys()
    return replace(
        published,
        resources=tuple(row for row in published.resources if row.id not in gone),
        details={**published.details, **details},
        # What was read for a report has more.
        policies={
            **published.policies,
            **{it: found[it] for it in found.keys() - published.entrances},
        },
        unread={**published.unread, **unread},
    )


def _live(
    reader: Reader, who: Members | None, row: PublicResource, asked: Access
) -> tuple[model.Live, AccessPolicy] | str | None:
    """Return a resource and who gets in, or why Pangolin rejects this one; None if it is gone."""
    try:
        live = private.live(reader, row.id, asked) if row.private else reader.live(row.id, asked)
        return (live, policies.completed(reader, live, row, who, asked)) if live else None
    except GoneError:
        return None
    except RejectedError as error:
        # Also if the key lacks an action for it: a block needs only the list.
        return str(error)


def _detail(live: model.Live, asked: Access) -> Detail:
    fields = live.fields
    return Detail(
        live.flag(model.ENABLED) is not False,
        live.flag(model.SSO),
        text(fields.get("domainId")),
        tuple(targets.backend_of(target.fields) for target in live.targets),
        asked,
        policy=live.policy or 0,
        hides_users=live.hides_users,
        role_ids=live.roles,
        user_ids=live.users,
        forwarding=forwarding.of(fields, is_port=bool(live.port)),
    )
