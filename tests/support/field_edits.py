"""One host for each field that pic sets in Pangolin, with an edit of it in the dashboard."""

from collections.abc import Callable
from copy import deepcopy
from typing import NamedTuple

from tests.histories import doors
from tests.histories.pangolin import ADMIN, BOB, DEVS, OPS

PORT_POLICY = ["tcp:15000-15099"]
DOOR = "door"  # the name of the Secret
_CHECK = {"health-check-path": "/ready"}
_REWRITE = {"rewrite-path": "/v2", "rewrite-type": "prefix"}
_DENIAL = {"rules": "deny path /admin/*"}
_PRIVATE = {"visibility": "private", "sso-roles": "Ops", "sso-users": "ann@example.com"}
_OFFICE = 2  # the id of the second site


class FieldEdit(NamedTuple):
    """A host, and what someone does to it.

    Attributes:
        field: The provider's property, such as `sso` or `targets.healthCheck.port`.
        named: A part of the path by which pic's plan names the repair; empty if the guard holds it.
        edit: Takes the store, and the row of the host's resource.
        port: The public port, if the host is one.
        modifier: The kind of header that an HTTPRoute sets, if the host is one of a route.
    """

    field: str
    named: str
    edit: Callable
    annotations: dict = {}  # noqa: RUF012 - nothing changes it
    path: str = "/"
    port: int = 0
    modifier: str = ""


def set_row(**columns):
    return lambda _store, row: row.update(columns)


def set_backend(**columns):
    return lambda store, row: store.targets_of(row["resourceId"])[0].update(columns)


def add_backend(**columns):
    def edit(store, row):
        number = store.next_id("target")
        first = store.targets_of(row["resourceId"])[0]
        store.targets[number] = first | {"targetId": number, "ip": "172.16.0.9"} | columns

    return edit


def delete_backend(store, row):
    del store.targets[store.targets_of(row["resourceId"])[0]["targetId"]]


def set_list(name, values):
    return lambda store, row: setattr(store.deciding(row["resourceId"]), name, deepcopy(values))


def set_rule(**columns):
    def edit(store, row):
        [rule] = store.deciding(row["resourceId"]).rules.values()
        rule.update(columns)

    return edit


def add_rule(action):
    return lambda store, row: store.rule(store.deciding(row["resourceId"]), action, "PATH", "/a", 9)


def overwrite(credential):
    def edit(store, row):
        column = doors.LOCKS[credential]
        row[column] = store.next_id(column)
        store.deciding(row["resourceId"]).secrets[column] = doors.secret(credential, doors.HAND)

    return edit


def rename(_store, row):
    row.update({name: f"new-{row[name]}" for name in ("subdomain", "fullDomain")})


def _protect(annotation):
    # With a login beside it, a new credential needs no block, and so no pause.
    return {f"{annotation}-secret-ref": DOOR, "sso": "true"}


