"""Writes the paths of a host so that Pangolin makes a router of each, and its proxy matches it.

- The proxy compares with the decoded path of a request, so `%20` in a route matches nothing.
- Pangolin drops a rewrite whose expression JavaScript cannot read, though the proxy reads RE2.
- Pangolin names a router by the first 50 characters of its id and path. Of two with one name, the
  proxy gets one.

No I/O.
"""

import hashlib
import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from urllib.parse import unquote

from pic.model.plan import Target
from pic.planning.sources.paths import PathMatch, quote

# What is left of the 50 characters beside a hyphen and an id, which a new host does not have yet.
_KEY_LENGTH = 43
_ENCODED = {code: f"{code:x}" for code in range(128) if not chr(code).isalnum()}
_ESCAPES = re.compile(r"(?:%[0-9A-Fa-f]{2})+")
# The proxy leaves these encoded.
_RESERVED = "%:/?#[]@!$&'()*+,;="
_NAMED_GROUP = re.compile(r"(\\.)|\(\?P<")
_ADDED = re.compile(r"\(\?:[0-9a-f]{8}\)\{0\}|\(\?:\\x[0-9a-f{}]+\|([%0-9A-F]+)\)")
_FLAGS = re.compile(r"\\.|(\(\?[-imsU]+[):])")


def key(target: Target) -> str:
    """Return as much of the name of a router as Pangolin is sure to keep."""
    path = (target.path or "").translate(_ENCODED)
    name = "-".join(filter(None, (path, target.match, target.rewrite, target.rewrite_type)))
    return re.sub("[^a-zA-Z0-9]+", "-", name[:_KEY_LENGTH]).strip("-")


def unrewritable(match: PathMatch) -> str:
    """Return why Pangolin would drop the route of a path with a rewrite; empty if it keeps it."""
    found = _FLAGS.findall(match.path or "") if match.match == "regex" else []
    flags: str = next(filter(None, found), "")
    return flags and f"cannot be rewritten: Pangolin drops a rewrite with flags such as {flags}"


def served(targets: Sequence[Target]) -> list[Target]:
    """Return targets for the same requests, of which the proxy serves each."""
    readable = [*map(_readable, targets)]
    paths: defaultdict[str, set[str | None]] = defaultdict(set)
    for target in readable:
        paths[key(target)].add(target.path)
    return [_distinct(it) if len(paths[key(it)]) > 1 else it for it in readable]


def unmarked(expression: str) -> str:
    """Return an expression without what `served` has added to it."""
    return _ADDED.sub(lambda it: it[1] or "", expression)


def _readable(target: Target) -> Target:
    path = target.path or ""
    if "%" in path and _ESCAPES.sub(_decoded, path) != path:
        target = _as_expression(target)
        target = replace(target, path=_ESCAPES.sub(_decoded, target.path or ""))
    if target.rewrite and target.match == "regex":
        named = _NAMED_GROUP.sub(lambda it: it[1] or "(?<", target.path or "")
        target = replace(target, path=named)
    return target


def _decoded(escapes: re.Match[str]) -> str:
    """Return an expression for the characters that a run of escapes stands for."""
    try:
        text = unquote(escapes[0], errors="strict")
    except UnicodeDecodeError:
        return escapes[0]
    return "".join(map(_character, text))


def _character(character: str) -> str:
    code, encoded = ord(character), "".join(f"%{byte:02X}" for byte in character.encode())
    if character in _RESERVED:
        return encoded
    # A router sees the decoded path, and a rewrite the encoded one.
    decoded = f"\\x{code:02x}" if code < 256 else f"\\x{{{code:x}}}"
    return f"(?:{decoded}|{encoded})"


def _distinct(target: Target) -> Target:
    """Begin an expression with a mark of its own, which is repeated zero times."""
    target = _as_expression(target)
    path = target.path or ""
    mark = hashlib.sha256(path.encode()).hexdigest()[:8]
    return replace(target, path=f"^(?:{mark}){{0}}{path.removeprefix('^')}")


def _as_expression(target: Target) -> Target:
    if target.match != "exact":
        return target
    kind = "regex" if target.rewrite else None
    return replace(target, path=f"^{quote(target.path or '')}$", match="regex", rewrite_type=kind)


ROOT, _BELOW = "/", "(/|$)"
_ESCAPED = re.compile(r"\\(\W)")
_PLAIN = re.compile(r"/[\w/.~%-]*")


def served_path(targets: Iterable[Target]) -> str:
    """Return `/` if it is served, else the first path that is; empty if pic knows none.

    A regular expression counts only where it is what `paths` makes of a plain path.
    """
    paths = [_plain(target) for target in targets]
    return ROOT if ROOT in paths else next(filter(None, paths), "")


def _plain(target: Target) -> str:
    path = target.path or ROOT
    if target.match == "regex":
        end = next((it for it in (_BELOW, "$") if path.endswith(it)), None)
        if end is None:
            return ""
        path = _ESCAPED.sub(r"\1", unmarked(path).removeprefix("^").removesuffix(end))
    return path if _PLAIN.fullmatch(path) else ""
