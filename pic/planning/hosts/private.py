"""Checks private hosts. Pangolin leads their clients to one backend, and supports little else."""

from collections.abc import Iterator, Sequence

from pic.model.access_control.access import CREDENTIALS, Access
from pic.model.backends import Backend
from pic.model.notices import Problem, Reason
from pic.model.pass_through import HOST_HEADER
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim
from pic.planning.sources.keys import PASSING, PREFIX, VISIBILITY

_PUBLIC_ONLY = ("emails", "rules", *CREDENTIALS)


def find_flaws(claims: Sequence[Claim]) -> Iterator[tuple[Claim, Problem]]:
    """Yield each claim that asks for a private host, with a problem, if the host cannot be one.

    Only Pangolin's VPN clients reach a private host. It cannot have an email whitelist, rules, a
    password, a PIN or basic auth, whichever of the claims asks for that.
    """
    asking = [claim for claim in claims if claim.options.access.private]
    if not asking:
        return
    access = access_merge.merge_access(claims)
    # `PASSING` maps each field of `Access` that restricts visitors to its annotation.
    if annotation_names := [
        PASSING[part] for part in _PUBLIC_ONLY if getattr(access, part) is not None
    ]:
        problem = _make_unsupported_problem(
            f"cannot have {', '.join(annotation_names)}", "remove what is not supported"
        )
        yield from ((claim, problem) for claim in asking)


def find_backend_problem(access: Access, backends: Sequence[Backend]) -> Problem | None:
    """Return why a private host cannot have these backends or headers; None if it can."""
    backend = backends[0]
    if len(backends) > 1 or backend.path is not None:
        return _make_unsupported_problem(
            "has one backend and no paths", "give it only the Prefix /"
        )
    if backend.method == "h2c":
        return _make_unsupported_problem(
            "cannot use h2c", f"set {PREFIX}backend-scheme to http or https"
        )
    headers = access.pass_through.get(HOST_HEADER), access.headers, access.response_headers
    if backend.rewrite or any(headers):
        what = "cannot rewrite paths, set headers, or lead through a Gateway or ingress controller"
        remedy = "use an Ingress of pic's own class, or a route without filters with target: routes"
        return _make_unsupported_problem(what, remedy)
    return None


def _make_unsupported_problem(what: str, remedy: str) -> Problem:
    """Return the problem that a private host cannot do something, with its remedy."""
    message = f"a private host {what}. To fix this, {remedy}, or set {VISIBILITY} to public"
    return Problem(Reason.PROTECTION_UNSUPPORTED, message)
