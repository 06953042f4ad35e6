"""Says how an Ingress writes the path, scheme, rewrite and health check of one backend. No I/O."""

from collections.abc import Mapping

from pic.model.backends import Backend, MatchType, RewriteType
from pic.model.ingress import Service
from pic.planning.sources import paths
from pic.settings.field import Scheme
from pic.settings.parse import Settings

# Annotations without their prefix. One whose value is empty or false is left out.
type Values = Mapping[str, object]
SCHEMES: Mapping[str | None, Scheme] = {scheme.value: scheme for scheme in Scheme}
_EXPRESSION = "ImplementationSpecific"


def build_annotations(backend: Backend, service: Service, settings: Settings) -> Values:
    """Return the annotations for one backend: scheme, rewrite and health check."""
    _, path_type = compute_ingress_path(backend)
    return {
        "backend-scheme": _choose_scheme(backend, service, settings),
        "path-regex": path_type == _EXPRESSION,
        **_build_rewrite_annotations(backend, path_type),
        **_build_health_check_annotations(backend),
    }


def compute_ingress_path(backend: Backend) -> tuple[str, str]:
    """Return the `path` and `pathType` of an Ingress for a backend. The path begins with `/`."""
    if not (backend.path and backend.match):
        return "/", "Prefix"
    if backend.match == MatchType.REGEX:
        # pic anchors an expression at the start, so `^/api` is written as `/api`. But `/` alone
        # would mean the whole host. Any other expression gets a prefix that stops the anchoring.
        if backend.path.startswith("^/") and backend.path != "^/" and backend.path[2] != "^":
            return backend.path.removeprefix("^"), _EXPRESSION
        return paths.FREE_EXPRESSION + backend.path, _EXPRESSION
    path = f"/{backend.path.removeprefix('/')}"
    if backend.match == MatchType.EXACT:
        return path, "Exact"
    # The Prefix `/api/` would also match `/api`.
    if path != "/" and path.endswith("/"):
        return paths.quote(path), _EXPRESSION
    return path, "Prefix"


def _choose_scheme(backend: Backend, service: Service, settings: Settings) -> Scheme | None:
    """Return the value of `backend-scheme`; None if the stack's default is right.

    A Service with an `appProtocol` could override the default, so its scheme is always named.
    """
    if backend.method != settings.backend_scheme or any(
        port.app_protocol for port in service.ports
    ):
        return SCHEMES.get(backend.method)
    return None


def _build_rewrite_annotations(backend: Backend, path_type: str) -> Values:
    """Return the annotations for the rewrite of a backend. One without a new path does nothing."""
    kind = backend.rewrite_type
    new_path = backend.rewrite
    if not (kind and new_path):
        return {}
    if kind != RewriteType.REGEX:
        new_path = f"/{new_path.removeprefix('/')}"
    if (
        kind == RewriteType.STRIP_PREFIX
        and backend.match == MatchType.PREFIX
        and path_type == _EXPRESSION
    ):
        # The expression takes the final slash of the prefix, so the new path brings one.
        new_path = f"{new_path.rstrip('/')}/"
    return {"rewrite-type": kind, "rewrite-path": new_path}


def _build_health_check_annotations(backend: Backend) -> Values:
    check = backend.health
    # A check that annotations cannot describe comes without a path, and pic leaves it alone.
    if not (check and check.path):
        return {}
    is_tcp = check.mode == "tcp"
    return {
        "health-check-mode": check.mode if is_tcp else None,
        "health-check-path": None if is_tcp else check.path,
        "health-check-interval": check.interval,
        "health-check-port": check.port,
        "health-check-status": check.status,
    }
