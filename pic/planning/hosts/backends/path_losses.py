"""Words the losses of paths, each of which fails the run that causes it (`planning.losses`)."""

from collections.abc import Iterable, Iterator

from pic.model.ingress import Ingress
from pic.model.notices import Notice, Problem, make_loss
from pic.planning.hosts.backends.routes import WrittenPath
from pic.planning.sources.paths import describe_path


def list_closing_notices(host: str, lost: Iterable[WrittenPath]) -> Iterator[Notice]:
    """Yield a notice for each live path that is closed for a rule which Pangolin cannot express."""
    for written in lost:
        if obstacle := written.path.obstacle:
            text = f"loses {describe_path(written.path)}, which goes offline"
            fix = f"Undo the edit, or correct this: {obstacle.message}"
            yield make_loss(obstacle.reason, written.claim.ingress.about, host, text, fix)


def make_return_notice(host: str, source: Ingress, obstacle: Problem) -> Notice:
    """Return the notice for a host that is created again, and may have had a waiting path."""
    text = (
        "has lost its backends in Pangolin, and returns with a closed path that it may have served"
    )
    fix = f"To open it, correct this: {obstacle.message}"
    return make_loss(obstacle.reason, source.about, host, text, fix)
