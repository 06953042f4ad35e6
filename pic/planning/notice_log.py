"""Defines the log as the steps of planning see it: they can write to it, but not read it."""

from collections.abc import Iterable
from typing import NamedTuple

from pic.model import names
from pic.model.ingress import Ingress, Key
from pic.model.notices import Notice, Problem

# One Service can list thousands of ports, and a report has a row for each that it accounts for.
MOST_PORTS = 50


class DnsName(NamedTuple):
    """A host for which an Ingress requests DNS records."""

    host: str


class ReachedThrough(NamedTuple):
    """How visitors of a host reach the paths of a source that pic itself ignores."""

    text: str


class NoticeLog:
    """Takes notices and decisions. It discards them, and only `DecisionLog` keeps them."""

    def put(self, *notices: Notice) -> None:
        """Add notices about any objects."""

    def put_unless_reported(self, notice: Notice, topics: Iterable[object]) -> None:
        """Add a notice, unless an earlier notice has one of the topics.

        The topics of a notice are its object, the pair of its object and its reason, and the pair
        of object and key for each misplaced annotation that it names.
        """

    def put_detail(self, notice: Notice) -> None:
        """Add a notice that a plan leaves out, because another notice sums it up."""

    def record_decision(self, subject: Key | str, decision: object) -> None:
        """Record a step's decision about a source or a host."""

    def add(self, ingress: Ingress, *problems: Problem) -> None:
        """Add notices about a source, or about single hosts of it.

        A notice about the whole source also lists the source's hosts, so that the explanation of
        each host shows it.
        """
        for problem in problems:
            # The hosts of a Service are its ports. They are not listed if there are too many, or if
            # the problem is in the list of ports, because a broken entry is not among them.
            omits_hosts = ingress.kind == names.SERVICE and (
                names.is_port_list(problem.annotation) or len(ingress.rules) > MOST_PORTS
            )
            hosts = () if problem.host or omits_hosts else ingress.hosts
            self.put(problem.to_notice(ingress.about, hosts))
