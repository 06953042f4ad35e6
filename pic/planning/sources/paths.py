"""Translates a path of an Ingress into the way the proxy matches requests, and rewrites them.

Kubernetes matches a Prefix element by element: /foo matches /foo/bar, but not /foobar. The prefix
match of the proxy compares characters, so only a regular expression can express this. A path that
the proxy would misread is refused.

Other controllers write patterns into paths. `/*` at the end of an ImplementationSpecific path means
what is below it, in most of them. Every other pattern is plain text here, unless an annotation says
that it is a regular expression.
"""

import hashlib
import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from functools import lru_cache
from urllib.parse import unquote

lazy import re2

from pic.core.text import clip_text
from pic.model.access_control.access import Rewrite
from pic.model.backends import Backend, MatchType, RewriteType
from pic.model.ingress import IngressPath, PathType

LONGEST = 1024
# How many characters of a path a message shows.
MOST_SHOWN = 100
# The CRD allows priorities from 1 to 1000.
HIGHEST_PRIORITY = 1000
# The priorities below every Exact and Prefix path, and above the backend of the whole host.
_REGEX_PRIORITIES = (104, 103, 102, 101)

_QUOTED = re.compile(r"[\\.+*?()|\[\]{}^$]")
# A path may have ASCII without the space and the backtick. Pangolin writes it between backticks
# into a rule of its proxy, so a backtick in it could add a rule for the host of another namespace.
_FORBIDDEN = re.compile(r"[^!-_a-~]")
_NAMES = {"`": "a backtick", " ": "a space", "\t": "a tab", "\n": "a line break"}
# The API server refuses these sequences in Exact and Prefix paths, except `?` and `#`. Those two
# end the path of a URL, so no request could match.
_UNMATCHABLE = re.compile(r"//|[?#]|%2f|/\.\.?(/|$)", re.IGNORECASE)


# These characters are rare in paths, and each means something in a pattern.
_PATTERN_CHARACTER = re.compile(r"[()\[\]*+|^${}]")
_SLASH_STAR = "/*"
# Kubernetes accepts only paths that begin with a slash. Any other expression follows this
# alternative, which matches nothing: `/^|\.php$` stands for `\.php$`.
FREE_EXPRESSION = "/^|"

_SLASH_OR_END = "(/|$)"
_REST_OF_PATH = "(/.*)?$"
# The expressions into which a Prefix is translated.
_OF_PREFIX = re.compile(r"\^((?:\\\W|[^\\.+*?()|\[\]{}^$])+)(?:\(/\|\$\)|\(/\.\*\)\?\$)")


class PathSyntax(Enum):
    """Whether a path uses the pattern syntax of another ingress controller.

    Attributes:
        PLAIN: Every controller reads it as plain text.
        BELOW: It ends in `/*`, which pic reads as a Prefix.
        PATTERN: It looks like a pattern, but matches only its own text.
    """

    PLAIN = auto()
    BELOW = auto()
    PATTERN = auto()


class UnusablePathError(ValueError):
    """Reports a path that cannot be used; the text says why."""


@dataclass(frozen=True, slots=True)
class PangolinMatch:
    """How the proxy matches requests; `path`, `match` and `priority` are None for the whole host.

    Attributes:
        length: The number of characters of the normalised path, which decides its priority.
        capped: The path is so long that its priority exceeds the highest possible one.
        dialect: Whether another controller would read the path in another way.
        below: Whether it is a Prefix, which also matches the paths below it.
    """

    path: str | None = None
    match: MatchType | None = None
    priority: int | None = None
    length: int = 1
    capped: bool = False
    dialect: PathSyntax = PathSyntax.PLAIN
    below: bool = field(default=False, compare=False)

    @property
    def is_root(self) -> bool:
        """Whether it matches every request of the host."""
        return self.path is None


ROOT = PangolinMatch()


