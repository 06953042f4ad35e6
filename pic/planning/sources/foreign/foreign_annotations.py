"""Looks up the annotations of other controllers, and chooses the values that a snapshot stores.

An annotation that the table does not have counts by its prefix and its name. Its value counts only
where it plainly asks for nothing.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache, lru_cache

from pic.core.json_values import as_str
from pic.model.ingress import Service, ServicePort
from pic.model.names import SERVICE
from pic.model.notices import Misplaced
from pic.planning.sources.annotations import (
    FALSE,
    LOOK_ALIKES,
    resolve_stray_key,
    sounds_like_protection,
)
from pic.planning.sources.foreign import balancers, clouds, nginx, peers, proxies
from pic.planning.sources.foreign.table import AnnotationEffect, AnnotationRow, Controller, Topic
lazy from pic.planning.sources.foreign import values

CONTROLLERS = (
    nginx.INGRESS_NGINX,
    proxies.TRAEFIK,
    proxies.HAPROXY,
    proxies.HAPROXY_INGRESS,
    proxies.KONG,
    proxies.CONTOUR,
    nginx.F5_NGINX,
    proxies.APISIX,
    proxies.SKIPPER,
    proxies.POMERIUM,
    proxies.NGROK,
    proxies.HIGRESS,
    proxies.CLOUDFLARE_TUNNEL,
    clouds.ALB,
    clouds.GCE,
    clouds.AZURE,
    clouds.CILIUM,
    clouds.OPENSHIFT,
    *peers.PEERS,
)
# The controllers that `pic plan --from` accepts.
ORIGINS = (*CONTROLLERS, balancers.LOAD_BALANCERS)
# Stands for any tool that reads a protecting key under a prefix that pic does not know. That
# may be no controller at all, so such a key is never a sure sign.
UNKNOWN_TOOL = Controller("", "an unknown tool", source="", prefixes=(), classes=(), table="")

MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares"
SERVICE_MIDDLEWARES = "traefik.ingress.kubernetes.io/service.middlewares"
MERGEABLE = "nginx.org/mergeable-ingress-type"
HTTPS_REDIRECTS = tuple(
    f"nginx.ingress.kubernetes.io/{name}" for name in ("ssl-redirect", "force-ssl-redirect")
)
# The values that count for a host behind its own controller. They name no Secret.
_VERBATIM = frozenset(
    {
        *(
            f"traefik.ingress.kubernetes.io/router.{name}"
            for name in ("entrypoints", "tls", "priority", "rulesyntax")
        ),
        MIDDLEWARES,
        SERVICE_MIDDLEWARES,
        MERGEABLE,
        *HTTPS_REDIRECTS,
        "nginx.ingress.kubernetes.io/canary",
        "nginx.ingress.kubernetes.io/satisfy",
        "ingress.kubernetes.io/satisfy",
        "ingress.cilium.io/loadbalancer-mode",
        *(f"{prefix}client-crt-optional" for prefix in proxies.HAPROXY.prefixes),
    }
)
# The ways to match a path that are neither an expression nor the usual prefix.
OTHER_MATCHERS = frozenset({"exact", "begin", "path"})
# These keys name ports of a Service: Contour's in a list, and those of GKE and ngrok in a JSON map.
_NAMES_PORTS = re.compile(r"/(upstream-protocol\.|app-protocols$)")
_PORT_WITH_PROTOCOL = re.compile(r'"([a-z0-9-]*)"\s*:\s*"(\w+)"')
_PORT_LIST = re.compile(r"[a-z0-9,\s-]+")

_OFF = frozenset({"", "false", "no", "off", "n", "0", "none", "null", "disabled", "[]"})
# Values that ask for no more than what happens here anyway.
_DEFAULT_VALUES: Mapping[Topic, frozenset[str]] = {
    Topic.SCHEME: frozenset({"http", "http1", "h1", "auto_http"}),
    Topic.CERTIFICATE: frozenset({"optional", "optional_no_ca"}),
    Topic.REGEX: OTHER_MATCHERS | {"prefix", "pathprefix"},
    Topic.PASSTHROUGH: frozenset({"edge"}),
    Topic.INTERNAL: frozenset({"internet-facing", "internet", "external", "public"}),
}
_ALL_ADDRESSES = "0.0.0.0/0"
# AWS has a list in JSON, with a mode for each port.
_CERTIFICATE_MODE = re.compile(r'"mode"\s*:\s*"(\w+)"')
type _Match = tuple[Controller, AnnotationRow]
_PROTECTING_TERMS = re.compile(
    r"\b(authn?|authz|authenticat\w*|authoriz\w*|oauth2?|oidc|saml|ldap|jwt|m?tls-client|mtls|"
    r"client-ca|white-?list|allow-?list|deny-?list|black-?list|block-?list|acl|waf|modsecurity|"
    r"firewall|middlewares?|plugins?|login|password|captcha|crowdsec|iap)\b"
)
# Below a prefix that names Pangolin, its own terms for access protect too.
_PANGOLIN_ACCESS_TERMS = re.compile(
    r"(?<!disable-)\b(sso|roles?|users?|rules?|pin(code)?|policy)\b"
    r"|\ballow(ed)?-?(addresses|cidrs?|countries|emails?|groups?|ips?|networks?|ranges?)\b"
)
# Tools that write blueprints take any prefix, but these names are theirs alone.
_BLUEPRINT_NAMES = re.compile(r"auth-(sso(-roles|-users|-idp)?|whitelist-users)")
GUESSED = "its name suggests that it restricts access"
# These tools read keys such as `widget.password` or `link.argocd.argoproj.io/login` on an Ingress,
# and never stand between a visitor and the host.
_ORDINARY_TOOLS = (
    *("gethomepage.dev", "hajimari.io", "stakater.com", "backstage.io"),
    *("argoproj.io", "fluxcd.io", "helm.sh", "cert-manager.io", "external-dns.alpha.kubernetes.io"),
    *("prometheus.io", "datadoghq.com", "vault.hashicorp.com", "checkov.io"),
)
_ORDINARY_SUFFIXES = tuple(f".{domain}" for domain in _ORDINARY_TOOLS)


@dataclass(frozen=True, slots=True)
class ForeignAnnotation:
    """An annotation of another controller on a source.

    Attributes:
        row: The annotation's row in the table, or a row that is guessed from its name.
        effect: What is lost under pic, given the annotation's present value.
        elsewhere: The key and the object that has it, if that is not the source itself.
    """

    controller: Controller
    row: AnnotationRow
    effect: AnnotationEffect
    elsewhere: Misplaced | None = None

    @property
    def key(self) -> str:
        """The key of the annotation."""
        return self.row.key


def read(annotations: Mapping[str, str | None]) -> tuple[ForeignAnnotation, ...]:
    """Return the annotations of other controllers, sorted by key, even if they ask for nothing."""
    return tuple(
        ForeignAnnotation(*match, compute_effect(*match, _get_effective_value(key, annotations)))
        for key in sorted(annotations)
        if (match := find_row(key))
    )


def _get_effective_value(key: str, annotations: Mapping[str, str | None]) -> str | None:
    return None if is_optional_certificate(key, annotations) else annotations[key]


def is_optional_certificate(key: str, annotations: Mapping[str, str | None]) -> bool:
    """Say whether a key names the authority of client certificates that nobody has to show."""
    prefix, _, name = key.partition("/")
    if name == "client-ca":
        return is_switched_on(Topic.DETAIL, annotations.get(f"{prefix}/client-crt-optional") or "")
    if name != "auth-tls-secret":
        return False
    mode = (annotations.get(f"{prefix}/auth-tls-verify-client") or "").strip()
    return bool(mode) and not is_switched_on(Topic.CERTIFICATE, mode)


def list_protecting_keys(annotations: Mapping[str, str | None]) -> list[str]:
    """Return the keys of the foreign annotations that restrict access."""
    return [
        annotation.key
        for annotation in read(annotations)
        if annotation.effect is AnnotationEffect.PROTECTS
    ]


def make_stored_value(key: str, value: object) -> str | None:
    """Return the value that a snapshot stores for a foreign annotation; None to leave it out.

    The real value may name a Secret, so the snapshot gets a substitute that leads to the same plan.
    A few harmless keys keep their value, and a proxy's filter becomes a summary. Most other values
    that ask for something become "true". `enabled` (`OPT_OUT`) and `disable-sso` (`NO_LOGIN`)
    protect when they are false, so they become "false" then.
    """
    match = find_row(key)
    # Only a manifest file can have a value that is no string. Such a value counts as switched on.
    text = value if isinstance(value, str) or value is None else "true"
    if match is None:
        return None
    if text is not None and key.lower() in _VERBATIM:
        return text
    controller, row = match
    trimmed = (text or "").strip()
    if (
        trimmed
        and is_proxy_annotation(controller, row)
        and (stored := _make_stored_proxy_value(*match, trimmed))
    ):
        return stored
    if compute_effect(controller, row, text) is not AnnotationEffect.NONE:
        return _choose_switched_on_value(row, trimmed)
    if key == controller.switch and as_str(value).strip() in controller.public_values:
        return controller.public_values[0]
    # Some controllers protect every host unless an annotation, their `switch`, turns that off. Any
    # key of such a controller shows that it serves the source, so the key stays.
    return "" if controller.switch else None


def _choose_switched_on_value(row: AnnotationRow, text: str) -> str:
    if row.topic in (Topic.OPT_OUT, Topic.NO_LOGIN):
        return "false"
    return values.OPEN_RULES if values.has_open_rules(row, text) else "true"


def _make_stored_proxy_value(controller: Controller, row: AnnotationRow, text: str) -> str:
    """Return the value that a snapshot stores for a proxy's annotation; empty if it is irrelevant.

    An allow list that admits everyone becomes 0.0.0.0/0, and aliases become a list of hosts.
    Protocols by port become a list of ports. A value that may restrict visitors becomes a summary
    with a hash. `row` describes the annotation in pic's table.
    """
    if not is_switched_on(row.topic, text):
        if row.topic is Topic.ALLOWED:
            return _ALL_ADDRESSES
        # A value that turns nothing on is a known one such as "optional", so it is no secret.
        value_matters = not row.listed or row.topic in (Topic.CERTIFICATE, Topic.REGEX)
        return text if value_matters else ""
    if row.topic is Topic.SCHEME and (ports := _parse_ports(row.key, text)) is not None:
        return ",".join(ports) + ","
    if row.harmless and row.topic is not Topic.HOST:
        return ""
    if row.topic is Topic.HOST:
        # The final comma tells a host named "true" or "false" from a boolean.
        return "".join(f"{host}," for host in values.parse_aliases(row.key, text))
    return values.make_stored_summary(controller, row, text)


def _parse_ports(key: str, value: str) -> list[str] | None:
    """Return the ports to which an annotation gives another protocol than HTTP; None for all."""
    # A snapshot has "true" in place of a value that it does not store.
    if not _NAMES_PORTS.search(key) or value == "true":
        return None
    if protocols := _PORT_WITH_PROTOCOL.findall(value):
        ports = [port for port, protocol in protocols if is_switched_on(Topic.SCHEME, protocol)]
        # Only the single port of a Service may have no name.
        return None if "" in ports else ports
    if _PORT_LIST.fullmatch(value):
        return value.replace(",", " ").split()
    return None


def read_for_port(service: Service, port: ServicePort) -> tuple[ForeignAnnotation, ...]:
    """Return a Service's foreign annotations, except for any that name only other ports."""
    annotations = {}
    for key, value in service.foreign:
        ports = _parse_ports(key, value)
        if ports is None or port.name in ports or str(port.port) in ports:
            annotations[key] = value
    return read(annotations)


