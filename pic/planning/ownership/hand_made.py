"""Finds the settings of a resource in Pangolin that pic cannot make again. No I/O.

Say that someone gives wiki.example.com a password in Pangolin's dashboard. No Ingress describes
that password, so it is lost for good if pic deletes the resource. This applies to any access
setting from the dashboard, to a share link, and to a header, a health check or another setting that
no annotation gives.

The host's entry in the register, pic's record of its deployments, says what pic has set. Any other
setting of the live resource (the one in Pangolin) is hand-made. Two things complicate that. While a
change is held, which means that it waits for an approval, pic may copy hand-made settings into the
entry. And pic writes the entry before the resource. Until a run has confirmed that second write,
the resource may still have settings of pic that the entry lacks.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from pic.model import formats
from pic.model.access_control import unmanaged
from pic.model.access_control.access import Access, HeaderNames, list_header_names
from pic.model.access_control.policy import MEMBERS, OPEN, AccessPolicy, Part, is_address_list
from pic.model.ingress import parse_service_addresses
from pic.model.pass_through import HOST_HEADER
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.planning.ownership.edits import find_added_backends, has_edited_backends
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.memory import Memory


def describe_settings(live: LiveResource, memory: Memory) -> list[str]:
    """Return a phrase for each hand-made setting, such as "its password", but never a value."""
    entry = _find_or_make_entry(live, memory)
    # `find_access_to_clear` adds the parts that an unconfirmed write of pic was to remove.
    own = entry.access.with_defaults(memory.find_access_to_clear(live.host))
    if live.port:
        return list(live.list_additions(own))
    phrases = list(unmanaged.describe_protections(find_access(live, memory)))
    if live.policy.emails == () and not entry.access.emails:
        # The whitelist is on, and its addresses are unread or there are none.
        phrases.append(formats.LOST_WHITELIST)
    phrases += _describe_backends(live, entry, is_confirmed=memory.is_confirmed(live.host))
    return [*phrases, *_describe_headers(live.headers, own), *live.list_additions(own)]


def _describe_backends(live: LiveResource, entry: HostEntry, *, is_confirmed: bool) -> list[str]:
    """Return a phrase for each backend that was added, or was pointed out of the cluster."""
    if not has_edited_backends(live, entry):
        return []
    # After a failed write, a further backend may be one that pic was about to remove.
    added = find_added_backends(live, entry) if is_confirmed else ()
    phrases = (
        formats.LOST_BACKEND + backend.address
        for backend in live.spec.targets
        if backend in added or not (backend.is_closed or any(parse_service_addresses([backend.ip])))
    )
    return list(dict.fromkeys(phrases))


def find_access(live: LiveResource, memory: Memory) -> AccessPolicy:
    """Return the part of a resource's access that pic has not set.

    For example, pic has set the role Devs, and the resource has Devs, Ops and a password. The
    result then has the role Ops and the password. Parts that the API key may not list are left out.
    """
    entry = _find_or_make_entry(live, memory)
    live_policy = live.policy
    # A hold may have copied a login or rules from the dashboard into the entry. `unmanaged` lists
    # them, so they still count as hand-made.
    copied = entry.unmanaged
    is_left_over = entry.has_leftover_login(is_confirmed=memory.is_confirmed(live.host))
    has_own_login = is_left_over or (entry.sso and not copied.sso)
    # Two other logins are not hand-made either. A private host, which only VPN clients reach,
    # always has one. And a `withheld` host, which pic blocks during a hold, may have got one from
    # pic in place of a protection that pic cannot write.
    has_login_for_hold = entry.withheld and entry.policy.has_login and not copied.sso
    # An unconfirmed write may have failed to remove something that pic had set.
    to_clear = memory.find_access_to_clear(live.host)

    parts: dict[str, Any] = {
        credential: ""
        for credential in live_policy.credentials
        if credential not in entry.access.credentials
    }
    parts[Part.RULES] = _exclude_own_values(live_policy.rules, entry.own_rules or ())
    for part in (*MEMBERS, Part.EMAILS):
        parts[part] = _exclude_own_values(
            getattr(live_policy, part) or (), getattr(entry.access, part) or ()
        )
    by_hand: dict[str, Any] = {}
    for name, value in parts.items():
        if value == () or name in live_policy.unlistable:
            continue
        if getattr(to_clear, name) is None:
            by_hand[str(name)] = value
    return replace(
        OPEN,
        sso=live_policy.sso and not (has_own_login or has_login_for_hold or live_policy.private),
        links=live_policy.links,
        clients=live_policy.clients,
        certificate=live_policy.certificate,
        **by_hand,
    )


def find_login(live: LiveResource, memory: Memory) -> AccessPolicy:
    """Return the login methods of a resource that pic has not set; `OPEN` if it has none.

    The result has only what Pangolin's list of resources shows, so a whitelist of emails has no
    addresses.
    """
    live_policy = live.policy
    # A killed run may leave a resource without backends, and with Pangolin's default login.
    if not live.is_observed or not live_policy.has_login or live.is_bare:
        return OPEN
    by_hand = find_access(live, memory)
    own = _find_or_make_entry(live, memory).access.with_defaults(
        memory.find_access_to_clear(live.host)
    )
    # pic has set nothing on a resource that it is about to take over (`offered`).
    has_whitelist = live_policy.emails is not None and (live.offered or own.emails is None)
    return AccessPolicy(
        sso=live_policy.sso if live.offered else by_hand.sso,
        emails=() if has_whitelist else None,
        password=by_hand.password,
        pincode=by_hand.pincode,
        basic_auth=by_hand.basic_auth,
    )


def has_address_list(live: LiveResource, memory: Memory) -> bool:
    """Say whether a resource's rules admit only some addresses, and pic's own rules would not."""
    if not live.is_observed or not is_address_list(live.policy.rules):
        return False
    return live.offered or not is_address_list(_find_or_make_entry(live, memory).own_rules or ())


def _find_or_make_entry(live: LiveResource, memory: Memory) -> HostEntry:
    """Return the entry with the access that pic has set for a live host.

    Even the expired entry of a removed host counts, since the deletion may have failed. Without any
    entry, one is made from the live host, so its login and its access count as pic's.
    """
    return memory.register.hosts.get(live.host) or make_entry_from_live(live)


def _exclude_own_values(values: Iterable[object], own: Sequence[object]) -> tuple[object, ...]:
    return tuple(value for value in values if value not in own)


def _describe_headers(live: HeaderNames, own: Access) -> list[str]:
    """Return phrases for the live headers that pic has not set, such as "its Host header".

    `own` has the headers that pic has set. A phrase names headers, but never their values.
    """
    phrases = []
    for loss, names, own_lines in (
        (formats.LOST_REQUEST_HEADERS, live.request, own.headers),
        (formats.LOST_RESPONSE_HEADERS, live.response, own.response_headers),
    ):
        # An empty list means that pic has begun to remove its headers.
        if own_lines == ():
            continue
        own_names = list_header_names(own_lines or ())
        if by_hand := [name for name in names if name not in own_names]:
            phrases.append(formats.format_lost_headers(loss, by_hand))
    if live.host and HOST_HEADER not in own.pass_through:
        phrases.append(formats.LOST_HOST_HEADER)
    return phrases