@lru_cache(maxsize=256)  # most hosts have the same few paths
def translate(path: str, kind: PathType, *, regex: bool) -> PangolinMatch:
    """Return how Pangolin's proxy matches a path of an Ingress.

    A Prefix matches whole path elements, as Kubernetes defines it, so `/foo` becomes the regular
    expression `^/foo(/|$)`. An ImplementationSpecific path is read as a Prefix without a final
    `/*`, unless `regex` is set. The Prefix `/` gives `ROOT`, the whole host.

    Args:
        path: As written; an empty string means the root.
        kind: The path type.
        regex: An ImplementationSpecific path is a regular expression.

    Raises:
        UnusablePathError: The proxy would misread the path, or it would change the proxy's rule.
    """
    path = path or "/"
    _check_text(path)
    is_implementation_specific = kind is PathType.IMPLEMENTATION_SPECIFIC
    if regex and is_implementation_specific and path != "/":
        return _translate_expression(path)
    _check_literal(path)
    syntax = detect_syntax(path, free=is_implementation_specific)
    if kind is PathType.EXACT:
        return replace(_make_ranked_match(path, MatchType.EXACT, path), dialect=syntax)
    # The syntax `BELOW` is a path with a final `/*`.
    stem = path.removesuffix(_SLASH_STAR) if syntax is PathSyntax.BELOW else path.rstrip("/")
    match = _make_ranked_match(f"^{quote(stem)}(/|$)", MatchType.REGEX, stem) if stem else ROOT
    # `below` marks a Prefix other than `/`, which a rewrite has to treat specially.
    return replace(match, dialect=syntax, below=bool(stem))


def detect_syntax(path: str, *, free: bool) -> PathSyntax:
    """Return which pattern syntax of other controllers a path uses, if any.

    `BELOW` is a plain path with a final `/*`, which means all below it. `PATTERN` is any other path
    with a character such as `*` or `(`. The rest is `PLAIN`.

    Args:
        path: The path.
        free: Whether its type is ImplementationSpecific. Only then can it be `BELOW`.
    """
    if (
        free
        and path.endswith(_SLASH_STAR)
        and not _PATTERN_CHARACTER.search(path.removesuffix(_SLASH_STAR))
    ):
        return PathSyntax.BELOW
    return PathSyntax.PATTERN if _PATTERN_CHARACTER.search(path) else PathSyntax.PLAIN


def quote(text: str) -> str:
    """Quote the characters that have a meaning in a regular expression, and no others.

    `re.escape` also quotes characters such as `-`, which would make the paths harder to read.
    """
    return _QUOTED.sub(r"\\\g<0>", text)


def is_written_as_regex(path: str | None, match: str | None) -> bool:
    """Say whether a backend has its source's own regular expression, and not one for a Prefix."""
    return path is not None and match == MatchType.REGEX and not _OF_PREFIX.fullmatch(path)


def format_as_written(path: str | None, match: str | None) -> str:
    """Return the path of a backend as an Ingress writes it, with its type unless it is a Prefix."""
    if path is None:
        return "/"
    if match == MatchType.REGEX and (prefix := _OF_PREFIX.fullmatch(path)):
        return re.sub(r"\\(.)", r"\1", prefix[1])
    return path if match in (None, MatchType.PREFIX) else f"{path} ({match})"


def describe_path(path: IngressPath) -> str:
    """Return a path for a message, shortened, with its place in the Ingress if that is known."""
    text = clip_text(path.path or "/", MOST_SHOWN)
    return f"path {text} ({path.where})" if path.where else f"path {text}"


def _make_ranked_match(path: str, match_type: MatchType, bare_path: str) -> PangolinMatch:
    """Return a match whose priority grows with the length of the path.

    `path` and `match_type` are what the proxy gets, such as `^/foo(/|$)` and `regex`. The length is
    that of `bare_path`, here `/foo`.
    """
    # As in Kubernetes, the longest path wins, and Exact wins over a Prefix of the same length. The
    # proxy takes priority 100 for "not given", so the priorities of paths begin above it.
    priority = 102 + 2 * len(bare_path) + (match_type == MatchType.EXACT)
    capped = priority > HIGHEST_PRIORITY
    return PangolinMatch(path, match_type, min(priority, HIGHEST_PRIORITY), len(bare_path), capped)


def _translate_expression(text: str) -> PangolinMatch:
    """Return the match for a regular expression, anchored at the start unless it is a free one."""
    if text.startswith(FREE_EXPRESSION) and text != FREE_EXPRESSION:
        free = text.removeprefix(FREE_EXPRESSION)
        _check_syntax(free)
        return _make_ranked_match(free, MatchType.REGEX, free)
    stem = text.removeprefix("^")
    if not stem.startswith("/"):
        raise UnusablePathError("it must begin with /")
    _check_syntax(f"^{stem}")
    return _make_ranked_match(f"^{stem}", MatchType.REGEX, stem)


