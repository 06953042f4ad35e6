"""Loses, moves and hides the registers, and tells the referee what pic can no longer know."""

from tests.histories import objects, serving
from tests.histories.steps import STACKS, WORDS


class Registers:
    """The registers of both stacks, and their copies in the states."""

    def __init__(self, site, tenants, referee, approvals):
        self._site, self._referee, self._approvals = site, referee, approvals
        self._tenants = tenants
        # The routes and filters that each stack's last run could record, by host.
        self._recorded = {stack: {} for stack in STACKS}
        self.is_hidden, self._number = False, 0
        # The number of the namespace that had each register after the last complete run.
        self._places = {}
        self._stateless, self._moving, self._unfinished = set(STACKS), set(), set()
        # The hosts with news that a stack could not put into its hidden register.
        self._unrecorded = {stack: set() for stack in STACKS}
        # What each stack has lost since it last ran: its `state`, its `register`, or both.
        self._missing = {stack: set() for stack in STACKS}
        # The ConfigMaps of each deleted register, until a run completes.
        self._deleted = {}
        self.move()

    @property
    def namespace(self):
        return self._site.namespace(f"pic-{self._number}")

    def is_seen(self, stack):
        """Say whether a verb that does not read the state finds the register of a stack."""
        return not self.is_hidden and not self._has_moved(stack)

    def unseen(self):
        """Return the stacks whose register another stack does not find."""
        return {it for it in STACKS if it not in self._places or not self.is_seen(it)}

    def _has_moved(self, stack):
        return self._places.get(stack, self._number) != self._number

    def hide(self, *, is_hidden):
        self.is_hidden = is_hidden
        self._site.cluster.unlisted = {"ConfigMap"} if is_hidden else set()

    def move(self):
        self._number += 1
        self._site.put("Namespace", "", self.namespace, objects.namespace())
        for stack in sorted((self._stateless | self._moving) & self._places.keys()):
            self.forget(stack, "both")
        for stack in STACKS:
            self._miss(stack, "register")

    def _miss(self, stack, what):
        self._missing[stack] |= {"state", "register"} if what == "both" else {what}
        if self._missing[stack] == {"state", "register"}:
            self._referee.strays.lost(stack)
            self._referee.edits.lost(stack)

    def lose(self, stack, what):
        self._miss(stack, what)
        if what != "register":
            self._site.lose_state(stack)
            self._stateless.add(stack)
        if what != "state":
            self._deleted.setdefault(stack, self._list_buckets(stack))
            for number in range(1, self._number + 1):
                self._site.lose_register(stack, self._site.namespace(f"pic-{number}"))
        records = self._referee.records.values()
        is_lost = what != "state" or any(it.lost for it in records if it.stack == stack)
        # Only the state knows where the register was before it moved.
        if is_lost or self._has_moved(stack):
            self.forget(stack, "both" if stack in self._stateless else "register")

    def rebuild(self, stack, restored):
        """Lose what a new cluster does not restore. No host is known to have a source there."""
        lost = {"": "both", "register": "state", "state": "register", "refreshed state": "register"}
        if restored in lost:
            self.lose(stack, lost[restored])
        if restored == "refreshed state":
            self._site.refresh_register(stack)
            self.forget(stack, "both")
        self._referee.strays.lost(stack)

    def forget(self, stack, what):
        self._referee.lost(stack, what)
        self._referee.tenancy.lost()
        self._approvals.lost(stack)

    def deploying(self, stack):
        self._referee.has_register = self.is_seen(stack)
        if self.is_hidden:
            self._rely_on_state(stack)

    def may_be_unread(self, stack):
        """Note that the cluster may refuse the next run a look at the registers."""
        self._rely_on_state(stack)
        # A stack has no copy of another stack's register.
        records = self._referee.records
        for other in STACKS.keys() - {stack}:
            self._referee.lost(other, "both", [it for it in records if records[it].stack == other])

    def _rely_on_state(self, stack):
        """Only the state of a complete run can stand in for a register that pic cannot read."""
        if stack in self._stateless | self._unfinished:
            self.forget(stack, "both")
            # The run cannot write a register, so the state gets no copy for any host.
            self._unrecorded[stack].update(self._referee.records)

    def deployed(self, stack, result, before, held, *, is_unread):
        """Note the end of a deployment, with the sights and the held changes from before it."""
        self._unfinished.add(stack)
        if stack in self._deleted and not result.is_deployed and self._is_unrestored(stack):
            # A refresh takes deleted ConfigMaps out of the state before the run writes them again.
            self.forget(stack, "both")
        if result.is_deployed:
            self._deleted.pop(stack, None)
        self._missing[stack].clear()
        if self._places.setdefault(stack, self._number) != self._number:
            # Until a run completes, the state need not know that there is a register here.
            self._moving.add(stack)
        if result.is_deployed:
            self._places[stack] = self._number
            for stacks in (self._unfinished, self._moving, self._stateless):
                stacks.discard(stack)
        if self.is_hidden or is_unread:
            # The state's copy keeps what it has, and learns nothing.
            self._unrecorded[stack].update(self._news(stack, before, held))
            self._approvals.lost(stack)
            self._referee.tenancy.lost()
        elif result.is_deployed:
            self._unrecorded[stack].clear()
            self._recorded[stack] = self._routes()
        self._referee.lost(stack, "both", self._unrecorded[stack])

    def _list_buckets(self, stack):
        config_maps = self._site.cluster.all("ConfigMap", self.namespace)
        return {
            body["metadata"]["name"]
            for body in config_maps
            if stack in body["metadata"]["name"] and "_bucket" in body.get("data", ())
        }

    def _is_unrestored(self, stack):
        return not self._deleted[stack] <= self._list_buckets(stack)

    def _news(self, stack, before, held):
        referee = self._referee
        yield from (host for host, _ in referee.holds.of(stack) - held)
        for host, sight in referee.sights.items():
            if referee.records[host].edited or sight != before[host]:
                yield host
        for host, routes in self._routes().items():
            if routes - self._recorded[stack].get(host, set()):
                yield host

    def _routes(self):
        return {host: serving.anywhere(self._tenants, host) for host in WORDS}
