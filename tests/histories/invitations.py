"""Says whom `pic:autoApprove: explicit` may admit although no annotation has changed.

A name that was unknown when its owner added it counts when it first exists. One that has become
unknown on a deployed list does not, so the heir of someone who has left needs an approval.
"""

from collections import defaultdict

from tests.histories.asks import list_member_names


class Invitations:
    """Follows each name as a tuple of its Ingress, its part and itself."""

    def __init__(self, tenants):
        self._tenants, self._invited = tenants, set()
        # By host: the names that were known when their list was deployed, and are still written.
        self._known = defaultdict(set)

    def _list_written(self, ingresses):
        return {
            (ingress, part, name)
            for ingress in ingresses
            for part, name in list_member_names(self._tenants.ingresses[ingress])
        }

    def deploying(self, case, sources):
        """Note the unknown names that a deployment meets in the sources of a host."""
        written, directory = self._list_written(sources), self._tenants.directory
        self._known[case.host] &= set() if case.record.lost else written
        for ingress, part, name in written - self._known[case.host]:
            if not directory.find_fitting(part, name):
                self._invited.add((ingress, part, name))

    def settle(self, host, sources):
        """Note that the sources of a host are deployed in full, and have only present names."""
        self._known[host] = self._list_written(sources)
        self._invited = {written for written in self._invited if written[0] not in sources}

    def allow(self, record, doors, sources):
        """Enter in the ledger that some doors may get the invited members who now exist."""
        for door in doors:
            invited = self._add_invited(door, sources)
            if invited != door and invited not in record.granted:
                record.granted.append(invited)

    def _add_invited(self, door, sources):
        for _, part, name in self._invited & self._list_written(sources):
            members = self._tenants.directory.find_present(part, name)
            door = door.but(**{part: getattr(door, part) | members})
        return door
