"""Turns the rows of the store into the rows of the answers, which differ by route and version."""

import json
from collections.abc import Sequence

from dev.pangolin_api.installation import Installation
from dev.pangolin_api.messages import Row
from dev.pangolin_api.policies import LOCKS, Policy
from dev.pangolin_api.profiles import V1_19, V1_22, V1_24, V1_27, V1_29, Version
from dev.pangolin_api.store import PORTS

# Columns that nothing in the simulator reads, with their defaults, by their first version.
_IDLE: dict[Version, Row] = {
    (1, 0): {"enableProxy": True, "proxyProtocol": False, "proxyProtocolVersion": 1}
    | {"maintenanceModeEnabled": False, "maintenanceModeType": "forced"}
    | dict.fromkeys(("maintenanceTitle", "maintenanceMessage", "maintenanceEstimatedTime")),
    V1_19: {"pamMode": "passthrough", "authDaemonMode": "site", "authDaemonPort": 22123},
    V1_22: {"status": "approved"},
    V1_27: {"matchBaseDomain": False, "loadBalancingStrategy": "wrr"}
    | {"forwardIdentityHeaders": True},
    V1_29: {"requestLogging": True, "allowAiTranslation": False},
}
_LISTED = ("resourceId", "niceId", "name", "fullDomain", "domainId", "ssl", "enabled")


def only(row: Row, *names: str) -> Row:
    """Return some fields of a row."""
    return {name: row[name] for name in names}


def without(row: Row, *names: str) -> Row:
    """Return a row without some fields."""
    return {name: value for name, value in row.items() if name not in names}


def as_text(headers: object) -> str | None:
    """Return headers as the database has them; only reads give them back as a list."""
    return None if headers is None else json.dumps(headers, separators=(",", ":"))


def resource(installation: Installation, number: int, flags: Row, *, is_read: bool) -> Row:
    """Return all columns of a resource, with the flags that the route shows."""
    store, version = installation.store, installation.version
    row = store.resources[number]
    idle = {k: v for first, it in _IDLE.items() if version >= first for k, v in it.items()}
    shown = idle | without(row, *LOCKS, "headers", "responseHeaders") | flags
    shown["health"] = _health(store.targets_of(number))
    names = {"requestHeaders": "headers", "responseHeaders": "responseHeaders"}
    for name, column in (names if version >= V1_24 else {"headers": "headers"}).items():
        shown[name] = row[column] if is_read else as_text(row[column])
    if version >= V1_27:
        shown["mtlsEnabled"] = store.written(number).needs_certificate
    if version < V1_19:
        return without(shown, "mode", "resourcePolicyId") | _old_mode(row)
    return shown | {"defaultResourcePolicyId": store.inline[number].number}


def listed(installation: Installation, row: Row, targets: Sequence[Row]) -> Row:
    """Return a resource in the list, where the flags are those that the proxy uses."""
    store, version = installation.store, installation.version
    in_force = store.in_force(row["resourceId"])
    flags = in_force.flags
    # SQLite has no booleans, and Pangolin does not convert what it computes in SQL.
    kind = int if version >= V1_19 and not installation.postgres else bool
    placed = [
        (it, _site_of(store.sites[it["siteId"]])) for it in targets if it["siteId"] in store.sites
    ]
    labels = store.list_labels("resourceId", row["resourceId"])
    return {
        **only(row, *_LISTED, "proxyPort", "wildcard"),
        **only(flags, *LOCKS),
        "sso": kind(flags["sso"]),
        "whitelist": kind(flags["emailWhitelistEnabled"]),
        "health": _health(targets),
        "targets": [_listed_target(target, site) for target, site in placed],
        "sites": list({site["siteId"]: _listed_site(site) for _, site in placed}.values()),
        **({"mode": row["mode"], "labels": labels} if version >= V1_19 else _old_mode(row)),
        **({"mtls": in_force.needs_certificate} if version >= V1_27 else {}),
        **({"allowAiTranslation": False} if version >= V1_29 else {}),
    }


