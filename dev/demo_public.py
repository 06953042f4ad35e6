"""What the steps of a demo need that asks who could reach a host of Pangolin."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass

from dev.demo_steps import DemoError, Steps
from dev.pangolin_api import Moment, Pangolin


@dataclass(frozen=True)
class PublicSteps(Steps):
    """Steps with one Pangolin."""

    pangolin: Pangolin

    @contextmanager
    def seen(self, *hosts: str) -> Iterator[set[str]]:
        """Collect how far visitors of some hosts get after every single request of the block."""
        reached: set[str] = set()

        def watch(moment: Moment) -> None:
            reached.update(moment.reach(host) for host in hosts)

        self.pangolin.watch = watch
        yield reached
        self.pangolin.watch = None
        if not reached:
            raise DemoError("Pangolin got no request")

    def expect(self, expected: Mapping[str, str], claim: str) -> None:
        """Check how far visitors get, and print the claim that it proves."""
        self.check({host: self.pangolin.reach(host) for host in expected} == expected, claim)
