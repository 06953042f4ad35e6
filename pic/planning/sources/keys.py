"""Lists the annotations of pic. docs/annotations.md is generated from the table `KEYS`."""

from dataclasses import dataclass

from pic.model.backends import SCHEME_ALIASES, RewriteType
from pic.model.pass_through import BOOLEAN, OPTIONS
from pic.model.ports import TCP, UDP
from pic.planning.sources.foreign import peers
from pic.planning.sources.look_alikes import LookAlikes, is_one_edit, simplify_name

PREFIX = "pangolin.ingress.k8s.io/"
# What an unreadable value does to the hosts of its Ingress, as messages and documentation say it.
KEPT = "existing hosts change only to gain protection, and new hosts are not exposed"
PATHS_WAIT = "its source keeps its present backends, and exposes nothing new"
OLD_VALUE = "the setting keeps its old value, or its default on a new host"
REQUIRE_LOGIN = "require-login"
HEALTH_CHECK = tuple(
    f"health-check-{key}" for key in ("path", "interval", "port", "mode", "status")
)
# A mistake in one of these stops nothing else.
STOP_NOTHING = frozenset({*HEALTH_CHECK, "sticky-session"})
# A mistake in one of these stops the paths of its source. Any other stops the whole host.
STOP_PATHS = frozenset(
    {
        *("tunnel-name", "domain-name", "subdomain", "host-header", "tls-server-name"),
        *("path-regex", "backend-scheme", "rewrite-path", "rewrite-type"),
    }
)


def describe_invalid_effect(name: str) -> str:
    """Return what an invalid value of an annotation does, unless it counts as a protection."""
    if name in STOP_NOTHING:
        return OLD_VALUE
    return PATHS_WAIT if name in STOP_PATHS else KEPT


@dataclass(frozen=True, slots=True)
class Key:
    """A known annotation, as the documentation shows it.

    Attributes:
        name: Without the prefix.
        values: The allowed values.
        meaning: Its effect.
        own_effect: The effect of a value that cannot be read, if it is not the usual one.
    """

    name: str
    values: str
    meaning: str
    own_effect: str = ""

    @property
    def unreadable(self) -> str:
        """The effect of a value that cannot be read."""
        return self.own_effect or describe_invalid_effect(self.name)


_ACCESS_KEYS = (
    Key("sso-roles", "names of roles", "requires SSO, and lets in administrators and these roles"),
    Key("sso-users", "names of users", "requires SSO, and lets in administrators and these users"),
    Key(
        "whitelist-emails",
        "email addresses",
        "lets in these email addresses, with a one-time code that Pangolin sends",
    ),
    Key("rules", "a list in YAML", "allows a request, denies it, or sends it on to the login"),
    Key(
        "password-secret-ref",
        "a labelled Secret with the key password",
        "lets in visitors who know the password",
    ),
    Key(
        "pincode-secret-ref",
        "a labelled Secret with the key pincode",
        "lets in visitors who know the PIN",
    ),
    Key(
        "basic-auth-secret-ref",
        "a labelled Secret with the keys username and password",
        "requires basic authentication with this username and password",
    ),
    Key(
        "visibility",
        "public, private",
        "private makes the host reachable only through Pangolin's VPN client, for administrators,"
        " sso-roles and sso-users",
    ),
    *(
        Key(
            option.annotation,
            "true, false" if option.type is BOOLEAN else option.type.allowed,
            option.meaning,
        )
        for option in OPTIONS
    ),
    Key("health-check-path", "a path", "turns on a health check of the backends at this path"),
    Key("health-check-interval", "seconds", "sets the time between two health checks"),
    Key("health-check-port", "a port", "sends the health check to another port"),
    Key("health-check-mode", "http, tcp", "tcp checks only that the port is open"),
    Key("health-check-status", "an HTTP status", "sets the only status that counts as healthy"),
    Key("rewrite-path", "a path", "replaces the path before a request reaches its backend"),
    Key(
        "rewrite-type",
        ", ".join(RewriteType),
        "sets which part of the path rewrite-path replaces",
    ),
)
KEYS = (
    Key(
        "enabled",
        "true, false",
        "false leaves the Ingress out, and deletes the hosts that pic has exposed for it. true opts"
        " in an Ingress of a class in pic:controllers",
    ),
    Key(
        "tunnel-name",
        "a list of sites; with an operator, a PangolinTunnel",
        "chooses the sites through which Pangolin reaches the backends",
    ),
    Key(
        "domain-name",
        "a domain",
        "chooses the domain in Pangolin; with example.com, the host wiki.home.lan is exposed as"
        " wiki.example.com",
    ),
    Key(
        "subdomain",
        "DNS labels",
        "renames the host of an Ingress that has only one; with docs, wiki.example.com is exposed"
        " as docs.example.com",
    ),
    Key(
        "sso",
        "true, false",
        "true requires SSO, and lets in administrators",
        "a login is required, and each run fails",
    ),
    Key(
        REQUIRE_LOGIN,
        "true, false",
        "true refuses or blocks a host that would be public for lack of a login, which may come"
        " from Pangolin's dashboard",
        "it counts as true",
    ),
    Key("block-access", "true, false", "true blocks all access", "all access is blocked"),
    Key(
        "path-regex",
        "true, false",
        "true treats ImplementationSpecific paths as regular expressions",
    ),
    Key("backend-scheme", ", ".join(SCHEME_ALIASES), "sets the scheme of the backends"),
    *_ACCESS_KEYS,
    *(
        Key(
            f"{protocol}-ports",
            "public port:port of the Service, …",
            f"publishes these {protocol.upper()} ports without a login",
            "open ports stay unchanged, and new ports are not opened",
        )
        for protocol in (TCP, UDP)
    ),
)
NAMES = tuple(key.name for key in KEYS)

