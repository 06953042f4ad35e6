"""Checks the runs that repeat an undisturbed one, for the fifth and the seventh invariant.

A run changes the input of the next one, for example if it follows a rename, or repairs a resource.
So the second run may hold other changes than the first. After the second, the stack has *settled*.

1. The second run changes nobody's access, unless the first has said that the host needs another.
2. A third run writes nothing, and holds the same changes as the second, with the same digests.
3. Those digests approve their changes.
"""

import re
from typing import NamedTuple

from tests.histories.site import LOST, Result
from tests.histories.steps import HOSTS, full_name

_ASKS_FOR_RUN = re.compile("again after this deployment|The next run needs no approval")


class Run(NamedTuple):
    """A deployment, with the sights before and after it.

    Attributes:
        writes: Its writes to Pangolin, or else the hosts that it has changed in another target.
    """

    result: Result
    before: dict
    after: dict
    writes: list


def list_postponed(result):
    """Return the hosts that a run says it leaves to the next one."""
    entries = re.findall(r"(?m)^  \S (\S+) .*\n((?: {6}.*\n)*)", result.out + result.err)
    names = {name for name, text in entries if _ASKS_FOR_RUN.search(text)}
    return [host for host in HOSTS if full_name(host) in names]


def list_holds(result):
    changes = result.report.get("held", ())
    return sorted((change["host"], change["verdict"], change["digest"]) for change in changes)


def check_second_run(first, second, *, has_register):
    """Check the `Run` that follows the result `first`."""
    postponed = list_postponed(first)
    for host in HOSTS:
        old, new = second.before[host], second.after[host]
        if _read_access(old) != _read_access(new) and host not in postponed:
            yield "a repeated run changes access", f"{host}: {old} becomes {new}"
    if has_register and not postponed and any(label == LOST for _, label in second.result.findings):
        yield "a repeated run fails for a loss", second.result.err
    if not second.result.is_deployed and not second.result.would_remove_all:
        yield f"a repeated run ends with {second.result.code}", second.result.err


def _read_access(sight):
    """Return who gets into a host, and what they reach."""
    return (sight.visits, sight.targets) if sight.visits else None


def check_same_holds(second, third):
    if list_holds(second) != list_holds(third):
        detail = f"{list_holds(second)} becomes {list_holds(third)}"
        yield "a third run holds something else", detail


def check_approval(settled, approving, given):
    """Check the result of a run that was `given` some digests, which a settled run shows too."""
    for change in settled.report.get("held", ()):
        host, verdict, digest = change["host"], change["verdict"], change["digest"]
        if not {digest, *change.get("togetherWith", ())} <= given:
            continue
        # A run names each digest for which it had no use.
        is_unused = digest in approving.out + approving.err
        if is_unused and verdict in approving.held.get(host, ()):
            yield f"a settled digest does not work ({verdict})", f"{host}: {digest}"
