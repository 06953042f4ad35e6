"""Summarises the value of an annotation that may check visitors, and builds its stored form.

Such a value may hold a secret, so a snapshot keeps a summary and a hash in its place. To a proxy,
that form is a comment or an illegal name. So whoever writes it into an annotation hides nothing.
"""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import replace

from pic.model.proxies import coarsen_ranges
from pic.planning.sources.foreign import nginx, snippets
from pic.planning.sources.foreign.snippets import SnippetCheck, Summary
from pic.planning.sources.foreign.table import AnnotationRow, Controller, Topic

ANY_HOST = "*"
# A snapshot stores this for the rules of another controller for Pangolin, if they admit strangers.
OPEN_RULES = "open"
_ALLOWS_BY_REQUEST = re.compile(r"(allow|accept)\W+(match\W+)?(path|country|region|asn|method)")
_DENIES_THE_REST = re.compile(r"(deny|drop)\b[^{}\n]*(0\.0\.0\.0/0|[^\w*]/?\*(?![\w/.]))")
_STORED_FORM = re.compile(
    rf"#pic\|(?P<check>{'|'.join(SnippetCheck)})\|(?P<hash>[0-9a-f]{{32}})(?P<escapes>\|escapes)?"
    r"(?P<total>\|total)?"
    r"(?P<ranges>(\|[0-9a-f.:]+/[0-9]+)*)"
)
_NO_HASH = "0" * 32
_LOGIN_TOPICS = frozenset({Topic.LOGIN, Topic.BASIC, Topic.CERTIFICATE})
_NGINX_AUTH_TYPE = "nginx.ingress.kubernetes.io/auth-type"
# These two patterns only make a result stricter. A value that they miss is still not harmless.
_TESTS_ADDRESS = re.compile(
    r"""^[ \t]*SecRule[ \t]+"?REMOTE_ADDR"?[ \t]+"?! | \b(ClientIP|Source|SourceFromLast)\(
    | "source-ip" | \A!?src[ ]""",
    re.VERBOSE | re.MULTILINE,
)
_RISKY_NAME = re.compile(
    r"(white|allow)[-_]?list|\bacl\b|source-range|snippet|middleware|plugin|\bpolicies\b|^cr-"
)
_HOST = re.compile(r"(\*\.)?[a-z0-9][a-z0-9.-]*")


def hash_value(value: str) -> str:
    """Return the hash of an annotation's value, or the hash inside its stored form `#pic|…`."""
    text = value.strip()
    if match := _STORED_FORM.fullmatch(text):
        return match["hash"]
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:32]


def make_stored_summary(controller: Controller, row: AnnotationRow, value: str) -> str:
    """Return the text that a snapshot stores in place of a value that may hold a secret.

    The text is `#pic|CHECK|HASH`, where CHECK says how the value restricts visitors, such as
    `login`. `|escapes` follows if a snippet closes the block around it, `|total` if it stops every
    stranger, and then the allowed address ranges.
    """
    found = summarise_value(controller, row, value)
    # Only approvals need the hash. So a harmless snippet gets none, since a hash would let a reader
    # test guesses at its secrets.
    is_harmless = found.check in (SnippetCheck.NOTHING, SnippetCheck.REQUEST)
    parts = ["#pic", found.check, _NO_HASH if is_harmless else hash_value(value)]
    if found.escapes:
        parts.append("escapes")
    if found.is_total:
        parts.append("total")
    return "|".join((*parts, *found.ranges))