def is_proxy_annotation(controller: Controller, row: AnnotationRow) -> bool:
    """Say whether a table row is an annotation that a current ingress proxy reads.

    That excludes the annotations of former releases (`retired`), of load balancers, of unknown
    tools, and of other controllers for Pangolin (`peers`).
    """
    others = (*peers.PEERS, peers.UNLISTED, balancers.LOAD_BALANCERS, UNKNOWN_TOOL)
    return not row.retired and not any(controller is other for other in others)


def make_stored_backend_value(key: str, value: object) -> str | None:
    """Return the value that a snapshot stores for a foreign annotation of a backend Service.

    The result is None, which leaves it out, if no controller reads it on a Service.
    """
    return make_stored_value(key, value) if _is_read_at_backend(key) else None


@lru_cache(maxsize=4096)
def _is_read_at_backend(key: str) -> bool:
    """Say whether this annotation names a backend Service's protocol, or is obeyed there."""
    match = find_row(key)
    if match is None:
        return False
    controller, row = match
    # A controller sends its requests past the Service's own load balancer.
    # `OPT_OUT` is `enabled: "false"`, which only says that the Service itself is not exposed.
    if controller is balancers.LOAD_BALANCERS or row.topic is Topic.OPT_OUT:
        return False
    if row.topic is Topic.SCHEME:
        return True
    if controller is proxies.TRAEFIK:
        return "/service." in key.lower()
    controllers_with_prefix = (
        candidate for candidate in CONTROLLERS if key.startswith(candidate.prefixes)
    )
    return any(SERVICE in candidate.kinds for candidate in (controller, *controllers_with_prefix))


