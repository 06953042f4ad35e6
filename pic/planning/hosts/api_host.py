"""Keeps the host of `pic:pangolinUrl` unpublished, and reports one that was published. No I/O.

Pangolin's route for a resource outranks the route to its own API. So the backend of that host
would get every request of pic, with the key, and pic could not take the resource back.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.core import wording
from pic.core.errors import PangolinError, TargetError
from pic.model import servers
from pic.model.notices import Notice, Problem, Reason, Ref
from pic.model.read_failures import PANGOLIN_API
from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import OWN_KINDS
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import Settings

_SETTING = Ref("Setting", "", "pangolinUrl")


class _PublishedError(PangolinError):
    """Pangolin does not answer, probably because a run has published the host of its API."""


def parse_api_host(settings: Settings) -> str:
    """Return the host of Pangolin's API; empty if the settings name none."""
    return servers.parse_host(settings.pangolin_url)


def list_api_hosts(settings: Settings, memory: Memory) -> set[str]:
    """Return the hosts to which this stack, or another one with its Pangolin, sends an API key."""
    urls = memory.other_stacks.list_api_urls() if memory.other_stacks else ()
    # A host that this stack serves already can only be the API of another Pangolin.
    of_others = (
        host
        for host in map(servers.parse_host, urls)
        if (entry := memory.register.hosts.get(host)) is None or entry.gone
    )
    return {parse_api_host(settings), *of_others} - {""}


def make_refusal(host: str) -> Problem:
    """Return why a source does not get the host of the API."""
    message = (
        f"{host} is the host of Pangolin's API ({wording.name_setting('pangolinUrl')}),"
        " and its backend would receive the API key. pic never publishes it. Use another host"
    )
    return Problem(Reason.HOST_NOT_ALLOWED, message, host)


def check_published(request: PlanRequest) -> Iterator[Notice]:
    """Yield a warning if this stack has published the host of Pangolin's API, now or lately.

    The backend of that host may have received the API key, so the key must be replaced.
    """
    host = parse_api_host(request.settings)
    memory = request.memory
    if not host:
        return
    entry = memory.register.hosts.get(host)
    live_resources = (live for live in request.snapshot.live if live.host == host)
    if any(memory.classify_owner(live) in OWN_KINDS for live in live_resources):
        advice = (
            f"{wording.name_deployer()} deletes the resource. Check in Pangolin's dashboard that"
            " the resource was deleted, or delete it there. Then replace the key"
        )
    # The resource is not seen, but the register has it, or had it until recently.
    elif entry and (not entry.gone or memory.is_recent(entry.gone)):
        advice = (
            "If you have not done so yet, delete the resource in the dashboard of Pangolin, and"
            " then replace the key"
        )
    else:
        return
    yield Notice(Reason.API_HOST_PUBLISHED, _SETTING, f"{_describe_key_leak(host)}. {advice}", host)


def explain_api_failure(snapshot: Snapshot, settings: Settings) -> Snapshot:
    """Return the snapshot, with the likely cause added if Pangolin's API did not answer.

    The cause is added to the error of that target, and only if a stack has published the API's own
    host, which sends pic's requests to the wrong backend.
    """
    failure = snapshot.unread.get(PANGOLIN_API)
    if (
        failure is None
        or (error := with_likely_cause(failure.error, snapshot, settings)) is failure.error
    ):
        return snapshot
    return replace(
        snapshot, unread={**snapshot.unread, PANGOLIN_API: replace(failure, error=error)}
    )


def with_likely_cause(error: TargetError, snapshot: Snapshot, settings: Settings) -> TargetError:
    """Return the error, with the likely cause added if a stack has published the API's host.

    Requests to Pangolin's API then reach the backend of that host. The registers and Pulumi's state
    show whether the host is published. If it is not, the same error is returned.
    """
    host = parse_api_host(settings)
    entries = [register.hosts.get(host) for register in (snapshot.registers or {}).values()]
    entries += (
        [entry for entry in snapshot.state.hosts if entry.host == host] if snapshot.state else []
    )
    # A run may plan several times, so the error may have the cause already.
    if not any(entry and not entry.gone for entry in entries) or isinstance(error, _PublishedError):
        return error
    return _PublishedError(
        f"{_describe_key_leak(host)}. Delete the resource {host} in the dashboard of Pangolin."
        f" Then replace the key, and run pic again. The request failed with: {error}",
        kind=error.kind,
        retry_after=error.retry_after,
    )


def _describe_key_leak(host: str) -> str:
    """Return the sentence that the API key may have leaked through a published host."""
    return (
        f"an earlier run published {host}, the host of Pangolin's API, so the backend of that host"
        " may have received the API key"
    )