# The annotations that name whom a login lets pass.
MEMBERS = ("sso-roles", "sso-users")
# The annotations that require a login even without `sso`.
IMPLY_SSO = (*MEMBERS, "sso-provider")
ACCESS_AS_CODE = tuple(key.name for key in _ACCESS_KEYS)
# The annotation of each of `CREDENTIALS`.
SECRET_REFS = {
    "password": "password-secret-ref",
    "pincode": "pincode-secret-ref",
    "basic_auth": "basic-auth-secret-ref",
}
VISIBILITY = "visibility"
# The annotations that only a Service can have.
PORTS = ("tcp-ports", "udp-ports")
# The annotation of each part of `Access` that says who may pass.
PASSING = {
    "roles": "sso-roles",
    "users": "sso-users",
    "emails": "whitelist-emails",
    "rules": "rules",
    **SECRET_REFS,
    "private": VISIBILITY,
}
WHO_PASSES = (*PASSING.values(), "sso-provider")
# A host may lose protection if one of these annotations is misspelt, or a file has it twice.
SENSITIVE = ("enabled", "sso", REQUIRE_LOGIN, "block-access", *WHO_PASSES)
_SENSITIVE_BY_SIMPLIFIED = {simplify_name(name): name for name in SENSITIVE}
# Pangolin's own names, which are no typos of the key that is one letter away, and short forms.
_KNOWN_SPELLINGS = {
    "ssoenabled": "sso",
    "roles": "sso-roles",
    "users": "sso-users",
    "ssl": None,
    "private": VISIBILITY,
    "pinsecretref": SECRET_REFS["pincode"],
    **{
        simplify_name(f"{credential}{end}"): name
        for credential, name in SECRET_REFS.items()
        for end in ("secret", "secret-name", "ref")
    },
}


def _guess_access_annotation(spelling: str) -> str | None:
    """Return the annotation about access that `spelling` is a typo or a short form of; else None.

    `spelling` is a name in lower case without separators, such as `blockacess`. A known spelling
    decides first: `roles` means `sso-roles`, and `ssl` is no typo of `sso`.
    """
    if spelling in _KNOWN_SPELLINGS:
        return _KNOWN_SPELLINGS[spelling]
    return next(
        (name for right, name in _SENSITIVE_BY_SIMPLIFIED.items() if is_one_edit(spelling, right)),
        None,
    )


# Other prefixes that people write for ours. The last one is that of the labels of our objects.
_NEIGHBOURS = ("pangolin.kubernetes.io", "pangolin.io", "pic.ingress.k8s.io")
LOOK_ALIKES = LookAlikes(PREFIX, NAMES, _NEIGHBOURS, _guess_access_annotation, peers.KEYS)
