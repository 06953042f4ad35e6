"""Defines the table of another controller's annotations, and pic's replacement for each.

A table is text, one annotation on a line: its name without the prefix, its topic, and what it does
under its own controller. A name that ends in `*` stands for every name that begins like it.
"""

import re
from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass, field, replace
from enum import StrEnum

from pic.core import wording
from pic.model.names import INGRESS

_SSO = 'set `pangolin.ingress.k8s.io/sso: "true"` to require a login'
# Only Pangolin itself can do some things, not an operator.
_API = "with pangolin-api"
_OURS = "pangolin.ingress.k8s.io/"


class AnnotationEffect(StrEnum):
    """The consequence of pic's ignoring an annotation.

    Attributes:
        PROTECTS: The annotation limits who may open a host. Without it the host is public.
        LOST: The feature that it asks for is lost.
        NONE: Nothing: it is so here anyway, or only adds to another annotation.
    """

    PROTECTS = "protects"
    LOST = "lost"
    NONE = "none"


class Topic(StrEnum):
    """The topic of an annotation. `REMEDIES` has pic's remedy for each topic."""

    LOGIN = "login"
    NO_LOGIN = "no-login"
    BASIC = "basic"
    SECRET = "secret"  # noqa: S105 - the name of a topic
    MEMBERS = "members"
    EMAILS = "emails"
    OPT_OUT = "opt-out"
    GATEWAY = "gateway"
    ALLOWED = "allowed"
    DENIED = "denied"
    CERTIFICATE = "certificate"
    TLS_OPTIONS = "tls-options"
    FIREWALL = "firewall"
    FIREWALL_RULES = "firewall-rules"
    PLUGINS = "plugins"
    INTERNAL = "internal"
    SNIPPET = "snippet"
    SCHEME = "scheme"
    REGEX = "regex"
    REWRITE = "rewrite"
    HOST = "host"
    REDIRECT = "redirect"
    ANSWER = "answer"
    PASSTHROUGH = "passthrough"
    HEADERS = "headers"
    HOST_HEADER = "host-header"
    SERVER_NAME = "server-name"
    VISITORS_HOST = "visitors-host"
    HEALTH = "health"
    SITE = "site"
    PORTS = "ports"
    SOURCE = "source"
    DASHBOARD = "dashboard"
    NAME = "name"
    RECORD = "record"
    LIMITS = "limits"
    ROUTING = "routing"
    CONDITIONS = "conditions"
    TUNING = "tuning"
    STICKY = "sticky"
    CANARY = "canary"
    UNKNOWN = "unknown"
    TLS = "tls"
    HTTPS = "https"
    WEBSOCKET = "websocket"
    DETAIL = "detail"
    SETUP = "setup"
    CLASS = "class"


# Behind its own proxy, an annotation of these topics admits nobody by address, and asks for no
# login. A row that names or holds configuration which could do so needs another topic.
_HARMLESS = frozenset(
    {
        *(Topic.FIREWALL, Topic.LIMITS, Topic.HEADERS, Topic.HOST_HEADER),
        *(Topic.REGEX, Topic.REWRITE, Topic.HOST, Topic.REDIRECT, Topic.ROUTING, Topic.CANARY),
        *(Topic.SCHEME, Topic.PASSTHROUGH, Topic.SERVER_NAME, Topic.TLS, Topic.HTTPS),
        *(Topic.VISITORS_HOST, Topic.HEALTH, Topic.PORTS, Topic.TUNING, Topic.STICKY),
        *(Topic.WEBSOCKET, Topic.DETAIL, Topic.SETUP, Topic.CLASS, Topic.ANSWER),
    }
)


@dataclass(frozen=True, slots=True)
class Remedy:
    """The effect of ignoring the annotations of a topic, and pic's replacement for them.

    Attributes:
        effect: What is lost.
        here: What happens under pic instead, and what to use.
        closest: A feature that comes closer to the lost protection than `sso`, for the warning.
    """

    effect: AnnotationEffect
    here: wording.Text
    closest: wording.Text = ""


def _describe_gateway_remedy() -> str:
    """Return the advice to keep a Gateway's protection by sending requests through it."""
    return f"`target: gateway` in `{wording.name_setting('gateways')}` leads through the Gateway"


def _make_protection_remedy(closest: str) -> Remedy:
    """Return the remedy for a lost protection: the closest feature of pic, or else a login.

    `closest` is the advice that names this feature.
    """
    return Remedy(AnnotationEffect.PROTECTS, f"{closest}; otherwise {_SSO}", closest)


