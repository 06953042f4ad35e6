"""Reads the rows of the simulated Pangolin, and changes them as its dashboard would."""

import json
import re
from copy import deepcopy
from typing import NamedTuple

from pic.targets.pangolin_api.client.naming import is_for_host
from tests.histories import doors
from tests.histories.asks import rule
from tests.histories.doors import HAND, LOCKS, Door
from tests.histories.pangolin import ADMIN, CLIENT, NAMESAKE, NAMESAKE_USERNAME, OPS, ROLES, USERS
from tests.histories.steps import CLUSTER_ADDRESS, NAMESPACES, PORTS, STACKS, full_name

# What `Edit` can set, each with the values that are worth trying. `rule` adds one at the top.
PARTS = {
    "password": (True, True, False),
    "pincode": (True, False),
    "basic": (True, False),
    "sso": (True, False, False),
    "blocked": (True, False, False),
    "enabled": (False, False, True),
    "whitelist": (("eve@example.org",), ("eve@example.org", "joe@example.org"), None),
    "roles": (("Devs",), ("Devs", "Ops"), ()),
    "users": (("bob@example.com",), ()),
    "rules": (("allow cidr 10.0.0.0/8", "deny path /*"), ("deny path /admin/*",), ()),
    "rule": ("allow path /*", "deny cidr 10.0.0.0/8"),
    "applyRules": (False, False, True),
    "link": (True, False),
    "header": (True, True, False),
    "client": (True, False),
    "certificate": (True, True, False),
    "policy": ("login", "open", None),
}
HEADER_VALUE = "Bearer made-up"
_ADDRESS = "172.16.0.9"
# The addresses that pic never writes, since it gives each Service its full name.
_BY_HAND = re.compile(rf"{_ADDRESS}|{CLUSTER_ADDRESS}|(\.red(\.svc)?|['/]web)[':]")


class Live(NamedTuple):
    """One resource.

    Attributes:
        key: Whether it is private, and its id.
        stack: The one whose niceId it has; empty for none.
        backends: The namespaces that it leads to; `hand` for an address of the administrator.
        targets: Its sites, addresses and ports.
        is_shared: Whether it is under a shared policy.
        headers: The names of the headers that it sets in requests.
        has_spare: Whether it has a disabled target, which only the dashboard can add.
    """

    key: tuple
    door: Door
    stack: str
    backends: frozenset
    targets: frozenset
    is_shared: bool = False
    headers: frozenset = frozenset()
    has_spare: bool = False


def lives(store, host):
    """Return the resources of a host, the public one first."""
    public = (_public(store, row) for row in _rows(store, host))
    return (*public, *map(_private, _private_rows(store, host)))


def _rows(store, host):
    name = full_name(host)
    rows = store.resources.values()
    return [it for it in rows if name in (it["fullDomain"], f"{it['mode']}:{it['proxyPort']}")]


def _private_rows(store, host):
    return [it for it in store.private.values() if it["fullDomain"] == full_name(host)]


def _public(store, row):
    number = row["resourceId"]
    policy = store.in_force(number)
    flags, rules = policy.flags, policy.rules.values() if policy.flags["applyRules"] else ()
    door = Door(
        blocked=bool(row["blockAccess"]),
        sso=bool(flags["sso"]),
        roles=frozenset(policy.roles) - {ADMIN},
        users=frozenset(policy.users),
        whitelist=frozenset(policy.emails) if flags["emailWhitelistEnabled"] else None,
        rules=tuple((it["action"], it["match"], it["value"]) for it in rules if it["enabled"]),
        link=bool(store.links_of(number)),
        certificate=bool(policy.needs_certificate),
        **{
            it: _source(it, policy.secrets[column]) for it, column in LOCKS.items() if flags[column]
        },
    )
    door = (door if row["mode"] == "http" else doors.OPEN).but(enabled=bool(row["enabled"]))
    rows = (it for it in store.targets_of(number) if it["enabled"])
    targets = frozenset((it["siteId"], it["ip"], it["port"]) for it in rows)
    is_shared = row["resourcePolicyId"] is not None
    # A row that a test has put straight into the store may have its headers as JSON.
    listed = json.loads(row["headers"]) if isinstance(row["headers"], str) else row["headers"]
    headers = frozenset(it["name"] for it in listed or ())
    stack = stack_in(row["niceId"])
    has_spare = not all(it["enabled"] for it in store.targets_of(number))
    key = False, number
    return Live(key, door, stack, backends(targets), targets, is_shared, headers, has_spare)


