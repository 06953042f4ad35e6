"""A simulated Pi-hole that answers in this process, and shows a record as an open host."""

from email.message import Message
from itertools import count

from dev.pihole.messages import Request
from dev.pihole.server import PiHole
from tests.histories import cluster
from tests.histories.dashboard import Live, stack_in
from tests.histories.doors import OPEN
from tests.histories.steps import NAMESPACES, full_name


class Records(PiHole):
    def __init__(self):
        # A second passes at each look at the clock, so the limit on logins is never reached.
        clock = count(1_700_000_000).__next__
        super().__init__(records=["192.168.9.9 printer.example.com"], clock=clock)
        self.cluster_id = cluster.ID

    @property
    def by_hand(self):
        return [it for it in self.lines if "#" not in it]

    def handle(self, method, path, body, headers):
        message = Message()
        for name, value in headers.items():
            message[name] = value
        return self._handle(Request(method, path, message, body, lambda _: None))

    def lives(self, record):
        found = []
        for line in self.lines:
            address, *names = line.partition("#")[0].split()
            if full_name(record[0]) in names:
                owner = frozenset({NAMESPACES[int(address.split(".")[2])]})
                stack = stack_in(line) if f"k8s:{self.cluster_id[:8]}" in line else ""
                found.append(Live((record,), OPEN, stack, owner, frozenset({address})))
        return tuple(found)