_NO_CERTIFICATES = f"Pangolin does not check client certificates; {_SSO}"
_NO_FIREWALL = f"Pangolin does not filter requests; {_SSO}"
_NO_ROUTING = "requests are routed by host and path only"
# These three tables say what happens under pic instead, and what to use.
_PROTECTIONS = {
    Topic.LOGIN: _SSO,
    Topic.NO_LOGIN: _SSO,
    Topic.CERTIFICATE: _NO_CERTIFICATES,
    Topic.TLS_OPTIONS: _NO_CERTIFICATES,
    Topic.FIREWALL: _NO_FIREWALL,
    Topic.FIREWALL_RULES: _NO_FIREWALL,
    Topic.PLUGINS: f"none of them runs; if one checks visitors, {_SSO}",
}
_LOSSES = {
    Topic.SNIPPET: f"it is not run; if it checks visitors, {_SSO}",
    Topic.SCHEME: (
        "set `pangolin.ingress.k8s.io/backend-scheme`, or appProtocol of the Service port"
    ),
    Topic.REGEX: 'paths are plain text; set `pangolin.ingress.k8s.io/path-regex: "true"`',
    Topic.REWRITE: (
        "the backend gets the path as the visitor sent it; with pangolin-api, set"
        " `pangolin.ingress.k8s.io/rewrite-path`"
    ),
    Topic.HOST: "write each host as a rule of its own",
    Topic.REDIRECT: "Pangolin does not redirect; let the application redirect",
    Topic.PASSTHROUGH: (
        'Pangolin terminates TLS; with `pangolin.ingress.k8s.io/backend-scheme: "https"` the'
        f" connection to the backend is encrypted again; {_API}, `{_OURS}tcp-ports` on the Service"
        " passes TLS on, at a port of its own"
    ),
    Topic.HEADERS: (
        f"headers stay unchanged; let the application set them, or, {_API}, a filter of an"
        " HTTPRoute"
    ),
    Topic.HOST_HEADER: "with pangolin-api, set `pangolin.ingress.k8s.io/host-header`",
    Topic.SERVER_NAME: "with pangolin-api, set `pangolin.ingress.k8s.io/tls-server-name`",
    Topic.HEALTH: (
        f"{_API}, set `{_OURS}health-check-path`; docs/annotations.md has the other options of a"
        " health check"
    ),
    Topic.SITE: f"set `{_OURS}tunnel-name`",
    Topic.PORTS: f"{_API}, set `{_OURS}tcp-ports` or `{_OURS}udp-ports` on the Service",
    Topic.SOURCE: "write it in the spec of an Ingress or an HTTPRoute",
    Topic.DASHBOARD: f"pic does not set it; {_API}, what you set in Pangolin's dashboard stays",
    Topic.NAME: "a resource is named by its host",
    Topic.LIMITS: "Pangolin does not limit requests",
    Topic.ROUTING: _NO_ROUTING,
    Topic.CONDITIONS: _NO_ROUTING,
    Topic.TUNING: "Pangolin's own limits and timeouts apply",
    Topic.STICKY: (
        "no sticky sessions; with pangolin-api, set `pangolin.ingress.k8s.io/sticky-session`"
    ),
    Topic.CANARY: "pic ignores a canary, and exposes the main Ingress",
    Topic.UNKNOWN: "pic does not read it",
}
_NO_LOSSES = {
    Topic.VISITORS_HOST: (
        f"the backend gets the host of the visitor, unless `{_OURS}host-header` is set"
    ),
    Topic.RECORD: "pic keeps its own records",
    Topic.TLS: "Pangolin has the certificates and terminates TLS",
    Topic.HTTPS: "Pangolin always sends visitors to HTTPS",
    Topic.WEBSOCKET: "WebSockets always work",
    Topic.DETAIL: "it only configures another annotation",
    Topic.SETUP: "there is no such proxy or load balancer to set up",
    Topic.CLASS: "set `spec.ingressClassName` to pangolin",
}
REMEDIES: Mapping[Topic, Remedy] = {
    Topic.BASIC: _make_protection_remedy(
        f"{_API}, `{_OURS}basic-auth-secret-ref` names a Secret with a username and a password in"
        " clear text"
    ),
    Topic.SECRET: _make_protection_remedy(
        f"{_API}, `{_OURS}password-secret-ref`, `{_OURS}pincode-secret-ref` and"
        f" `{_OURS}basic-auth-secret-ref` name a Secret each"
    ),
    Topic.MEMBERS: _make_protection_remedy(
        f"{_API}, `{_OURS}sso-roles` and `{_OURS}sso-users` name who may log in"
    ),
    Topic.EMAILS: _make_protection_remedy(
        f"{_API}, `{_OURS}whitelist-emails` lets in email addresses with a one-time code"
    ),
    Topic.OPT_OUT: _make_protection_remedy(f'`{_OURS}enabled: "false"` keeps pic from exposing it'),
    Topic.ANSWER: _make_protection_remedy(
        "Pangolin does not redirect, so the backend would answer; let an application redirect"
    ),
    Topic.GATEWAY: Remedy(
        AnnotationEffect.PROTECTS,
        lambda: f"{_describe_gateway_remedy()}; otherwise {_SSO}",
        _describe_gateway_remedy,
    ),
    Topic.ALLOWED: _make_protection_remedy(
        f"{_API}, `{_OURS}rules` that end with `deny cidr 0.0.0.0/0` and `deny cidr ::/0` allow"
        " only some addresses"
    ),
    Topic.DENIED: _make_protection_remedy(f"{_API}, `{_OURS}rules` can deny addresses"),
    Topic.INTERNAL: _make_protection_remedy(
        f"{_API}, `{_OURS}visibility: private` keeps a host off the internet"
    ),
    **{
        topic: Remedy(effect, here)
        for effect, table in (
            (AnnotationEffect.PROTECTS, _PROTECTIONS),
            (AnnotationEffect.LOST, _LOSSES),
            (AnnotationEffect.NONE, _NO_LOSSES),
        )
        for topic, here in table.items()
    },
}