def translate_route_expression(text: str, rank: int) -> PangolinMatch:
    """Return the match for a RegularExpression path of an HTTPRoute, anchored at both ends.

    Each such path of a host takes one of a few priorities, which are below those of every Exact and
    Prefix path.

    Args:
        text: The expression.
        rank: How many other expressions of the host come before it.

    Raises:
        UnusablePathError: The proxy would misread it, or no priority is left for it.
    """
    whole = f"^(?:{text})$"
    _check_text(text)
    # Both are checked, since a text such as `a)(b` is valid only inside the group.
    for expression in (text, whole):
        _check_syntax(expression)
    if rank >= len(_REGEX_PRIORITIES):
        raise UnusablePathError(
            f"a host can have at most {len(_REGEX_PRIORITIES)} regular expressions. Join some of"
            " them with |"
        )
    return PangolinMatch(whole, MatchType.REGEX, _REGEX_PRIORITIES[rank], len(text))


def _check_syntax(expression: str) -> None:
    """Raise an `UnusablePathError` unless the proxy can compile a regular expression."""
    # RE2 has the syntax of Go, in which the proxy is written.
    options = re2.Options()
    # Without this, RE2 also writes each error to standard error.
    options.log_errors = False
    try:
        re2.compile(expression, options)
    except re2.error as error:
        reason = error.args[0] if error.args else ""
        text = reason.decode("ascii", "replace") if isinstance(reason, bytes) else reason
        raise UnusablePathError(f"it is not a valid RE2 regular expression: {text}") from error


def _check_text(path: str) -> None:
    """Raise an `UnusablePathError` if a path is too long or has a forbidden character."""
    if len(path) > LONGEST:
        raise UnusablePathError(f"it is longer than {LONGEST} characters")
    if forbidden := _FORBIDDEN.search(path):
        raise UnusablePathError(f"it contains {_describe_character(forbidden[0])}")


def _describe_character(character: str) -> str:
    """Return how a message names a character that no path may have."""
    if name := _NAMES.get(character):
        return name
    code = f"U+{ord(character):04X}"
    return f"{character} ({code})" if character.isprintable() else f"the control character {code}"


def _check_literal(path: str) -> None:
    """Raise an `UnusablePathError` unless a plain path is absolute and a request can match it."""
    if not path.startswith("/"):
        raise UnusablePathError("it must begin with /")
    if unclear := _UNMATCHABLE.search(path):
        raise UnusablePathError(f"it contains {unclear[0]}")


def with_rewrite(backend: Backend, match: PangolinMatch, rewrite: Rewrite | None) -> Backend:
    """Return a backend with the fields that make Pangolin rewrite the paths of its requests.

    A Prefix path (`match.below`) goes to Pangolin as a regular expression. Pangolin then ignores
    the type of the rewrite, and just replaces the matched text. So pic writes a replacement that
    has the effect of the requested type. With the new path `/new` for the Prefix `/foo`, a request
    for `/foo/bar` becomes `/new` if the type is exact, and `/new/bar` if it is prefix. With the
    type regex, `rewrite.path` is the replacement as written.

    Args:
        backend: The backend with its path.
        match: How its path matches.
        rewrite: The rewrite that the Ingress asks for; None leaves paths as they are.
    """
    if rewrite is None:
        return backend
    replacement = rewrite.path
    kind = RewriteType.REGEX
    stem = replacement.rstrip("/")
    keeps_rest = rewrite.kind not in (RewriteType.EXACT, RewriteType.REGEX)
    if match.is_root:
        # The proxy rewrites only for a backend with a path, so the backend gets the prefix `/`.
        backend = replace(backend, path="/", match=MatchType.PREFIX)
        if keeps_rest:
            replacement = f"{stem}/"
            kind = RewriteType.PREFIX
    elif not match.below:
        # An Exact path or a user's expression has no remainder to keep, so the match is replaced.
        if backend.match == MatchType.EXACT and rewrite.kind != RewriteType.REGEX:
            kind = RewriteType.EXACT
    elif keeps_rest:
        replacement = f"{stem}$1" if stem else "/"
    elif rewrite.kind == RewriteType.EXACT:
        # Match the rest of the request's path too, so that all of it is replaced.
        start = (backend.path or "").removesuffix(_SLASH_OR_END)
        backend = replace(backend, path=f"{start}{_REST_OF_PATH}")
    return replace(backend, rewrite=replacement, rewrite_type=kind)