def _old_mode(row: Row) -> Row:
    return {"http": row["mode"] not in PORTS, "protocol": "udp" if row["mode"] == "udp" else "tcp"}


def _site_of(row: Row) -> Row:
    names = {f"site{it[0].upper()}{it[1:]}": row[it] for it in ("name", "niceId", "online", "type")}
    return {"siteId": row["siteId"], **names}


def _listed_target(target: Row, place: Row) -> Row:
    own = only(target, "targetId", "resourceId", "ip", "port", "enabled", "hcEnabled")
    return {**own, "healthStatus": target["hcHealth"], **place}


def _listed_site(place: Row) -> Row:
    online = {} if place["siteType"] == "local" else {"online": place["siteOnline"]}
    return without(place, "siteOnline", "siteType") | online


def _health(targets: Sequence[Row]) -> str:
    states = {target["hcHealth"] for target in targets} - {"unknown"}
    return "degraded" if len(states) > 1 else str(next(iter(states), "unknown"))


def policy(installation: Installation, it: Policy) -> Row:
    """Return a policy with all its parts, but without the role of administrators."""
    store, lock = installation.store, it.flags["headerAuthId"]
    roles, users = (store.roles[role] for role in it.roles), (store.users[u] for u in it.users)
    return {
        **only(it.flags, "sso", "applyRules", "emailWhitelistEnabled", "passwordId", "pincodeId"),
        "resourcePolicyId": it.number,
        "niceId": f"policy-{it.number}",
        "name": f"Policy {it.number}"
        if it.number in store.shared
        else f"default policy for {it.named_after}",
        "idpId": it.flags["skipToIdpId"],
        "headerAuth": lock and {"id": lock, "extendedCompability": it.challenges},
        "roles": [only(row, "roleId", "name") for row in roles if not row["isAdmin"]],
        "users": [without(member(row), "idpId") | only(row, "name") for row in users],
        "emailWhiteList": [{"whiteListId": n, "email": e} for n, e in enumerate(it.emails, 1)],
        "rules": [dict(rule) for rule in it.rules.values()],
        **({"mtlsEnabled": it.needs_certificate} if installation.version >= V1_27 else {}),
    }


def member(row: Row) -> Row:
    """Return a user of a resource."""
    return {"userId": row["id"], "idpName": None, "idpId": None} | only(
        row, "email", "username", "type"
    )


def user(row: Row, version: Version) -> Row:
    """Return a user of an organisation."""
    idle = dict.fromkeys(("idpName", "idpId", "idpType", "idpVariant", "dateCreated"))
    managed = dict.fromkeys(("autoManaged", "allowManualRoles"), False) if version >= V1_29 else {}
    return (
        idle
        | managed
        | row
        | {"emailVerified": True, "isOwner": False, "twoFactorEnabled": False, "roles": []}
    )


def role(row: Row) -> Row:
    """Return a role of an organisation."""
    idle = dict.fromkeys(("sshSudoMode", "sshSudoCommands", "sshCreateHomeDir", "sshUnixGroups"))
    flags = {"requireDeviceApproval": False, "allowSsh": bool(row["isAdmin"])}
    return row | idle | flags | {"orgName": row["orgId"]}


def site(row: Row, version: Version) -> Row:
    """Return a site of an organisation; a local one does not say whether it is online."""
    idle = dict.fromkeys(("pubKey", "megabytesIn", "megabytesOut", "newtVersion"))
    idle |= dict.fromkeys(("exitNodeId", "exitNodeName", "exitNodeEndpoint", "remoteExitNodeId"))
    idle |= {"orgName": None, "status": "approved", "newtUpdateAvailable": False}
    idle |= {"resourceCount": 0, "address": row.get("address")}
    newer: Row = {"labels": []} if version >= V1_19 else {}
    newer |= dict.fromkeys(("agent", "agentVersion")) if version >= V1_29 else {}
    return without(row, "orgId", *(["online"] if row["type"] == "local" else [])) | idle | newer