EDITS = {
    "renamed": FieldEdit("host", "host", rename),
    "login-off": FieldEdit("sso", "sso", set_row(sso=False), {"sso": "true"}),
    "login-on": FieldEdit("sso", "", set_row(sso=True)),
    "block-off": FieldEdit(
        "blockAccess", "blockAccess", set_row(blockAccess=False), {"block-access": "true"}
    ),
    "block-on": FieldEdit("blockAccess", "", set_row(blockAccess=True)),
    "disabled": FieldEdit("enabled", "", set_row(enabled=False)),
    "site": FieldEdit("targets.siteId", "tunnelRef", set_backend(siteId=_OFFICE)),
    "address": FieldEdit("targets.ip", "ip", set_backend(ip="172.16.0.9")),
    "port": FieldEdit("targets.port", "port", set_backend(port=8080)),
    "scheme": FieldEdit("targets.method", "method", set_backend(method="https")),
    "backend-off": FieldEdit("targets.enabled", "targets", set_backend(enabled=False)),
    "backend-gone": FieldEdit("targets", "targets", delete_backend),
    "backend-added": FieldEdit("targets", "targets", add_backend()),
    "path": FieldEdit("targets.path", "path", set_backend(path="/b"), path="/a"),
    "path-added": FieldEdit("targets.path", "path", set_backend(path="/b", pathMatchType="prefix")),
    "path-gone": FieldEdit(
        "targets.path", "path", set_backend(path=None, pathMatchType=None), path="/a"
    ),
    "match": FieldEdit(
        "targets.pathMatchType", "pathMatchType", set_backend(pathMatchType="exact"), path="/a"
    ),
    "priority": FieldEdit("targets.priority", "priority", set_backend(priority=999), path="/a"),
    "whole-priority": FieldEdit("targets.priority", "priority", set_backend(priority=999)),
    "rewrite": FieldEdit(
        "targets.rewritePath", "rewritePath", set_backend(rewritePath="/v3"), _REWRITE, "/a"
    ),
    "rewrite-added": FieldEdit(
        "targets.rewritePath",
        "rewritePath",
        set_backend(rewritePath="/v3", rewritePathType="exact"),
        path="/a",
    ),
    "rewrite-type": FieldEdit(
        "targets.rewritePathType",
        "rewritePathType",
        set_backend(rewritePathType="exact"),
        _REWRITE,
        "/a",
    ),
    "check-off": FieldEdit(
        "targets.healthCheck.enabled", "healthCheck", set_backend(hcEnabled=False), _CHECK
    ),
    "check-path": FieldEdit(
        "targets.healthCheck.path", "healthCheck", set_backend(hcPath="/other"), _CHECK
    ),
    "check-mode": FieldEdit(
        "targets.healthCheck.mode", "healthCheck", set_backend(hcMode="tcp"), _CHECK
    ),
    "check-port": FieldEdit(
        "targets.healthCheck.port", "healthCheck", set_backend(hcPort=9000), _CHECK
    ),
    "check-interval": FieldEdit(
        "targets.healthCheck.interval",
        "healthCheck",
        set_backend(hcInterval=99),
        _CHECK | {"health-check-interval": "10"},
    ),
    "check-status": FieldEdit(
        "targets.healthCheck.status",
        "healthCheck",
        set_backend(hcStatus=500),
        _CHECK | {"health-check-status": "204"},
    ),
    "rules-off": FieldEdit("rules", "rules", set_row(applyRules=False), _DENIAL),
    "rule-off": FieldEdit("rules", "rules", set_rule(enabled=False), _DENIAL),
    "rule-turned": FieldEdit("rules", "rules", set_rule(action="ACCEPT"), _DENIAL),
    "allow-added": FieldEdit("rules", "rules", add_rule("ACCEPT"), _DENIAL | {"sso": "true"}),
    "deny-added": FieldEdit("rules", "", add_rule("DROP"), _DENIAL),
    "role-added": FieldEdit(
        "roleIds", "roles", set_list("roles", [ADMIN, OPS, DEVS]), {"sso-roles": "Ops"}
    ),
    "role-gone": FieldEdit("roleIds", "", set_list("roles", [ADMIN]), {"sso-roles": "Ops"}),
    "user-added": FieldEdit(
        "userIds",
        "users",
        lambda store, row: store.deciding(row["resourceId"]).users.append(BOB),
        {"sso-users": "ann@example.com"},
    ),
    "email-added": FieldEdit(
        "emails",
        "emails",
        set_list("emails", ["eve@example.org", "joe@example.org"]),
        {"whitelist-emails": "eve@example.org"},
    ),
    "whitelist-off": FieldEdit(
        "emails",
        "emails",
        set_row(emailWhitelistEnabled=False),
        {"whitelist-emails": "eve@example.org"},
    ),
    "host-header": FieldEdit(
        "setHostHeader", "ostHeader", set_row(setHostHeader="b.lan"), {"host-header": "a.lan"}
    ),
    "tls-name": FieldEdit(
        "tlsServerName", "tlsServerName", set_row(tlsServerName=None), {"tls-server-name": "a.lan"}
    ),
    "sticky": FieldEdit(
        "stickySession", "stickySession", set_row(stickySession=False), {"sticky-session": "true"}
    ),
    "provider": FieldEdit(
        "skipToIdpId", "ssoProvider", set_row(skipToIdpId=2), {"sso-provider": "Keycloak"}
    ),
    "header": FieldEdit("headers", "headers", set_row(headers=None), modifier="Request"),
    "response-header": FieldEdit(
        "responseHeaders", "responseHeaders", set_row(responseHeaders=None), modifier="Response"
    ),
    "password-gone": FieldEdit("locks", "password", set_row(passwordId=None), _protect("password")),
    "password": FieldEdit("locks", "password", overwrite("password"), _protect("password")),
    "pin": FieldEdit("locks", "pincode", overwrite("pincode"), _protect("pincode")),
    "basic": FieldEdit("locks", "basic", overwrite("basic"), _protect("basic-auth")),
    "private-off": FieldEdit("enabled", "", set_row(enabled=False), _PRIVATE),
    "private-site": FieldEdit("targets.siteId", "tunnelRef", set_row(siteIds=[_OFFICE]), _PRIVATE),
    "private-address": FieldEdit("targets.ip", "ip", set_row(destination="172.16.0.9"), _PRIVATE),
    "private-port": FieldEdit("targets.port", "port", set_row(destinationPort=8080), _PRIVATE),
    "private-scheme": FieldEdit("targets.method", "method", set_row(scheme="https"), _PRIVATE),
    "private-role": FieldEdit("roleIds", "roles", set_row(roleIds=[ADMIN, OPS, DEVS]), _PRIVATE),
    "private-user": FieldEdit(
        "userIds", "users", lambda _store, row: row["userIds"].append(BOB), _PRIVATE
    ),
    "tcp-off": FieldEdit("enabled", "", set_row(enabled=False), port=15001),
    "tcp-site": FieldEdit("targets.siteId", "tunnelRef", set_backend(siteId=_OFFICE), port=15002),
    "tcp-address": FieldEdit("targets.ip", "ip", set_backend(ip="172.16.0.9"), port=15003),
    "tcp-port": FieldEdit("targets.port", "port", set_backend(port=8080), port=15004),
    "tcp-moved": FieldEdit("host", "host", set_row(proxyPort=15099), port=15005),
}


