"""Finds the changes that would send visitors around a login or an address list of a proxy.

A proxy is an ingress controller or a Gateway that a host leads to. Its filters are what it puts in
front of a route, such as a login, an address allow list or a plugin. A new ingress class, or a
switch to `target: routes` in `pic:gateways`, changes only the backend of a host. The host's access
in Pangolin then looks the same, although visitors no longer pass those filters.

The settings may no longer name the old proxy. So its filters also come from the register, the
ConfigMaps in which pic keeps an entry for each host between runs.
"""

from pic.model.register import ProxyEntry
from pic.model.resources import Resource
from pic.planning.guard import kinds
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost, VirtualHosts


def make_filter_entry(virtual_host: VirtualHost, before: ProxyEntry | None = None) -> ProxyEntry:
    """Return a register entry with the logins and other filters that visitors pass at a proxy.

    `virtual_host` has all routes and filters that the proxy has for one host. The result also has
    the filters of `before`, an earlier entry, if that entry is for the same proxy.
    """
    logins = {
        route_filter.filter.name for route_filter in virtual_host.filters if route_filter.is_check
    }
    # A plugin that the settings list as `trusted` counts too, since it may be a login.
    others = {
        route_filter.filter.name
        for route_filter in virtual_host.filters
        if route_filter.may_protect
    } - logins
    if before and before.address == virtual_host.proxy.address:
        logins.update(before.logins)
        others.update(before.filters)
    return ProxyEntry(
        virtual_host.proxy.address, logins=tuple(sorted(logins)), filters=tuple(sorted(others))
    )


def find_bypass(
    host: HostSubject, planned: Resource, virtual_hosts: VirtualHosts
) -> kinds.ProxyDetour | None:
    """Return a change to hold if a host's new backend lacks a filter of its old proxy; else None.

    Say that Traefik asks for a login at wiki.example.com, and the plan leads the host to another
    proxy or straight to its Service. That change must wait for a user's approval. A lost login
    always counts. Another lost filter counts only if Pangolin lets in visitors without credentials.
    The result is None if the plan leaves the host as it is deployed (`planned.kept`).
    """
    # `before` has the address, logins and other filters of the old proxy, and `after` of the new.
    before = host.entry.proxy
    virtual_host = virtual_hosts.find_virtual_host(planned)
    live_virtual_host = virtual_hosts.find_virtual_host(host.live) if host.live else None
    if live_virtual_host:
        if virtual_host is None or virtual_host.proxy.address != live_virtual_host.proxy.address:
            # The host leaves its proxy, and the register may lack a login that it had there. So add
            # the filters of its Ingresses, even if they now have another class.
            live_virtual_host = virtual_hosts.with_former_filters(
                live_virtual_host, [owner.about for owner in planned.owners]
            )
        before = make_filter_entry(live_virtual_host, before)
    if before is None or planned.kept:
        return None
    after = make_filter_entry(virtual_host) if virtual_host else ProxyEntry(address="")
    if after.address == before.address:
        return None
    lost = set(before.logins).difference(after.logins, after.filters)
    if strangers.can_enter(effective_access.compute_policy_after(planned, host.current)):
        lost |= set(before.filters) - set(after.filters)
    if not lost:
        return None
    return kinds.ProxyDetour(
        subject=host, proxy=before.address, planned=planned, filters=tuple(sorted(lost))
    )
