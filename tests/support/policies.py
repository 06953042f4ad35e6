"""Asks the simulated Pangolin's judge who gets into a host with an `AccessPolicy`."""

from itertools import product

from dev.pangolin_api.visitors import Gate, Visitor
from pic.model.access_control.access import parse_rule
from pic.model.access_control.policy import AccessPolicy, Part

WORDS = {"allow": "ACCEPT", "deny": "DROP", "pass": "PASS"}
# What Pangolin calls each method, and what the visitor who knows a value of it sends.
SECRETS = {
    Part.PASSWORD: ("passwordId", "password"),
    Part.PINCODE: ("pincodeId", "pincode"),
    Part.BASIC_AUTH: ("headerAuthId", "basic"),
}
ROLES = {"Admin": 1, "Devs": 2, "Ops": 3}
OF_PIC, BY_HAND = "from a Secret", "set by hand"

CREDENTIALS = [
    {},
    *({"user": "someone", "roles": (it,)} for it in ROLES.values()),
    {"user": "ann"},
    *({"email": it} for it in ("a@example.com", "b@example.com", "c@example.org")),
    *({field: it} for _, field in SECRETS.values() for it in (OF_PIC, BY_HAND)),
    {"link": "0"},
]
REQUESTS = list(product(("10.0.0.1", "10.0.0.2", "10.1.0.1", "192.0.2.1"), ("/", "/admin/x")))


def rules(*lines):
    return tuple(map(parse_rule, lines))


def gate(policy: AccessPolicy) -> Gate:
    if policy.blocked or not policy.enabled:
        return Gate("blocked")
    secrets = {
        (name, OF_PIC if getattr(policy, part) else BY_HAND)
        for part, (name, _) in SECRETS.items()
        if getattr(policy, part) is not None
    }
    has_login = policy.sso or policy.emails is not None or secrets
    members = {ROLES["Admin"], *map(ROLES.get, policy.roles), *policy.users}
    return Gate(
        "login" if has_login else "open",
        tuple(
            (WORDS[it.action], it.match.upper().replace("-", "_"), it.value) for it in policy.rules
        ),
        frozenset(members if policy.sso else ()),
        frozenset(policy.emails or ()),
        frozenset({*secrets, *(("link", str(it)) for it in range(policy.links))}),
        needs_certificate=policy.certificate,
    )


def admitted(policy: AccessPolicy, credentials=CREDENTIALS, requests=REQUESTS) -> frozenset:
    """Return the visitors who get in. One who runs a client can use the internet as well."""
    judge = gate(policy)
    return frozenset(
        (at, ip, path, client, certificate)
        for at, shown in enumerate(credentials)
        for ip, path in requests
        for client, certificate in ((0, False), (0, True), (1, False))
        if (client or not policy.private)
        and judge.reach(path, Visitor(ip, certificate=certificate, **shown)) == "open"
    )
