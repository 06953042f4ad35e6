"""Finds the annotations of other controllers on an Ingress, and what is lost with each of them.

An annotation that the table does not have counts by its prefix and its name. Its value counts only
where it plainly asks for nothing.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache, lru_cache

from pic.core.frozen import frozen
from pic.model.access import DENY
from pic.model.notices import Reason
from pic.planning.sources.annotations import LOOK_ALIKES, PREFIX, IngressOptions
from pic.planning.sources.foreign import clouds, nginx, peers, proxies
from pic.planning.sources.foreign.words import Controller, Effect, Topic, Word
from pic.planning.trail import Problem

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
    clouds.ALB,
    clouds.GCE,
    clouds.AZURE,
    clouds.CILIUM,
    clouds.OPENSHIFT,
    *peers.PEERS,
)

_OFF = frozenset({"", "false", "no", "off", "n", "0", "none", "null", "disabled"})
# Values that ask for no more than what happens here anyway.
_DEFAULTS: Mapping[Topic, frozenset[str]] = {
    Topic.SCHEME: frozenset({"http", "http1", "h1", "auto_http"}),
    Topic.CERTIFICATE: frozenset({"optional", "optional_no_ca"}),
    Topic.REGEX: frozenset({"prefix", "exact", "begin", "path", "pathprefix"}),
    Topic.PASSTHROUGH: frozenset({"edge"}),
}
_INTERNAL = frozenset({"internal", "true"})
_EVERYBODY = frozenset({"0.0.0.0/0", "::/0", "*"})
_CHECKS_VISITORS = re.compile(
    r"(^|[\s;{])(deny|allow|auth_basic|auth_request|auth_jwt|ssl_verify_client)\s"
    r"|return\s+40[13]\b|http-request\s+(auth|deny|reject)\b"
)
_PROTECTING = re.compile(
    r"\b(authn?|authz|authenticat\w*|authoriz\w*|oauth2?|oidc|saml|ldap|jwt|m?tls-client|mtls|"
    r"client-ca|white-?list|allow-?list|deny-?list|black-?list|block-?list|acl|waf|modsecurity|"
    r"firewall|middlewares?|plugins?|login|password|captcha|crowdsec|iap)\b"
)
# Below a prefix that names Pangolin, its own words for access protect too.
_OF_PANGOLIN = re.compile(r"(?<!disable-)\b(sso|roles?|users?|rules?|pin(code)?|policy)\b")
_GUESSED = "its name says that it limits who may enter"


@frozen
class Found:
    """An annotation of another controller on an Ingress.

    Attributes:
        word: Its row in the table, or one that is guessed from its name.
        effect: What is lost, with its present value.
    """

    controller: Controller
    word: Word
    effect: Effect

    @property
    def key(self) -> str:
        """The annotation."""
        return self.word.key


def read(annotations: Mapping[str, str | None]) -> tuple[Found, ...]:
    """Return the annotations of other controllers, by key, also those that ask for nothing."""
    return tuple(_found(annotations))


def _found(annotations: Mapping[str, str | None]) -> Iterator[Found]:
    for key in sorted(annotations):
        if match := find(key):
            controller, word = match
            yield Found(controller, word, effect(word, annotations[key]))


def kept(key: str, value: object) -> str | None:
    """Return what a snapshot keeps of a value; None if it need not keep the annotation.

    The value may name a Secret, so only what planning makes of it is kept.
    """
    match = find(key)
    # What another tool wrote cannot be a map, except in a file, where it asks for something.
    text = value if isinstance(value, str) or value is None else "true"
    if match is None or effect(match[1], text) is Effect.NONE:
        return None
    topic = match[1].topic
    protects = topic is Topic.SNIPPET and effect(match[1], text) is Effect.PROTECTS
    return "deny all" if protects else "true"


def effect(word: Word, value: str | None) -> Effect:
    """Return what is lost without an annotation of this value."""
    text = (value or "").strip().lower()
    if not _asks(word.topic, text):
        return Effect.NONE
    if word.topic is Topic.SNIPPET and _CHECKS_VISITORS.search(text):
        return Effect.PROTECTS
    return word.effect


def _asks(topic: Topic, text: str) -> bool:
    if topic is Topic.INTERNAL:
        return text in _INTERNAL
    if topic is Topic.ALLOWED:
        parts = {part.strip() for part in re.split(r"[,\s]+", text)} - {""}
        return bool(parts) and not parts & _EVERYBODY and text not in _OFF
    return text not in _OFF and text not in _DEFAULTS.get(topic, ())


@lru_cache(maxsize=4096)
def find(key: str) -> tuple[Controller, Word] | None:
    """Return the controller and the row of an annotation; None if no controller has its prefix."""
    index = _index()
    if exact := index.exact.get(key):
        return exact
    if LOOK_ALIKES.labelled(key):
        return None
    prefix, slash, name = key.partition("/")
    prefix += slash
    for begin, match in index.open_ended.get(prefix, ()):
        if key.startswith(begin):
            controller, word = match
            return controller, Word(key, word.topic, word.there)
    owner = index.prefixes.get(prefix)
    is_peer = "pangolin" in prefix
    if owner is None and not is_peer:
        return None
    # A boundary is where the name has a dot, a dash or an underscore.
    words = name.lower().replace("_", "-")
    protects = _PROTECTING.search(words) or (is_peer and _OF_PANGOLIN.search(words))
    if owner is None:
        return (peers.UNLISTED, Word(key, Topic.LOGIN, _GUESSED)) if protects else None
    topic, there = (Topic.LOGIN, _GUESSED) if protects else (Topic.UNKNOWN, "")
    return owner, Word(key, topic, there)


_Match = tuple[Controller, Word]


@frozen
class _Index:
    """The table, for finding a row.

    Attributes:
        exact: The rows by key.
        open_ended: By prefix, the rows whose key ends in `*`, the longest first.
        prefixes: The controller of each prefix.
    """

    exact: dict[str, _Match]
    open_ended: dict[str, list[tuple[str, _Match]]]
    prefixes: dict[str, Controller]


@cache
def _index() -> _Index:
    index = _Index({}, {}, {})
    for controller in CONTROLLERS:
        for prefix in controller.prefixes:
            index.prefixes.setdefault(prefix, controller)
        for word in _everywhere(controller):
            if word.key.endswith("*"):
                begin = word.key.removesuffix("*")
                prefix = begin[: begin.find("/") + 1]
                index.open_ended.setdefault(prefix, []).append((begin, (controller, word)))
            else:
                index.exact.setdefault(word.key, (controller, word))
    for rows in index.open_ended.values():
        rows.sort(key=lambda row: -len(row[0]))
    return index


def _everywhere(controller: Controller) -> Iterator[Word]:
    """Yield the rows of a controller with each of its prefixes."""
    first, *others = controller.prefixes or ("",)
    yield from controller.words
    for word in controller.words:
        if word.key.startswith(first):
            name = word.key.removeprefix(first)
            yield from (Word(f"{prefix}{name}", word.topic, word.there) for prefix in others)


MOST_KEYS = 10
_SSO = f"{PREFIX}sso"


def is_decided(options: IngressOptions, annotations: Mapping[str, str | None]) -> bool:
    """Say whether annotations of ours say who may open the hosts; `sso: "false"` does too."""
    return options.restricts or _SSO in annotations


def protecting(
    others: Sequence[Found], options: IngressOptions, annotations: Mapping[str, str | None]
) -> tuple[str, ...]:
    """Return the annotations that limit who may open the hosts, and that none of ours replaces."""
    if options.restricts:
        return ()
    found = [it for it in others if it.effect is Effect.PROTECTS]
    if _SSO in annotations and not options.sso:
        # A controller with our prefix reads sso too: there, false stands beside a password.
        found = [it for it in found if it.key.startswith(PREFIX)]
    denies = any(rule.action == DENY for rule in options.access.rules or ())
    return tuple(it.key for it in found if not (denies and it.word.topic is Topic.DENIED))


def unprotected(host: str, options: IngressOptions, *, hold: bool) -> Problem:
    """Return the warning about a host that only another controller protects.

    Args:
        host: The public host.
        options: Has the annotations and policies that protect it there.
        hold: The host is not exposed for this reason.
    """
    keys = options.unguarded
    effect = "so the host is not exposed" if hold else "so the host is public"
    verb = "has" if len(keys) == 1 else "have"
    shared = [key for key in keys if key.startswith(PREFIX)]
    public = f"remove {_listed(shared)}" if shared else "to false"
    message = (
        f"{_listed(keys)} {verb} no effect here, {effect}: set {_SSO} to true to require a login,"
        f" or {public} if it should be public"
    )
    if options.access.rules:
        message += ". Its rules count if they open no path, and end with deny path /*"
    return Problem(Reason.FOREIGN_PROTECTION, message, host)


def without_effect(others: Sequence[Found], reported: Sequence[str]) -> Problem | None:
    """Return the remark about all annotations of an Ingress that are lost; None without any.

    Args:
        others: The annotations of other controllers.
        reported: Those that get a warning.
    """
    lost = [it for it in others if it.effect is not Effect.NONE and it.key not in reported]
    if not lost:
        return None
    parts = [f"{found.key} ({_here(found)})" for found in lost[:MOST_KEYS]]
    rest = f"; and {len(lost) - MOST_KEYS} more" if len(lost) > MOST_KEYS else ""
    return Problem(Reason.FOREIGN_ANNOTATION, f"no effect here: {'; '.join(parts)}{rest}")


def _here(found: Found) -> str:
    # What protects is reported here only where an annotation of ours decides, or the settings do.
    protects = found.effect is Effect.PROTECTS
    return "its protection does not apply" if protects else found.word.here_in_text


def _listed(keys: Sequence[str]) -> str:
    rest = f" and {len(keys) - MOST_KEYS} more" if len(keys) > MOST_KEYS else ""
    return f"{', '.join(keys[:MOST_KEYS])}{rest}"
