"""Lists the fields of each body and the parameters of each query, by version."""

import re
from dataclasses import replace

from dev.pangolin_api.profiles import V1_16, V1_18, V1_19, V1_22, V1_24, V1_27, V1_29, Version
from dev.pangolin_api.schema import Field, Fields

_LABEL = "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?"
NAME = re.compile(rf"({_LABEL}\.)*{_LABEL}")
_ADDRESS = re.compile(
    r"[0-9a-fA-F:]*:[0-9a-fA-F:.]+|(?!.*\.$)(\w([-\w]{0,61}\w)?(\.|$))*", re.ASCII
)
_EMAIL = re.compile(r"(\*|[\w'+.-]+)@[\w.-]+\.[a-zA-Z]{2,}", re.ASCII)

_TEXT, _OPTIONAL = Field("string"), Field("string", nullable=True)
_FLAG, _NUMBER = Field("boolean"), Field("number", nullable=True, least=1)
_NAME, _LIST = Field("string", least=1, most=255), Field("array", nullable=True)
_PORT = Field("number", least=1, most=65535)
NICE = Field("string", accepts=lambda it: re.fullmatch(r"[a-zA-Z0-9-]{1,255}", it))
_PROTOCOL = Field("string", choices=("tcp", "udp"))
_MODES = ("http", "tcp", "udp", "ssh", "rdp", "vnc")
_SSH: Fields = {
    "pamMode": Field("string", choices=("passthrough", "push")),
    "authDaemonMode": Field("string", choices=("site", "remote", "native")),
    "authDaemonPort": _NUMBER,
}
_OF_1_29: Fields = dict.fromkeys(("requestLogging", "allowAiTranslation"), _FLAG)
_THRESHOLDS = ("hcHealthyThreshold", "hcUnhealthyThreshold")
HEALTH: Fields = {
    "hcEnabled": _FLAG,
    **dict.fromkeys(("hcPath", "hcMethod"), Field("string", nullable=True, least=1)),
    **dict.fromkeys(("hcScheme", "hcMode", "hcHostname", "hcTlsServerName"), _OPTIONAL),
    **dict.fromkeys(("hcPort", "hcInterval", "hcUnhealthyInterval", "hcTimeout"), _NUMBER),
    **dict.fromkeys(_THRESHOLDS, _NUMBER),
    "hcHeaders": _LIST,
    "hcFollowRedirects": Field("boolean", nullable=True),
    "hcStatus": Field("number", nullable=True),
}
ROLES: Fields = {"roleIds": Field("array", required=True)}
USERS: Fields = {"userIds": Field("array", required=True)}
OFFSETS = ("limit", "offset")


def _since(first: Version, version: Version, fields: Fields) -> Fields:
    return fields if version >= first else {}


def create(version: Version) -> Fields:
    """Return the body that creates a resource with a host."""
    modes = (*_MODES, "inference") if version >= V1_22 else _MODES
    return {
        "name": replace(_NAME, required=True),
        "subdomain": _OPTIONAL,
        "http": _FLAG,
        "protocol": replace(_PROTOCOL, required=version < V1_19),
        "domainId": Field("string", required=True),
        "stickySession": _FLAG,
        "postAuthPath": _OPTIONAL,
        **_since(V1_19, version, {"mode": Field("string", choices=modes), **_SSH}),
        **_since(V1_22, version, {"aiProviders": _LIST}),
        **_since(V1_27, version, {"matchBaseDomain": _FLAG}),
        **_since(V1_29, version, _OF_1_29),
    }


def create_raw(version: Version) -> Fields:
    """Return the body that creates a port."""
    fields = {
        "name": replace(_NAME, required=True),
        "http": _FLAG,
        "protocol": replace(_PROTOCOL, required=version < V1_19),
        "proxyPort": replace(_PORT, required=True),
    }
    return {**fields, **_since(V1_19, version, {"mode": _PROTOCOL})}