def _private(row):
    door = Door(
        enabled=bool(row["enabled"]),
        private=True,
        roles=frozenset(row["roleIds"]) - {ADMIN},
        users=frozenset(row["userIds"]),
        clients=frozenset(row["clientIds"]),
    )
    targets = frozenset((it, row["destination"], row["destinationPort"]) for it in row["siteIds"])
    return Live(
        (True, row["siteResourceId"]), door, stack_in(row["niceId"]), backends(targets), targets
    )


def _source(lock, value):
    return next(it for it in doors.SOURCES if doors.secret(lock, it) == value)


def stack_in(text):
    """Return the stack whose id is in a text; empty for none."""
    return next((stack for stack, it in STACKS.items() if it in text), "")


def leads_somewhere(route):
    """Say whether a route has a real backend. pic parks some at an address that answers no one."""
    return bool(backends(route.backends))


def backends(targets):
    addresses = [*map(str, targets)]
    by_hand = [it for it in addresses if _BY_HAND.search(it)]
    others = [it for it in addresses if it not in by_hand]
    tenants = {name for name in NAMESPACES if any(f"{name}." in it for it in others)}
    return frozenset(tenants | ({HAND} if by_hand else set()))


def create(server, host, parts, *, private, targets=()):
    """Make a resource with a backend. It is open unless `parts` says otherwise."""
    if lives(server.store, host):
        return
    place = {"name": "By hand", "domainId": server.domain_id, "subdomain": host}
    if private and host not in PORTS:
        body = {"mode": "http", "scheme": "http", "destination": _ADDRESS, "destinationPort": 80}
        members = {"roleIds": [], "userIds": [], "clientIds": [], "siteId": server.site_id}
        _ask(server, "PUT", "/org/home/site-resource", place | body | members)
    else:
        mode, _, port = host.partition(":")
        body = {"name": "By hand", "mode": mode, "proxyPort": int(port)} if port else place
        number = _ask(server, "PUT", "/org/home/resource", {"mode": "http"} | body)["resourceId"]
        for line in targets if targets and not port else [f"/ {_ADDRESS}:80"]:
            target = {"siteId": server.site_id, **_target(line)}
            _ask(server, "PUT", f"/resource/{number}/target", target)
        edit(server, host, "sso", value=False)
    for part, value in parts.items():
        edit(server, host, part, value)


def _target(line):
    """Return the fields for one of `Create.targets`."""
    path, backend, *words = line.split()
    address, _, port = backend.partition(":")
    target = {"ip": address, "port": int(port), "method": "https" if port == "443" else "http"}
    if path != "/" or "exact" in words:
        target |= {"path": path, "pathMatchType": "exact" if "exact" in words else "prefix"}
    if "disabled" in words:
        target["enabled"] = False
    return target


def _ask(server, method, path, body):
    """Ask with a key of the administrator, since that of pic may lack an action."""
    key, server.key = server.key, "dashboard.key"
    server.allow(server.key, "home")
    try:
        answer = server.ask(method, path, body)
    finally:
        server.key = key
    assert answer.status < 300, answer.body
    return answer.body["data"]


def remove(server, host):
    for row in _rows(server.store, host):
        server.store.delete_resource(row["resourceId"])
    for row in _private_rows(server.store, host):
        del server.store.private[row["siteResourceId"]]


def reinstall(server):
    """Delete every resource, and give the roles Devs and Ops each other's id."""
    for number in list(server.store.resources):
        server.store.delete_resource(number)
    server.store.private.clear()
    server.swaps_roles = not server.swaps_roles


def rename(server, host, to=""):
    for row in () if host in PORTS else _rows(server.store, host):
        row["subdomain"] = to or f"old-{row['resourceId']}"
        row["fullDomain"] = f"{row['subdomain']}.example.com"


def edit_identifier(server, host):
    for row in _rows(server.store, host):
        row["niceId"] = f"my-app-{row['resourceId']}"


def find(store, live):
    """Return a public resource as it is now, under whichever name; None if it is gone."""
    row = store.resources.get(live.key[1])
    return _public(store, row) if row else None


def is_marked(store, live, name, host):
    """Say whether a public resource has a name, and pic's marker for a host."""
    rows = (row for row in _rows(store, name) if live.key == (False, row["resourceId"]))
    return any(is_for_host(row["niceId"], full_name(host)) for row in rows)


def is_displaced(store, host):
    """Say whether pic's resource of a host was renamed, and another one has that host now."""
    name = full_name(host)
    made = (it for it in store.resources.values() if is_for_host(it["niceId"], name))
    return bool(_rows(store, host)) and any(it["fullDomain"] not in (name, None) for it in made)


def has_shared_policy(store, host):
    """Say whether pic's resource of a host is under a shared policy, whatever it is called now."""
    made = (it for it in store.resources.values() if is_for_host(it["niceId"], full_name(host)))
    return any(it["resourcePolicyId"] is not None for it in made)


