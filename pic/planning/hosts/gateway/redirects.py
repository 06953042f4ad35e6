"""Finds the redirects of a route that hide nothing, for `target: routes`. No I/O.

Pangolin cannot redirect. A redirect of `/admin` to `/` keeps visitors from `/admin`, so its path is
closed. One that hides nothing is left out, and the backend that would answer without it does so.
"""

from collections.abc import Iterable, Iterator, Sequence

from pic.model.harmless import is_harmless_redirect
from pic.model.ingress import HttpRoute, Ingress, IngressPath, PathType, Redirect
from pic.planning.hosts.gateway.attachment import Attachment


def is_harmless(path: IngressPath, redirect: Redirect | None, host: str) -> bool:
    """Say whether the redirect of a path at a host hides nothing."""
    if redirect is None or path.kind is PathType.IMPLEMENTATION_SPECIFIC:
        return False
    destination = redirect.path if redirect.hostname in ("", host) else ""
    return is_harmless_redirect(path.path, destination, is_exact=path.kind is PathType.EXACT)


def find_upgraded_paths(
    route: HttpRoute,
    attached: Sequence[Attachment],
    host: str,
    neighbours: Iterable[tuple[Ingress, Attachment]],
) -> list[IngressPath]:
    """Return the paths that a route for HTTP only redirects to where another route serves them.

    Args:
        route: The route.
        attached: Where it is attached.
        host: One of its hosts.
        neighbours: All routes of that host, each with a listener.
    """
    redirecting = [
        path
        for rule in route.rules
        if rule.redirect
        and rule.redirect.scheme == "https"
        and rule.redirect.hostname in ("", host)
        for path in rule.paths
    ]
    if not redirecting or any(each.listener.spec.protocol != "HTTP" for each in attached):
        return []
    served = list(_list_secure_paths(neighbours))
    return [path for path in redirecting if any(_serves(other, path) for other in served)]


def _list_secure_paths(neighbours: Iterable[tuple[Ingress, Attachment]]) -> Iterator[IngressPath]:
    for source, attachment in neighbours:
        if source.route and attachment.listener.spec.protocol == "HTTPS":
            yield from (path for rule in source.route.rules for path in rule.paths if path.backend)


def _serves(secure: IngressPath, redirected: IngressPath) -> bool:
    # Pangolin needs no backend to close the root, so any path will do for a redirect of all.
    if (redirected.path, redirected.kind) in (("/", PathType.PREFIX), (secure.path, secure.kind)):
        return True
    folder = f"{secure.path.rstrip('/')}/"
    is_literal = redirected.kind is not PathType.IMPLEMENTATION_SPECIFIC or folder == "/"
    return (
        secure.kind is PathType.PREFIX and is_literal and f"{redirected.path}/".startswith(folder)
    )