# - The proxy compares with the decoded path of a request, so `%20` in a route matches nothing.
# - Pangolin drops a rewrite whose expression JavaScript cannot read, though the proxy reads RE2.
# - Pangolin names a router by the first 50 characters of its id and path. Of two with one name, the
#   proxy gets one.

# What is left of the 50 characters beside a hyphen and an id, which a new host does not have yet.
_KEY_LENGTH = 43
_PUNCTUATION_AS_HEX = {code: f"{code:x}" for code in range(128) if not chr(code).isalnum()}
_PERCENT_ESCAPES = re.compile(r"(?:%[0-9A-Fa-f]{2})+")
# The proxy leaves these encoded.
_RESERVED = "%:/?#[]@!$&'()*+,;="
_NAMED_GROUP = re.compile(r"(\\.)|\(\?P<")
_ADDED_GROUP = re.compile(r"\(\?:[0-9a-f]{8}\)\{0\}|\(\?:\\x[0-9a-f{}]+\|([%0-9A-F]+)\)")
_INLINE_FLAGS = re.compile(r"\\.|(\(\?[-imsU]+[):])")


def compute_router_key(backend: Backend) -> str:
    """Return the start of the name that Pangolin gives a backend's router in its proxy.

    Pangolin builds the name from path, match and rewrite, and cuts it short. Of two routers with
    one name the proxy gets only one, so different paths must have different keys.
    """
    path = (backend.path or "").translate(_PUNCTUATION_AS_HEX)
    name = "-".join(filter(None, (path, backend.match, backend.rewrite, backend.rewrite_type)))
    return re.sub("[^a-zA-Z0-9]+", "-", name[:_KEY_LENGTH]).strip("-")


def describe_rewrite_obstacle(match: PangolinMatch) -> str:
    """Return why Pangolin would drop the route of a path with a rewrite; empty if it keeps it."""
    # Pangolin checks the expression in JavaScript, which cannot read flags such as `(?i)`.
    found = _INLINE_FLAGS.findall(match.path or "") if match.match == MatchType.REGEX else []
    if flags := next(filter(None, found), ""):
        return f"cannot be rewritten: Pangolin drops a rewrite with flags such as {flags}"
    return ""


def with_servable_paths(backends: Sequence[Backend]) -> list[Backend]:
    """Return a host's backends, with their paths in a form that Pangolin can serve.

    Percent escapes and named groups get another spelling. Pangolin makes a router in its proxy for
    each path, and keeps only one of two routers with the same name. So paths whose routers would
    share a name are made unique. Each path still matches the same requests.
    """
    usable = [*map(_with_usable_path, backends)]
    # A clash needs two backends with a path. One without a path has the empty key to itself.
    if sum(backend.path is not None for backend in usable) < 2:
        return usable
    paths_by_key: defaultdict[str, set[str | None]] = defaultdict(set)
    for backend in usable:
        paths_by_key[compute_router_key(backend)].add(backend.path)
    return [
        _with_unique_router(backend)
        if len(paths_by_key[compute_router_key(backend)]) > 1
        else backend
        for backend in usable
    ]


def add_servable_paths(servable: Sequence[Backend], added: Sequence[Backend]) -> list[Backend]:
    """Return backends that Pangolin can serve, and some more in such a form."""
    present = set(map(make_path_key, servable))
    new = with_servable_paths([*servable, *added])[len(servable) :]
    return [*servable, *dict.fromkeys(it for it in new if make_path_key(it) not in present)]


def has_pattern(written: Iterable[IngressPath]) -> bool:
    """Say whether one of some paths has a character of a pattern."""
    return any(_PATTERN_CHARACTER.search(path.path) for path in written)


def strip_added_groups(expression: str) -> str:
    """Return a path's regular expression without the groups that pic adds for the proxy.

    `(?:HASH){0}`, which only makes a router's name unique, is dropped. A group that matches a
    character both decoded and percent-encoded becomes the encoded form again, such as `%20`.
    """
    return _ADDED_GROUP.sub(lambda group: group[1] or "", expression)


def make_path_key(backend: Backend) -> str:
    """Return a text that is equal for the backends of one written path, whatever they rewrite."""
    path = strip_added_groups(_with_regex_path(backend).path or "/")
    return path.replace(_REST_OF_PATH, _SLASH_OR_END).replace("(?P<", "(?<")