def rename_role(server):
    role = server.store.roles[OPS]
    role["name"] = "Operations" if role["name"] == "Ops" else "Ops"


def add_namesake(store):
    names = {"email": "ann@example.com", "username": NAMESAKE_USERNAME, "name": None}
    store.users[NAMESAKE] = {"id": NAMESAKE, "orgId": "home", "type": "oidc", **names}


def _find_users(store, names):
    """Return the ids for the first addresses of Ann and Bob, and for the namesake's username."""
    ids = USERS | {NAMESAKE_USERNAME: NAMESAKE}
    return [ids[name] for name in names if ids[name] in store.users]


def change_address(store, user, address):
    store.users[user].update(email=address, username=address)


def remove_user(store, user, *, has_policies=True):
    store.remove_user(user, has_policies=has_policies)


def replace_site(server):
    store, old = server.store, server.site_id
    name = store.sites.pop(old)["name"]
    for key in [key for key, it in store.targets.items() if it["siteId"] == old]:
        del store.targets[key]
    for row in store.private.values():
        row["siteIds"] = [it for it in row["siteIds"] if it != old]
    server.site_id = store.site("home", name)


def restore(store, backup):
    """Put resources back as a copy of the store has them, unless that would change their owner."""
    if store.sites.keys() != backup.sites.keys():
        return
    old = deepcopy(backup)
    for number in sorted(store.resources.keys() & old.resources.keys()):
        then, now = old.resources[number], store.resources[number]
        is_same = all(then[it] == now[it] for it in ("niceId", "fullDomain"))
        if not is_same or _public(old, then).backends != _public(store, now).backends:
            continue
        for table in ("resources", "inline", "own"):
            getattr(store, table)[number] = getattr(old, table)[number]
        for target in store.targets_of(number):
            del store.targets[target["targetId"]]
        store.targets.update({it["targetId"]: it for it in old.targets_of(number)})
    for number in store.private.keys() & old.private.keys():
        if _private(old.private[number]).backends == _private(store.private[number]).backends:
            store.private[number] = old.private[number]


def edit(server, host, part, value):
    store = server.store
    for row in _rows(store, host):
        if part == "enabled":
            row["enabled"] = value
        elif host not in PORTS:
            _edit_resource(store, row, part, value)
            _edit_policy(store, store.deciding(row["resourceId"]), part, value)
    for row in _private_rows(store, host):
        _edit_private(store, row, part, value)


def _edit_resource(store, row, part, value):
    number = row["resourceId"]
    if part == "blocked":
        row["blockAccess"] = value
    elif part == "header":
        row["headers"] = [{"name": "Authorization", "value": HEADER_VALUE}] if value else None
    elif part == "policy":
        store.attach(number, value and store.policy(sso=value == "login"))
    elif part == "link":
        store.links = {key: it for key, it in store.links.items() if it["resourceId"] != number}
        if value:
            link = store.next_id("link")
            store.links[link] = {
                "accessTokenId": f"link{link}",
                "accessToken": doors.LINK,
                "orgId": "home",
                "resourceId": number,
                "persistSession": False,
                "sessionLength": 1,
                **dict.fromkeys(("userId", "title", "path", "description", "expiresAt")),
                "createdAt": 0,
            }


def _edit_policy(store, policy, part, value):
    if part in LOCKS:
        column = LOCKS[part]
        policy.flags[column] = store.next_id(column) if value else None
        policy.secrets[column] = doors.secret(part, HAND)
    elif part in ("sso", "applyRules"):
        policy.flags[part] = value
    elif part == "certificate":
        policy.has_authority, policy.needs_certificate = True, value
    elif part == "whitelist":
        policy.flags["emailWhitelistEnabled"], policy.emails = bool(value), list(value or ())
    elif part == "roles":
        policy.roles = [ADMIN, *(ROLES[it] for it in value)]
    elif part == "users":
        policy.users = _find_users(store, value)
    elif part in ("rule", "rules"):
        _edit_rules(store, policy, [value] if part == "rule" else value, keep=part == "rule")


def _edit_rules(store, policy, lines, *, keep):
    policy.rules = policy.rules if keep else {}
    for row in policy.rules.values():
        row["priority"] += 1
    for priority, line in enumerate(lines, 1):
        store.rule(policy, *rule(line), priority)
    policy.flags["applyRules"] = True


def _edit_private(store, row, part, value):
    if part == "enabled":
        row["enabled"] = value
    elif part == "roles":
        row["roleIds"] = [ADMIN, *(ROLES[it] for it in value)]
    elif part == "users":
        row["userIds"] = _find_users(store, value)
    elif part == "client":
        row["clientIds"] = [CLIENT] * value