def update(version: Version) -> Fields:
    """Return the body that updates a resource with a host."""
    latest: Fields = {
        **dict.fromkeys(("matchBaseDomain", "mtlsEnabled", "forwardIdentityHeaders"), _FLAG),
        "loadBalancingStrategy": Field("string", choices=("wrr", "p2c", "hrw", "leasttime")),
    }
    return {
        "name": _NAME,
        "niceId": NICE,
        "domainId": _TEXT,
        **dict.fromkeys(("ssl", "sso", "blockAccess", "enabled", "stickySession"), _FLAG),
        **dict.fromkeys(("emailWhitelistEnabled", "applyRules", "maintenanceModeEnabled"), _FLAG),
        **dict.fromkeys(("subdomain", "tlsServerName", "setHostHeader", "postAuthPath"), _OPTIONAL),
        "headers": _LIST,
        "skipToIdpId": _NUMBER,
        "maintenanceModeType": Field("string", choices=("forced", "automatic")),
        **{f"maintenance{it}": _OPTIONAL for it in ("Title", "Message", "EstimatedTime")},
        **_since(V1_19, version, {"resourcePolicyId": _NUMBER, **_SSH}),
        **_since(V1_24, version, {"requestHeaders": _LIST, "responseHeaders": _LIST}),
        **_since(V1_27, version, latest),
        **_since(V1_29, version, _OF_1_29),
    }


def update_raw(version: Version) -> Fields:
    """Return the body that updates a port."""
    return {
        "name": _NAME,
        "niceId": _NAME,
        "proxyPort": _PORT,
        "proxyProtocolVersion": _NUMBER,
        **dict.fromkeys(("enabled", "stickySession", "proxyProtocol"), _FLAG),
        **_since(V1_19, version, {"resourcePolicyId": _NUMBER}),
    }


def target(version: Version, *, is_update: bool) -> Fields:
    """Return the body of a target."""
    kinds = ("exact", "prefix", "regex")
    plain = replace(_OPTIONAL, accepts=lambda it: not re.search(r"[`\x00-\x1f\x7f]", it))
    health = {
        name: it for name, it in HEALTH.items() if version >= V1_18 or name not in _THRESHOLDS
    }
    return {
        "siteId": Field("number", required=True, least=1),
        "ip": Field("string", required=True, accepts=_ADDRESS.fullmatch),
        "port": replace(_PORT, required=not is_update),
        "method": replace(_OPTIONAL, least=1, most=10) if is_update else _OPTIONAL,
        "priority": Field("number", nullable=not is_update, least=1, most=1000),
        "enabled": _FLAG,
        "path": plain if version >= V1_27 else _OPTIONAL,
        "pathMatchType": replace(_OPTIONAL, choices=kinds),
        "rewritePath": _OPTIONAL,
        "rewritePathType": replace(_OPTIONAL, choices=(*kinds, "stripPrefix")),
        **health,
        "hcEnabled": replace(_FLAG, nullable=is_update),
        **_since(V1_19, version, {"mode": Field("string", nullable=is_update, choices=_MODES)}),
    }


def rule(version: Version) -> Fields:
    """Return the body of a new rule."""
    added = [(V1_22, "COUNTRY_IS_NOT"), (V1_24, "METHOD")]
    newer = (match for first, match in added if version >= first)
    matches = ("CIDR", "IP", "PATH", "COUNTRY", "ASN", "REGION", *newer)
    return {
        "action": Field("string", required=True, choices=("ACCEPT", "DROP", "PASS")),
        "match": Field("string", required=True, choices=matches),
        "value": Field("string", required=True, least=1),
        "priority": Field("number", required=True),
        "enabled": _FLAG,
    }


def whitelist(version: Version) -> Fields:
    """Return the body that sets the emails."""
    most = 50 if version < V1_22 else None
    are_emails = Field("array", accepts=lambda it: all(_EMAIL.fullmatch(str(one)) for one in it))
    return {"emails": replace(are_emails, required=True, most=most)}


def query(kind: str, version: Version) -> tuple[str, ...]:
    """Return the parameters of the list of a kind."""
    first = {"sites": V1_16, "resources": V1_16, "roles": V1_18, "users": V1_18}.get(kind)
    if first is None or version < first:
        return OFFSETS
    filters = {
        "sites": {"online": V1_16, "status": V1_18, "labels": V1_19},
        "users": {"idp_id": V1_18, "role_id": V1_18}
        | dict.fromkeys(("auto_managed", "role_management"), V1_29),
        "resources": dict.fromkeys(("enabled", "authState", "healthStatus", "siteId"), V1_16)
        | {"protocol": V1_19, "labels": V1_19, "status": V1_22},
    }.get(kind, {})
    own = (name for name, added in filters.items() if version >= added)
    return ("page", "pageSize", "query", "sort_by", "order", *own)