def summarise_value(controller: Controller, row: AnnotationRow, value: str) -> Summary:
    """Return how an annotation restricts visitors: by address, by login, or in an unknown way.

    `value` is the real value, or the text `#pic|…` that a snapshot stores in its place. `row`
    describes the annotation in pic's table. A key that the table lacks gives `UNLISTED`, or
    `UNKNOWN` if its name or value suggests a filter.
    """
    text = value.strip()
    match = _STORED_FORM.fullmatch(text)
    if match and match["check"] in _list_possible_checks(row):
        ranges = _coarsen_ranges(match["ranges"].split("|"))
        check = SnippetCheck(match["check"])
        return Summary(check, ranges, bool(match["escapes"]), bool(match["total"]))
    if not row.listed:
        name = row.key.partition("/")[2].lower()
        may_filter = _RISKY_NAME.search(name) or "\n" in text or _coarsen_ranges(_split_list(text))
        return Summary(SnippetCheck.UNKNOWN if may_filter else SnippetCheck.UNLISTED)
    if row.topic is Topic.ALLOWED:
        return Summary(SnippetCheck.ADDRESS, _coarsen_ranges(_split_list(text)))
    if row.topic is Topic.SNIPPET:
        is_nginx = controller in (nginx.INGRESS_NGINX, nginx.F5_NGINX)
        found = snippets.summarise_nginx(text) if is_nginx else snippets.summarise_haproxy(text)
        return replace(found, ranges=_coarsen_ranges(found.ranges))
    if row.topic in _LOGIN_TOPICS:
        is_invalid = row.key == _NGINX_AUTH_TYPE and text not in ("basic", "digest")
        return Summary(SnippetCheck.UNKNOWN if is_invalid else SnippetCheck.LOGIN)
    check = SnippetCheck.ADDRESS if _TESTS_ADDRESS.search(text) else SnippetCheck.UNKNOWN
    if row.topic is Topic.DENIED:
        # "!" takes a range out of the list, so `0.0.0.0/0,!10.0.0.0/8` admits only that range.
        check = SnippetCheck.ADDRESS if "!" in text else SnippetCheck.NOTHING
    return Summary(check)


def protects(controller: Controller, row: AnnotationRow, value: str) -> bool:
    """Say whether a snippet or a route's conditions may keep visitors out.

    A snippet may if it checks anything, and conditions only if they test the visitor's address.
    """
    check = summarise_value(controller, row, value).check
    if row.topic is Topic.SNIPPET:
        return check is not SnippetCheck.NOTHING
    return check is SnippetCheck.ADDRESS


def has_open_rules(row: AnnotationRow, value: str) -> bool:
    """Say whether a value has rules for Pangolin that may let strangers in, as a deny list does."""
    text = value.strip().lower()
    if not row.key.endswith(("/rules", "/access-rules")) or text == "true":
        return False
    return bool(_ALLOWS_BY_REQUEST.search(text)) or not _DENIES_THE_REST.search(text)


def _list_possible_checks(row: AnnotationRow) -> tuple[SnippetCheck, ...]:
    """Return the checks that `summarise_value` can find for an annotation with this table row.

    A snapshot stores `#pic|CHECK|…` in place of a value, but a user could write that text too. It
    is therefore believed only if its CHECK is one of these.
    """
    if not row.listed:
        return (SnippetCheck.UNLISTED, SnippetCheck.UNKNOWN)
    if row.topic is Topic.ALLOWED:
        return (SnippetCheck.ADDRESS,)
    if row.topic is Topic.SNIPPET:
        return tuple(SnippetCheck)
    return (
        SnippetCheck.UNKNOWN,
        SnippetCheck.LOGIN if row.topic in _LOGIN_TOPICS else SnippetCheck.ADDRESS,
    )


def _split_list(text: str) -> list[str]:
    """Split a text at commas and blanks."""
    return text.replace(",", " ").split()


def _coarsen_ranges(parts: Iterable[str]) -> tuple[str, ...]:
    """Return the well-known blocks that stand for address ranges; empty if a part is no address.

    The blocks show whether a list can admit the tunnel, without revealing the list's addresses.
    """
    return coarsen_ranges(filter(None, parts))


def parse_aliases(key: str, value: str) -> tuple[str, ...]:
    """Return the hosts in a list of aliases, with `ANY_HOST` for each pattern."""
    names = _split_list(value.lower())
    # An older snapshot has "true" in place of the hosts.
    if key.endswith("regex") or not names or value == "true":
        return (ANY_HOST,)
    without_ports = (re.sub(r"\.?(:\d+)?$", "", name) for name in names)
    return tuple(host if _HOST.fullmatch(host) else ANY_HOST for host in without_ports)
