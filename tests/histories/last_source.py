"""Says when a run may remove everything: if it all comes from one source that has given it up."""

from tests.histories.steps import NAMESPACES, PORTS, RECORDS


def may_remove_all(tenants, cases, sights):
    """Say whether pic may know of only one source for the live hosts among some cases."""
    owned = _list_owned(cases, sights)
    withdrawn = [_list_withdrawn(tenants, case, sights[case.host]) for case in owned]
    return bool(owned and set.intersection(*withdrawn))


def check_refusal(tenants, cases, sights):
    """Check a run that is refused for removing everything."""
    owned = _list_owned(cases, sights)
    # The register may have a host that Pangolin has lost, or that a failed run has not created.
    others = [case for case in cases if case not in owned]
    if any(case.record.sources or case.record.was_served or case.wishes for case in others):
        return
    sources = set().union(*(case.record.sources for case in owned))
    is_known = not any(case.record.lost for case in owned)
    if is_known and len(sources) <= 1 and may_remove_all(tenants, cases, sights):
        yield "the removal of the only source is refused", f"{[case.host for case in owned]}"


def _list_owned(cases, sights):
    return [
        case for case in cases if any(live.stack == case.stack for live in sights[case.host].lives)
    ]


def _list_withdrawn(tenants, case, sight):
    """Return the sources of a host that pic can read as deleted, or as naming other hosts."""
    read = sight.backends.intersection(case.settings["namespaces"] or NAMESPACES)
    if case.host in PORTS or not read:
        return set()
    if case.host in RECORDS:
        # Each record has an Ingress of its own.
        return {(name, case.host) for name in read if not tenants.records.get((name, case.host))}
    deselected = [name for name in tenants.deselected if tenants.named(name) == case.host]
    return case.record.sources - set(map(tenants.source, tenants.asking(case.host) + deselected))
