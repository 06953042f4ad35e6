"""Gets the token of a schedule's job, and proves that it works before anyone stores it."""

import base64
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from pic.cli.setup import job_steps
from pic.cli.setup.job_objects import JobObject
from pic.cluster import listing
from pic.cluster.endpoint import ServerAccess
from pic.cluster.listing import ClusterAccess, Transport
from pic.cluster.review_access import is_allowed
from pic.core import wording
from pic.core.errors import ClusterError
from pic.settings.permissions import Permission
from pic.snapshot.loose import get_str

type Pause = Callable[[float], None]
# In seconds, and about 25 in all. A controller writes the token, and caches learn of new roles.
_PAUSES = tuple(0.1 * 2**attempt for attempt in range(8))


def read(transport: Transport, secret: JobObject) -> str:
    """Return the token in a Secret; empty if there is none yet."""
    encoded = get_str(job_steps.read_object(transport, secret), "data", "token")
    return base64.b64decode(encoded).decode(errors="replace")


def wait_for_token(transport: Transport, secret: JobObject, pause: Pause = time.sleep) -> str:
    """Wait for the token in a Secret.

    Raises:
        ClusterError: The Secret gets no token in time.
    """
    for _ in _pace_attempts(pause):
        if token := read(transport, secret):
            return token
    raise ClusterError(
        f"Kubernetes has put no token into the {secret}. Check that its controller manager runs"
    )


def connect(cluster: ClusterAccess, own: ServerAccess, token: str) -> Transport:
    """Connect to the server of the user's `own` access, with no credential but the token."""
    access = replace(own, certificate="", key="", impersonation=(), authorization=f"Bearer {token}")
    return listing.connect_to_cluster(replace(cluster, read=lambda _: access))


def wait_for_permissions(
    as_job: Transport, granted: Sequence[Permission], pause: Pause = time.sleep
) -> None:
    """Wait until the token has all its permissions.

    Raises:
        ClusterError: It does not get them, or the server does not accept it.
    """
    problem = ""
    for _ in _pace_attempts(pause):
        if not (problem := _find_permission_problem(as_job, granted)):
            return
    raise ClusterError(
        f"the job's token does not work: {problem}. Your kubeconfig may lead to a"
        " proxy with its own login, such as Rancher, Omni or GKE's DNS endpoint."
        f" Use one that leads to the API server itself, or see {wording.format_command('help')}"
        " run-on-a-schedule#a-proxy-with-a-login"
    )


def _find_permission_problem(as_job: Transport, granted: Sequence[Permission]) -> str:
    try:
        denied = next(
            (permission for permission in granted if not is_allowed(as_job, permission)), None
        )
    except ClusterError as error:
        return str(error)
    return f"it may not {denied}" if denied else ""


def _pace_attempts(pause: Pause) -> Iterator[None]:
    yield
    for seconds in _PAUSES:
        pause(seconds)
        yield