def compute_effect(
    controller: Controller, row: AnnotationRow, value: str | None
) -> AnnotationEffect:
    """Return the effect of ignoring an annotation with this value.

    Nothing is lost if the value turns nothing on. A snippet or a route's conditions count as a
    protection if their text may keep visitors out. In every other case, the annotation's `row` in
    pic's table decides.
    """
    text = value or ""
    if not is_switched_on(row.topic, text):
        return AnnotationEffect.NONE
    if row.key == peers.BLUEPRINT and not peers.BLUEPRINT_LOGIN.search(text):
        return AnnotationEffect.NONE
    if row.topic not in (Topic.SNIPPET, Topic.CONDITIONS):
        return row.effect
    return AnnotationEffect.PROTECTS if values.protects(controller, row, text) else row.effect


def is_switched_on(topic: Topic, value: str) -> bool:
    """Say whether an annotation's value makes its controller do something. "false" mostly does not.

    `topic` says what the annotation is about. Two topics are inverted: `enabled` (`OPT_OUT`) hides
    a host if it is false, and `disable-sso` (`NO_LOGIN`) gives a login unless it is exactly "true".
    A list of `ALLOWED` addresses does something unless it admits everyone.
    """
    text = value.strip().lower()
    if topic is Topic.OPT_OUT:
        return text in FALSE
    if topic is Topic.NO_LOGIN:
        return value != "true"
    if topic is Topic.PLUGINS:
        # A plugin may have any name, also "off".
        return text not in ("", "[]")
    if topic is Topic.CERTIFICATE and (modes := _CERTIFICATE_MODE.findall(text)):
        return not {"off", "passthrough"}.issuperset(modes)
    if topic is Topic.ALLOWED:
        parts = text.replace(",", " ").split()
        # HAProxy Ingress takes a range out of the list with "!".
        admits_all = _ALL_ADDRESSES in parts and "!" not in text
        return bool(parts) and not admits_all and text not in _OFF
    return text not in _OFF and text not in _DEFAULT_VALUES.get(topic, ())


