"""Reads the value of an annotation that may check visitors, and says what a snapshot keeps of it.

Such a value may hold a secret, so a snapshot keeps a summary and a hash in its place. To a proxy,
that form is a comment or an illegal name. So whoever writes it into an annotation hides nothing.
"""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import replace

from pic.model.proxies import coarse_ranges
from pic.planning.sources.foreign import nginx, proxies, snippets
from pic.planning.sources.foreign.snippets import SnippetCheck, Summary
from pic.planning.sources.foreign.table import AnnotationRow, Controller, Topic

ANY_HOST = "*"
_KEPT = re.compile(
    rf"#pic\|(?P<check>{'|'.join(SnippetCheck)})\|(?P<hash>[0-9a-f]{{32}})(?P<escapes>\|escapes)?"
    r"(?P<ranges>(\|[0-9a-f.:]+/[0-9]+)*)"
)
_NO_HASH = "0" * 32
_LOGINS = frozenset({Topic.LOGIN, Topic.BASIC, Topic.CERTIFICATE})
_AUTH_TYPES = {
    nginx.INGRESS_NGINX.prefixes[0]: ("basic", "digest"),
    **dict.fromkeys(proxies.HAPROXY.prefixes[:2], ("basic-auth",)),
    proxies.APISIX.prefixes[0]: ("basicAuth", "keyAuth"),
}
# These two patterns only make a verdict stricter. What they miss is still not harmless.
_TESTS_ADDRESS = re.compile(
    r"""^[ \t]*SecRule[ \t]+"?REMOTE_ADDR"?[ \t]+"?! | \b(ClientIP|Source|SourceFromLast)\(
    | "source-ip" | \A!?src[ ]""",
    re.VERBOSE | re.MULTILINE,
)
_NOT_PLAIN = re.compile(
    r"(white|allow)[-_]?list|\bacl\b|source-range|snippet|middleware|plugin|\bpolicies\b|^cr-"
)
_HOST = re.compile(r"(\*\.)?[a-z0-9][a-z0-9.-]*")


def content(value: str) -> str:
    """Return the hash of an annotation's value, or the hash inside its stored form `#pic|…`."""
    text = value.strip()
    if match := _KEPT.fullmatch(text):
        return match["hash"]
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:32]


def kept(controller: Controller, row: AnnotationRow, value: str) -> str:
    """Return the form `#pic|CHECK|HASH|…` that a snapshot stores in place of a value."""
    found = summary(controller, row, value)
    # Nobody approves a harmless snippet, and a hash would let a reader test guesses at its secrets.
    is_harmless = found.check in (SnippetCheck.NOTHING, SnippetCheck.REQUEST)
    parts = ["#pic", found.check, _NO_HASH if is_harmless else content(value)]
    if found.escapes:
        parts.append("escapes")
    return "|".join((*parts, *found.ranges))


def summary(controller: Controller, row: AnnotationRow, value: str) -> Summary:
    """Return what an annotation checks about visitors, from its value or its stored form."""
    text = value.strip()
    match = _KEPT.fullmatch(text)
    if match and match["check"] in _possible(row):
        ranges = _ranges(match["ranges"].split("|"))
        return Summary(SnippetCheck(match["check"]), ranges, bool(match["escapes"]))
    if not row.listed:
        name = row.key.partition("/")[2].lower()
        holds_more = _NOT_PLAIN.search(name) or "\n" in text or _ranges(_parts(text))
        return Summary(SnippetCheck.UNKNOWN if holds_more else SnippetCheck.UNLISTED)
    if row.topic is Topic.ALLOWED:
        return Summary(SnippetCheck.ADDRESS, _ranges(_parts(text)))
    if row.topic is Topic.SNIPPET:
        is_nginx = controller in (nginx.INGRESS_NGINX, nginx.F5_NGINX)
        found = snippets.nginx(text) if is_nginx else snippets.haproxy(text)
        return replace(found, ranges=_ranges(found.ranges))
    if row.topic in _LOGINS:
        types = _AUTH_TYPES.get(row.key.removesuffix("auth-type"))
        return Summary(
            SnippetCheck.LOGIN if types is None or text in types else SnippetCheck.UNKNOWN
        )
    return Summary(SnippetCheck.ADDRESS if _TESTS_ADDRESS.search(text) else SnippetCheck.UNKNOWN)


def protects(controller: Controller, row: AnnotationRow, value: str) -> bool:
    """Say whether a snippet or a route's conditions may keep visitors out."""
    check = summary(controller, row, value).check
    if row.topic is Topic.SNIPPET:
        return check is not SnippetCheck.NOTHING
    return check is SnippetCheck.ADDRESS


def _possible(row: AnnotationRow) -> tuple[SnippetCheck, ...]:
    """Return the checks that an annotation can make. A stored form with another one is forged."""
    if not row.listed:
        return (SnippetCheck.UNLISTED, SnippetCheck.UNKNOWN)
    if row.topic is Topic.ALLOWED:
        return (SnippetCheck.ADDRESS,)
    if row.topic is Topic.SNIPPET:
        return tuple(SnippetCheck)
    return (
        SnippetCheck.UNKNOWN,
        SnippetCheck.LOGIN if row.topic in _LOGINS else SnippetCheck.ADDRESS,
    )


def _parts(text: str) -> list[str]:
    return text.replace(",", " ").split()


def _ranges(parts: Iterable[str]) -> tuple[str, ...]:
    """Return the coarse ranges of some addresses; empty if a part is no address, such as a file."""
    return coarse_ranges(filter(None, parts))


def hosts(key: str, value: str) -> tuple[str, ...]:
    """Return the hosts in a list of aliases, with `ANY_HOST` for each pattern."""
    names = _parts(value.lower())
    # An older snapshot has "true" in place of the hosts.
    if key.endswith("regex") or not names or value == "true":
        return (ANY_HOST,)
    without_ports = (re.sub(r"\.?(:\d+)?$", "", it) for it in names)
    return tuple(it if _HOST.fullmatch(it) else ANY_HOST for it in without_ports)