@dataclass(frozen=True, slots=True)
class AnnotationRow:
    """One annotation in the table of a controller.

    Attributes:
        key: The key with its prefix; a `*` at the end stands for any end.
        purpose: What the annotation does under its own controller.
        listed: Whether the table has the key. Otherwise the topic is guessed from the name.
        retired: Whether only former releases of the controller read the annotation.
    """

    key: str
    topic: Topic
    purpose: str
    listed: bool = True
    retired: bool = False

    @property
    def harmless(self) -> bool:
        """Whether the annotation never makes its proxy ask for a login or an allowed address."""
        return self.topic in _HARMLESS

    @property
    def effect(self) -> AnnotationEffect:
        """The effect of pic's ignoring the annotation."""
        return REMEDIES[self.topic].effect

    @property
    def advice(self) -> str:
        """The advice on pic's replacement for the annotation, in Markdown."""
        return wording.render(REMEDIES[self.topic].here)

    @property
    def closest(self) -> str:
        """Advice on a feature of pic that replaces the annotation better than a login; or ""."""
        return wording.render(REMEDIES[self.topic].closest).replace("`", "")

    @property
    def plain_advice(self) -> str:
        """The advice on pic's replacement for the annotation, as plain text."""
        return self.advice.replace("`", "")


@dataclass(frozen=True, slots=True)
class Controller:
    """A controller with its annotations.

    Attributes:
        name: Its name for `pic plan --from`.
        title: Its name in messages.
        source: The address of its documentation.
        prefixes: The prefixes of its annotations, each with the slash.
        classes: Patterns of the class names that its installation uses.
        table: The annotations with the first of the prefixes, as text.
        others: More annotations, with their whole key.
        kinds: The kinds whose annotations it reads.
        switch: The annotation without which it protects a host; empty if it does not.
        public_values: The values of `switch` that end the protection. Empty if any value replaces
            the default, because the annotation itself then counts as a protection or not.
        doubtful: The prefixes that it does not read in every installation or place.
        retired: Like `table`, with the annotations that only its former releases read.
    """

    name: str
    title: str
    _: KW_ONLY
    source: str
    prefixes: tuple[str, ...]
    classes: tuple[str, ...]
    table: str = field(repr=False)
    others: str = field(default="", repr=False)
    kinds: tuple[str, ...] = (INGRESS,)
    switch: str = ""
    public_values: tuple[str, ...] = ()
    doubtful: tuple[str, ...] = ()
    retired: str = field(default="", repr=False)

    def protects_by_default(self, annotations: Mapping[str, str | None]) -> bool:
        """Say whether the controller has a default protection that these annotations leave on."""
        if not self.switch:
            return False
        if self.public_values:
            return (annotations.get(self.switch) or "").strip() not in self.public_values
        return self.switch not in annotations

    @property
    def rows(self) -> tuple[AnnotationRow, ...]:
        """The controller's annotations, in the order of its table.

        Names in `table` and `retired` (those of former releases) get the controller's first prefix.
        `others` has whole keys.
        """
        prefix = next(iter(self.prefixes), "")
        retired = (replace(row, retired=True) for row in _parse_rows(self.retired, prefix))
        return (*_parse_rows(self.table, prefix), *retired, *_parse_rows(self.others, ""))


def _parse_rows(table: str, prefix: str) -> tuple[AnnotationRow, ...]:
    """Parse the lines `name | topic | description` of a table, and give each name a prefix."""
    rows = (re.split(r"\s*\|\s*", line.strip(), maxsplit=2) for line in table.strip().splitlines())
    return tuple(
        AnnotationRow(f"{prefix}{name}", Topic(topic), purpose) for name, topic, purpose in rows
    )