@lru_cache(maxsize=4096)
def find_row(key: str) -> _Match | None:
    """Return the controller that a foreign annotation belongs to, and its row in pic's table.

    An exact key wins, then the longest row that ends in `*`, then a guess from the key's name. The
    result is None for pic's own keys, even if misspelt, and for a key that suggests no controller.
    """
    exact, open_ended = _index_rows()
    if key in exact:
        return exact[key]
    # Traefik ignores the case of a name.
    if key.startswith(proxies.TRAEFIK.prefixes) and key != key.lower():
        match = find_row(key.lower())
    elif peers.NEWT_KEY.match(key):
        match = find_row(peers.NEWT_KEY.sub(peers.NEWT_RESOURCE, key))
    elif LOOK_ALIKES.resolve_key(key):
        return None
    elif start := max(filter(key.startswith, open_ended), key=len, default=""):
        match = open_ended[start]
    else:
        return _guess_row(key)
    if match is None:
        return None
    controller, row = match
    return controller, replace(row, key=key)


def has_row(controller: Controller, key: str) -> bool:
    """Say whether pic's table for this controller has a key, under any of its prefixes."""
    return any(fnmatchcase(key, row.key) for row in _expand_prefixes(controller))


def _guess_row(key: str) -> _Match | None:
    """Guess the controller and the table row for a key that pic's tables lack; None if it cannot.

    If a controller uses the key's prefix, the key counts as a login if its name suggests
    protection, and else as unknown. Otherwise the key must suggest restricted access: at a load
    balancer, by some other controller for Pangolin, or by an unknown tool.
    """
    controller = next((origin for origin in ORIGINS if key.startswith(origin.prefixes)), None)
    # Underscores become dashes, so that the patterns find the word boundaries.
    prefix, _, name = key.lower().replace("_", "-").partition("/")
    is_for_pangolin = "pangolin" in prefix or "newt" in prefix.split(".")[0].split("-")
    # A key that names one of pic's own protections counts as that. But another tool for Pangolin
    # writes its rules in a syntax of its own.
    is_of_pic = resolve_stray_key(key) and not (is_for_pangolin and name == "rules")
    if controller is None and (is_of_pic or f".{prefix}".endswith(_ORDINARY_SUFFIXES)):
        return None
    if controller is None and not is_for_pangolin and not _BLUEPRINT_NAMES.fullmatch(name):
        if balancers.suggests_restriction(f"{prefix}/{name}"):
            return balancers.LOAD_BALANCERS, AnnotationRow(key, Topic.ALLOWED, GUESSED)
        # Titles of policies come here too. "SecurityPolicy apps/auth" is more than a guess.
        # A key that ends in `password` has the credential of a client, such as a monitor.
        if _PROTECTING_TERMS.search(name.removesuffix("password")) and " " not in key:
            return UNKNOWN_TOOL, AnnotationRow(key, Topic.LOGIN, GUESSED)
        return None
    protects = _PROTECTING_TERMS.search(name) or (
        is_for_pangolin
        and (_PANGOLIN_ACCESS_TERMS.search(name) or sounds_like_protection(key.partition("/")[2]))
    )
    if controller is None:
        return (peers.UNLISTED, AnnotationRow(key, Topic.LOGIN, GUESSED)) if protects else None
    topic, purpose = (Topic.LOGIN, GUESSED) if protects else (Topic.UNKNOWN, "")
    return controller, AnnotationRow(key, topic, purpose, listed=False)


@cache
def _index_rows() -> tuple[dict[str, _Match], dict[str, _Match]]:
    """Return the exact rows by their key, and the rows that end in `*` by the start of their key.

    The first row for a key wins.
    """
    exact = dict[str, _Match]()
    open_ended = dict[str, _Match]()
    for controller in ORIGINS:
        for row in _expand_prefixes(controller):
            table = open_ended if row.key.endswith("*") else exact
            table.setdefault(row.key.removesuffix("*"), (controller, row))
    return exact, open_ended


def _expand_prefixes(controller: Controller) -> Iterator[AnnotationRow]:
    """Yield each row of a controller, once for each prefix that the controller accepts."""
    first, *others = controller.prefixes or ("",)
    yield from controller.rows
    for row in controller.rows:
        if row.key.startswith(first):
            name = row.key.removeprefix(first)
            yield from (replace(row, key=f"{prefix}{name}") for prefix in others)
