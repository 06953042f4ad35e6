"""Finds the hosts that stay more open than asked, because Pangolin withholds a list. No I/O.

`pic up` fails whenever a list is missing. A program only warns, unless it leaves such a host.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.model.plan import Spec
from pic.run import planning
from pic.run.situation import Situation


def undone(situation: Situation) -> str:
    """Return the error about these hosts; empty if there is none."""
    snapshot, published = situation.snapshot, situation.snapshot.published
    lists = [*published.members.unread.values()] if published and published.members else []
    lists += [published.private_unread] if published and published.private_unread else []
    if not published or not lists:
        return ""
    # Without members, planning takes each name for granted, as it does for files.
    whole = replace(snapshot, published=replace(published, members=None, private_unread=""))
    asked = {it.host: it.spec for it in planning.plan_for(situation.config, whole).resources}
    lines = [
        f"{it.host} still {what}"
        for it in situation.plan.resources
        if (what := next(_kept_open(it.spec, asked.get(it.host)), ""))
    ]
    if not lines:
        return ""
    cause = f"pic has not read all of Pangolin: {'; '.join(dict.fromkeys(lists))}"
    return "\n".join([*(f"{line}." for line in lines), f"{cause}. Correct that, and run again."])


def _kept_open(kept: Spec, asked: Spec | None) -> Iterator[str]:
    if asked is None:
        yield "exists, although no Ingress asks for it"
        return
    if asked.http.block_access and not kept.http.block_access:
        yield "lacks its block"
    if asked.access.private and not kept.access.private:
        yield "is on the internet, although it should be private"
    for part in ("roles", "users", "emails"):
        if dropped := {*(getattr(kept.access, part) or ())} - {
            *(getattr(asked.access, part) or ())
        }:
            yield f"admits {', '.join(sorted(dropped))}, which its Ingress no longer names"
    if kept.access.locks.items() - asked.access.locks.items():
        yield "accepts a password or a PIN that its Ingress no longer names"
    if (kept.access.rules or ()) != (asked.access.rules or ()):
        yield "has its former rules"
