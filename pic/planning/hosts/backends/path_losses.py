"""Words the losses of paths, each of which fails the run that causes it (`planning.losses`)."""

from collections.abc import Iterable, Iterator

from pic.model.ingress import Ingress
from pic.model.notices import Notice, Problem
from pic.planning.hosts.backends.routes import WrittenPath
from pic.planning.sources.paths import describe_path


def list_closing_notices(host: str, lost: Iterable[WrittenPath]) -> Iterator[Notice]:
    """Yield a notice for each live path that is closed for a rule which Pangolin cannot express."""
    for written in lost:
        if cause := written.path.obstacle:
            message = (
                f"{describe_path(written.path)} of {host} goes offline."
                f" Undo the edit, or correct this: {cause.message}"
            )
            yield _make_loss(host, written.claim.ingress, cause, message)


def make_return_notice(host: str, source: Ingress, cause: Problem) -> Notice:
    """Return the notice for a host that is created again, and may have had a waiting path."""
    message = (
        f"{host} has lost its backends in Pangolin, and returns with a closed path that it may have"
        f" served. To open it, correct this: {cause.message}"
    )
    return _make_loss(host, source, cause, message)


def _make_loss(host: str, source: Ingress, cause: Problem, message: str) -> Notice:
    return Notice(
        cause.reason, source.about, message, host, urgent=True, ends_with_run=True, is_loss=True
    )
