"""Keeps every host and DNS record as it is when pic refuses a plan that would remove them all.

A plan that removes all hosts or all DNS records usually comes from a mistake, such as a wrong
ingress class, so pic *refuses* the run. The run does not stop at once, though. It still deploys new
protection, because the refusal must not stop an owner from blocking a host or locking a user out.
So this module resets the plan to what is *live*, or deployed, and later steps of the guard add the
restrictions that the annotations ask for.
"""

from dataclasses import replace

from pic.model.plan import Plan, Record, make_record_id
from pic.planning.changes import compute_changes
from pic.planning.desired import Desired
from pic.planning.guard.rules.holds import Hold, PlanBuilder, make_live_form_hold
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership import markers
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.plan_request import PlanRequest


def keep_live_forms(
    builder: PlanBuilder, request: PlanRequest, hosts: HostSubjects, desired: Desired
) -> None:
    """Make `builder` declare each live host and DNS record as it is, and nothing else.

    A host can also be a public TCP or UDP port that a Service asks for, such as `tcp:5432`.
    Pangolin can neither block a port nor give it a login. So if the Service asks for protection, or
    no longer wants the port exposed, this function disables the port.

    `builder.untouched` gets the names whose entries must not change in the register, the ConfigMaps
    in which pic remembers each host and DNS record.
    """
    plan = Plan(resources=tuple(builder.resources.values()))
    register = request.memory.register
    # The names that the run would create, change or remove if it were not refused.
    changed = compute_changes(
        request.snapshot,
        plan,
        request.stack,
        request.memory,
        owner_references=request.settings.owner_references,
    ).names
    # A `withheld` host is one that pic blocks or leaves unpublished while a change of it waits for
    # an approval, because pic cannot write the protection that the host should have meanwhile.
    all_hosts = {*builder.resources, *builder.withheld, *register.hosts, *hosts.live_ids} - {""}
    for name in all_hosts:
        host = hosts.find_live(name)
        if host is None:
            builder.set_host(name, Hold(None))
            builder.untouched.add(name)
        elif host.live and (host.namespace, name) in desired.closed_ports:
            # Pangolin has no block for a port, and a refused run deletes nothing.
            port = make_live_form(host.live)
            disabled_port = replace(port, spec=replace(port.spec, enabled=False))
            builder.set_host(name, Hold(disabled_port))
        elif name in changed:
            builder.set_host(name, _keep_host(host, builder))
            if name in builder.resources:
                # If someone has renamed the host in Pangolin, the new name stays. Otherwise this
                # run would publish the old name again.
                builder.resources[name] = replace(builder.resources[name], keeps_rename=True)
    # Pi-hole also has other people's records. A marker, which is a comment on a record's line,
    # shows which stack has made the record.
    records = markers.select_managed_records(request.snapshot.records or (), builder.records)
    builder.records = {
        make_record_id(record): Record(record.host, record.ip, owners=(), kept=True)
        for record in records
    }
    builder.untouched.update(register.records)


def _keep_host(host: HostSubject, builder: PlanBuilder) -> Hold:
    """Return a live host as it is, but blocked if the plan blocks it.

    Later steps add the blocks that annotations ask for. A block with another cause would be lost,
    so this function copies it from the plan. For example, pic may block a host while a change of it
    waits for an approval. pic also blocks a host whose ingress controller or Gateway relies on an
    address allow list. Such a list sees the tunnel's address for every visitor, and so may admit
    them all.
    """
    kept = make_live_form_hold(host)
    planned = builder.resources.get(host.id)
    if kept.resource is None or kept.withheld:
        return kept
    if planned is None or host.is_moved_by(planned) or not planned.spec.policy.blocked:
        return kept
    spec = kept.resource.spec
    resource = replace(kept.resource, spec=spec.with_policy(replace(spec.policy, blocked=True)))
    if withheld := builder.withheld.get(host.id):
        return Hold(resource, replace(withheld, resource=resource))
    return Hold(resource)