def index_serving_backends(backends: Iterable[Backend]) -> dict[str, list[Backend]]:
    """Return the backends that close no path, by `make_path_key`."""
    by_key: dict[str, list[Backend]] = {}
    for backend in backends:
        if not backend.is_closed:
            by_key.setdefault(make_path_key(backend), []).append(backend)
    return by_key


def may_have_expression(written: Iterable[IngressPath]) -> bool:
    """Say whether `path-regex` decides what one of the paths of an Ingress means."""
    return any(
        path.kind is PathType.IMPLEMENTATION_SPECIFIC and path.path not in ("", "/")
        for path in written
    )


def _with_usable_path(backend: Backend) -> Backend:
    """Return a backend with its percent escapes and named groups in a form that Pangolin takes.

    The proxy matches decoded paths, so a path with `%20` becomes an expression that matches the
    space too. With a rewrite, `(?P<` becomes `(?<`, since Pangolin checks it in JavaScript.
    """
    path = backend.path or ""
    if "%" in path and _PERCENT_ESCAPES.sub(_make_escapes_expression, path) != path:
        backend = _with_regex_path(backend)
        backend = replace(
            backend, path=_PERCENT_ESCAPES.sub(_make_escapes_expression, backend.path or "")
        )
    if backend.rewrite and backend.match == MatchType.REGEX:
        named = _NAMED_GROUP.sub(lambda group: group[1] or "(?<", backend.path or "")
        backend = replace(backend, path=named)
    return backend


def _make_escapes_expression(escapes: re.Match[str]) -> str:
    """Return an expression for percent escapes such as `%C3%A9`; unchanged if they are no UTF-8."""
    try:
        text = unquote(escapes[0], errors="strict")
    except UnicodeDecodeError:
        return escapes[0]
    return "".join(map(_make_character_expression, text))


def _make_character_expression(character: str) -> str:
    """Return a regular expression that matches a character, percent-encoded or not."""
    code = ord(character)
    encoded = "".join(f"%{byte:02X}" for byte in character.encode())
    # The proxy never decodes the reserved characters of a URL, such as `/` and `?`.
    if character in _RESERVED:
        return encoded
    # A router sees the decoded path, and a rewrite the encoded one.
    decoded = f"\\x{code:02x}" if code < 256 else f"\\x{{{code:x}}}"
    return f"(?:{decoded}|{encoded})"


def _with_unique_router(backend: Backend) -> Backend:
    """Return a backend whose router gets a unique name, by a prefix that matches nothing.

    Pangolin names a router by the start of its path. So the path gets `(?:HASH){0}` in front, which
    is the path's hash repeated zero times.
    """
    backend = _with_regex_path(backend)
    path = backend.path or ""
    path_hash = hashlib.sha256(path.encode()).hexdigest()[:8]
    anchor = "^" if path.startswith("^") else ""
    return replace(backend, path=f"{anchor}(?:{path_hash}){{0}}{path.removeprefix('^')}")


def _with_regex_path(backend: Backend) -> Backend:
    """Return a backend with its exact path as a regular expression; any other one unchanged."""
    if backend.match != MatchType.EXACT:
        return backend
    kind = RewriteType.REGEX if backend.rewrite else None
    return replace(
        backend, path=f"^{quote(backend.path or '')}$", match=MatchType.REGEX, rewrite_type=kind
    )


_BACKSLASH_ESCAPE = re.compile(r"\\(\W)")
_PLAIN = re.compile(r"/[\w/.~%-]*")


def choose_served_path(backends: Iterable[Backend]) -> str:
    """Return a literal path that a host serves: `/` if it can, else the first; "" for none.

    A regular expression counts only if pic has made it from a plain path.
    """
    paths = [_extract_literal_path(backend) for backend in backends if not backend.is_closed]
    return "/" if "/" in paths else next(filter(None, paths), "")


def _extract_literal_path(backend: Backend) -> str:
    """Return the literal path that a backend serves; "" if its path is a real pattern."""
    path = backend.path or "/"
    if backend.match == MatchType.REGEX:
        # pic writes a Prefix as `^/foo(/|$)` and an exact path as `^/foo$`. This undoes that.
        end = next(filter(path.endswith, (_SLASH_OR_END, "$")), None)
        if end is None:
            return ""
        path = _BACKSLASH_ESCAPE.sub(
            r"\1", strip_added_groups(path).removeprefix("^").removesuffix(end)
        )
    return path if _PLAIN.fullmatch(path) else ""
