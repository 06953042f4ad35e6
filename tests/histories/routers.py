"""Says which routers and middlewares Pangolin makes of stored targets, and what they do to a path.

The facts come from Pangolin's generator of Traefik's configuration, and nothing comes from pic.
"""

import re
from typing import NamedTuple

WHOLE_HOST = ("prefix", "/")
_UNSET = 100
_PRIORITIES = {"exact": 115, "prefix": 113, "regex": 112}


class Router(NamedTuple):
    """One router of Traefik.

    Attributes:
        rule: The kind of match and its path. Without a path, that is `WHOLE_HOST`.
        middlewares: Each is the name of one of Traefik's, followed by its arguments.
        targets: The rows in its pool.
    """

    rule: tuple
    priority: int
    middlewares: tuple
    targets: list

    def matches(self, path):
        kind, written = self.rule
        if kind == "exact":
            return path == written
        if kind == "prefix":
            return path.startswith(written)
        return re.search(written, path) is not None

    def forwarded(self, path):
        """Return the path that a backend gets, and its X-Forwarded-Prefix or an empty text."""
        stripped = ""
        for name, *arguments in self.middlewares:
            if name == "stripPrefix":
                (stripped,) = arguments
                path = path.removeprefix(stripped)
                # Traefik leaves an empty path empty, so that a new prefix gets no final slash.
                if path:
                    path = _absolute(path)
            elif name == "addPrefix":
                path = arguments[0] + path
            else:
                pattern, replacement = arguments
                path = _absolute(_replaced(pattern, replacement, path))
        return path or "/", stripped


def of(targets):
    """Return the routers of one resource's targets."""
    pools = {}
    # The first target of a pool decides for all.
    for target in sorted(targets, key=lambda it: (-(it["priority"] or _UNSET), it["targetId"])):
        if target["enabled"] and _is_valid(target):
            names = ("path", "pathMatchType", "rewritePath", "rewritePathType")
            pools.setdefault(tuple(target[it] or "" for it in names), []).append(target)
    routers = []
    for pool in pools.values():
        first = pool[0]
        routers.append(Router(_rule(first), _priority(first), _middlewares(first), pool))
    return routers


def winners(routers, path):
    """Return the routers that may get a request. Among equal priorities, any may."""
    matching = [it for it in routers if it.matches(path)]
    highest = max((it.priority for it in matching), default=0)
    return [it for it in matching if it.priority == highest]


def _has_path(target):
    return bool(target["path"] and target["pathMatchType"])


def _is_valid(target):
    """Say whether a target gets a router. One with half of a rewrite does not."""
    new, kind = target["rewritePath"], target["rewritePathType"]
    if not _has_path(target):
        return not (new or kind)
    return kind == "stripPrefix" or bool(new) == bool(kind)


def _rule(target):
    if not _has_path(target):
        return WHOLE_HOST
    if target["pathMatchType"] == "regex":
        return "regex", target["path"]
    return target["pathMatchType"], _absolute(target["path"])


def _priority(target):
    if target["priority"] not in (None, _UNSET):
        return target["priority"]
    if not _has_path(target):
        return _UNSET
    if target["path"] == "/":
        return 1
    return _PRIORITIES[target["pathMatchType"]]


def _middlewares(target):
    new, kind = target["rewritePath"], target["rewritePathType"]
    # Only null switches a rewrite off. With an empty text, a prefix is still stripped.
    if new is None or not kind or not _has_path(target):
        return ()
    match, path = _rule(target)
    if new and kind != "regex":
        new = _absolute(new)
    if kind == "stripPrefix" and match == "prefix":
        if new in ("", "/"):
            return (("stripPrefix", path),)
        return ("stripPrefix", path), ("addPrefix", new)
    if "exact" in (kind, match):
        pattern = f"^{_escaped(path)}$"
    elif match == "prefix":
        pattern = f"^{_escaped(path)}(.*)"
    else:
        pattern = path
    if kind == match == "prefix":
        new += "$1"
    return (("replacePathRegex", pattern, new or "/"),)


def _absolute(path):
    return path if path.startswith("/") else f"/{path}"


def _escaped(path):
    return re.sub(r"[][.*+?^${}()|\\]", r"\\\g<0>", path)


def _replaced(pattern, replacement, path):
    """Replace each match as Go does, where a group that does not exist is empty."""

    def expanded(match):
        groups = dict(enumerate((match[0], *match.groups(""))))
        return re.sub(r"\$\{?(\d)\}?", lambda it: groups.get(int(it[1]), ""), replacement)

    return re.sub(pattern, expanded, path)
