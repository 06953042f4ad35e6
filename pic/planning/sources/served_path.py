"""Finds a path that a resource serves, for a request that asks whether it is served. No I/O."""

import re
from collections.abc import Iterable

from pic.model.plan import Target
from pic.planning.sources import routers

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
        path = _ESCAPED.sub(r"\1", routers.unmarked(path).removeprefix("^").removesuffix(end))
    return path if _PLAIN.fullmatch(path) else ""
