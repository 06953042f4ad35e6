"""Says which requests a path is meant for, also if it is another controller's pattern. No I/O."""

import re
from collections.abc import Iterable, Sequence
from itertools import takewhile

from pic.model import expressions
from pic.model.access_control import rule_paths
from pic.model.backends import Backend, MatchType
from pic.model.ingress import PathType
from pic.planning.sources import paths
from pic.planning.sources.paths import PangolinMatch

_LITERAL_START = re.compile(r"[^()\[\]*+?|^${}\\]*")
# A star after one of these belongs to a regular expression, and any other is that of a glob.
_GLOB_STARS = re.compile(r"(?<![.)\]*])(?<!\\\w)\*+")
_PARAMETER = re.compile(r"\{[A-Za-z_]\w*(:[^{}]*)?\}")
_FOLDER_OF_EXPRESSION = re.compile(r"\^((?:/[\w~-]+)+)(?:\(/\|\$\)|\(/\.\*\)\?\$)(?![?*{])")
_UNLIKELY_PATH = "/-any-other-path-"


def translate_pattern(path: str) -> PangolinMatch | None:
    """Return the match for all that a pattern means; None if pic cannot close just that.

    It wins over a Prefix with the pattern's literal start, and loses to any longer one.
    """
    if "${" in path or "{{" in path:
        return None
    text = _PARAMETER.sub(lambda found: "(.*)" if found[1] else "[^/]+", path)
    text = _GLOB_STARS.sub(".*", re.sub(r"/\*+$", "(/|$)", text))
    try:
        match = paths.translate(text, PathType.IMPLEMENTATION_SPECIFIC, regex=True)
    except paths.UnusablePathError:
        return None
    # A pattern for every path would take the whole host from the source that serves its root.
    if match.path is None or expressions.matches(match.path, _UNLIKELY_PATH):
        return None
    start = next(iter(_LITERAL_START.findall(path)), "").rstrip("./") or "/"
    rank = paths.translate(start, PathType.EXACT, regex=False).priority
    return PangolinMatch(match.path, MatchType.REGEX, rank, len(start))


def outline_requests(backend: Backend) -> str:
    """Return a path of an access rule that fits all requests of a backend, and perhaps more."""
    if backend.path is None:
        return "/*"
    if backend.match == MatchType.EXACT:
        return backend.path
    if not paths.is_written_as_regex(backend.path, backend.match):
        return f"{paths.format_as_written(backend.path, backend.match)}/*"
    first, last = expressions.compute_bounds(backend.path)
    if first and (folder := _FOLDER_OF_EXPRESSION.match(backend.path)):
        return f"{folder[1]}/*"
    common = takewhile(lambda pair: pair[0] == pair[1], zip(first, last, strict=False))
    start = bytes(byte for byte, _ in common).decode(errors="ignore") or "/"
    return f"{start}*" if start.endswith("/") else f"{start}*/*"


def is_outlined_exactly(backend: Backend) -> bool:
    """Say whether a backend gets every request that fits its outline."""
    is_expression = paths.is_written_as_regex(backend.path, backend.match)
    return not is_expression and "*" not in (backend.path or "")


def find_answering_addresses(backends: Sequence[Backend], closing: Iterable[Backend]) -> set[str]:
    """Return `address:port` of each backend that may get requests which `closing` would close."""
    addresses: set[str] = set()
    serving = paths.index_serving_backends(backends)
    for closed in closing:
        outline, rank = outline_requests(closed), closed.priority or 0
        for backend in sorted(backends, key=lambda backend: -(backend.priority or 0)):
            own_outline, priority = outline_requests(backend), backend.priority or 0
            if priority > rank or rule_paths.are_apart(own_outline, outline):
                continue
            key = paths.make_path_key(backend)
            addresses.update(f"{peer.ip}:{peer.port}" for peer in serving.get(key, ()))
            covers = is_outlined_exactly(backend) and rule_paths.includes(own_outline, outline)
            if covers or key == paths.make_path_key(closed):
                break
    return addresses