def _find_row(store, word):
    """Return the row of the public or private resource of a host that is not yet edited."""
    port = EDITS[word].port
    rows = (*store.resources.values(), *store.private.values())
    if port:
        return next(row for row in rows if row.get("proxyPort") == port)
    return next(row for row in rows if (row["fullDomain"] or "").startswith(f"{word}."))


def make_edits(store, words):
    """Edit some hosts, and return a function that says what has become of each edit."""
    rows = {word: _find_row(store, word) for word in words}
    declared = {word: _read_settings(store, row) for word, row in rows.items()}
    for word, row in rows.items():
        EDITS[word].edit(store, row)
    edited = {word: _read_settings(store, row) for word, row in rows.items()}
    assert [word for word in words if edited[word] == declared[word]] == []

    def judge_edit(word):
        now = _read_settings(store, rows[word])
        return "repaired" if now == declared[word] else "stays" if now == edited[word] else now

    return lambda: {word: judge_edit(word) for word in words}


def list_right_outcomes(words):
    return {word: "repaired" if EDITS[word].named else "stays" for word in words}


def _read_settings(store, row):
    """Return all settings of a resource, without the ids that a repair may change."""
    if "siteResourceId" in row:
        members = {name: sorted(row[name]) for name in ("roleIds", "userIds")}
        return deepcopy(row | members)
    policy = store.in_force(row["resourceId"])
    changing = ("targetId", "internalPort", "hcHealth", "ruleId", "priority", *doors.LOCKS.values())
    return deepcopy(
        {
            **_drop_keys(row, changing),
            "targets": [
                _drop_keys(backend, changing[:3]) for backend in store.targets_of(row["resourceId"])
            ],
            "rules": [_drop_keys(rule, changing) for rule in policy.rules.values()],
            "members": (sorted(policy.roles), sorted(policy.users), sorted(policy.emails)),
            "secrets": policy.secrets,
        }
    )


def _drop_keys(row, names):
    return {name: value for name, value in row.items() if name not in names}
