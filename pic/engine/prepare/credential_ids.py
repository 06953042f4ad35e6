"""Lets the plan compare credentials, such as a password, as the provider does. No I/O.

Pangolin never shows a credential, but gives it a new id whenever it is set. The provider compares
that id with the state.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.backend.state import StackState, StateResource
from pic.core.json_values import as_int
from pic.model.resources import LiveResource, Resource
from pic.model.writes import NO_WRITES
from pic.run import plan_steps
from pic.run.context import RunContext


def _list_hosts_with_credentials(context: RunContext) -> Iterator[tuple[Resource, LiveResource]]:
    lives = {
        live.key: live
        for live in context.snapshot.live
        if live.credential_ids and not live.policy.shared
    }
    for resource in context.plan.resources:
        if resource.spec.access.credentials and resource.key in lives:
            yield resource, lives[resource.key]


def with_credentials(context: RunContext, state: StackState) -> RunContext:
    """Compute the changes again, with the ids that the state has for pic's credentials."""
    snapshot = context.snapshot
    label = context.config.label
    before = snapshot.writes.get(label, NO_WRITES)
    credential_ids = dict(before.credential_ids)
    unconfirmed = dict(before.unconfirmed)
    memory = context.memory
    for resource, live in _list_hosts_with_credentials(context):
        entry = state.resources.get(resource.host)
        noted = credential_ids.pop(live.pangolin_id, {})
        vouched = (
            _find_written_credential_ids(resource, entry)
            if entry and entry.pangolin_id == live.pangolin_id
            else {}
        )
        ids = {}
        for credential in resource.spec.access.credentials.keys() & live.credential_ids.keys():
            now = live.credential_ids[credential]
            if vouched.get(credential) == now or noted.get(credential, now) != now:
                ids[credential] = vouched.get(credential) or noted[credential]
            elif (
                credential in vouched and credential not in noted and memory.is_confirmed(live.host)
            ):
                ids[credential] = vouched[credential]
            else:
                unconfirmed.setdefault(resource.host, memory.find_access_to_clear(resource.host))
        credential_ids |= {live.pangolin_id: ids} if ids else {}
    writes = replace(before, credential_ids=credential_ids, unconfirmed=unconfirmed)
    if writes == before:
        return context
    snapshot = replace(
        snapshot, writes={**snapshot.writes, label: replace(writes, is_stored=False)}
    )
    changes = plan_steps.compute_changes(context.config, snapshot, context.plan)
    return replace(context, snapshot=snapshot, changes=changes)


def _find_written_credential_ids(resource: Resource, entry: StateResource) -> Mapping[str, int]:
    """Return the id of each credential that the engine has written from the planned Secret."""
    return {
        credential: number
        for credential, stamp in resource.spec.access.credentials.items()
        if entry.stamps.get(credential) == stamp
        and (number := as_int(entry.credential_ids.get(credential)))
    }
