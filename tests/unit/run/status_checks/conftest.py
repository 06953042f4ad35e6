"""A stack that runs in this process, and what `pic status` says of it."""

import json

import pytest

from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Set, full_name


class Stack:
    def __init__(self, world):
        self.world, self.site = world, world.site

    def do(self, *steps):
        for step in steps:
            self.world.do(step)
            if isinstance(step, Apply) and step.through:
                self.world.do(Set({"hostPolicy": {"red": ["*.example.com"]}}))

    def text(self, *flags):
        return self.world.ask("prod", "status", *flags).out

    def status(self, *flags):
        result = self.world.ask("prod", "status", "--output", "json", *flags)
        return result.code, json.loads(result.out)

    def row(self, host="a"):
        """Return the exit code and the row of a host."""
        code, document = self.status()
        return code, next(it for it in document["resources"] if it["host"] == full_name(host))


@pytest.fixture
def stack():
    with new_world() as world:
        yield Stack(world)
