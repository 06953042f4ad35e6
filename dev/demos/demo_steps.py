"""Runs the commands of a demo as a user would type them, prints them, and checks claims."""

import json
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from time import monotonic
from typing import ClassVar

from dev.controlplane import ControlPlane
from dev.harness.pangolin import verified_domain
from dev.harness.workspace import Workspace
from pic.settings.stack_file import StackFile

STACK = "demo"
REFUSED, UNREACHABLE, HELD = 3, 5, 8  # exit codes of pic


class DemoError(Exception):
    """Says which claim of a step is not true."""


def say(*lines: str) -> None:
    """Print lines at once."""
    print(*lines, sep="\n", flush=True)


@contextmanager
def step(title: str) -> Iterator[None]:
    """Print the title of a step, and at its end how long it took."""
    say("", f"━━ {title}")
    began = monotonic()
    yield
    say(f"   ({monotonic() - began:.1f} s)")


@dataclass(frozen=True)
class Steps:
    """The steps of a demo, with one cluster and one project.

    Attributes:
        stack: The stack that they deploy.
    """

    stack: ClassVar[str] = STACK
    plane: ControlPlane
    project: Workspace

    def check(self, holds: bool, claim: str) -> None:  # noqa: FBT001 - reads as a sentence
        """Check a claim of a step and print it."""
        if not holds:
            self.show()
            raise DemoError(f"this is not true: {claim}")
        say(f"✓ {claim}")

    def show(self) -> None:
        """Print what the system that pic changes has."""
        raise NotImplementedError

    def print_command(self, *command: str) -> None:
        """Print a command as a user would type it."""
        say("", f"$ {shlex.join(command)}")

    def settings(self, **values: str) -> None:
        """Write settings into the stack file and print them."""
        StackFile(self.project.path, self.stack).write_settings(values)
        lines = (f"  pic:{key}: {value}" for key, value in values.items())
        say("", f"stacks/Pulumi.{self.stack}.yaml", *lines)

    def kubectl(self, *arguments: str) -> str:
        """Print and run a kubectl command."""
        self.print_command("kubectl", *arguments)
        return self.plane.kubectl(*arguments)

    def report_ready(self, namespace: str, domain: str) -> None:
        """Write what the operator would report about the organization and tunnel of a namespace."""
        for name, more in (
            ("pangolinorganization/home", {"domains": [verified_domain(domain)]}),
            ("pangolintunnel/default", {}),
        ):
            status = json.dumps({"status": {"status": "Ready", **more}})
            place = ("--namespace", namespace, "--subresource=status")
            self.plane.kubectl("patch", name, *place, "--type=merge", "--patch", status)

    def pic(self, verb: str, *arguments: str, code: int = 0) -> str:
        """Print and run a pic command, print its output, and check its exit code."""
        printed = self.run("pic", verb, "--stack", self.stack, *arguments, code=code)
        say(printed.rstrip())
        return printed

    def run(self, *command: str, code: int = 0) -> str:
        """Print and run a command in the project, and check its exit code."""
        self.print_command(*command)
        arguments = command
        if command[0] == "pic":
            arguments = (str(self.project.python), "-m", *command)
        result = self.project.run(*arguments, check=False)
        if result.returncode != code:
            raise DemoError(
                f"{shlex.join(command)} ended with {result.returncode}, expected {code}:\n"
                f"{result.stdout}"
            )
        return result.stdout
