"""Holds the project that `pic doctor` examines, and runs the Pulumi CLI in it.

Each command of the CLI has a time limit and never prompts, so the doctor always ends.
"""

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from pic.backend.command import CommandResult
from pic.cluster.listing import Transport
from pic.core import file_variables, process_group
from pic.core.errors import EngineError, FailureClass, TargetError
from pic.core.resolver import Resolver
from pic.report.findings import UNREACHABLE, USAGE, Finding, make_failure


@dataclass(frozen=True, slots=True)
class DoctorContext:
    """A project on this host.

    Attributes:
        root: The folder of Pulumi.yaml.
        stack: The stack that the user named; None selects the only one.
        pairs: The settings of the `--config KEY=VALUE` flags.
        host: The name of this host, as locks contain it.
        now: The current time, with a time zone.
        seconds: How long a command of the CLI, or a response of a server, may take.
        self_test: Whether to try each kind of write on the target.
        transport: The connection to the cluster, for the checks that follow its first response.
        resolve: Looks up the public hosts; None leaves that check out.
    """

    root: Path
    stack: str | None
    pairs: Sequence[str]
    environment: Mapping[str, str]
    host: str
    now: datetime
    seconds: float = 20.0
    self_test: bool = False
    transport: Transport | None = None
    resolve: Resolver | None = None

    @property
    def pulumi(self) -> str | None:
        """The path of the Pulumi CLI on PATH; None without one."""
        return shutil.which("pulumi", path=self.environment.get("PATH", os.defpath))

    def is_flag_set(self, variable: str) -> bool:
        """Say whether a variable is set to a value that Pulumi reads as true."""
        return self.environment.get(variable, "").lower() in ("1", "t", "true")

    def run_pulumi(self, *arguments: str) -> CommandResult:
        """Run a command of the Pulumi CLI.

        Raises:
            EngineError: There is no CLI on PATH, or it does not end in time.
        """
        if not self.pulumi:
            raise EngineError("there is no pulumi on PATH")
        environment = file_variables.hide_in_environment(self.environment, self.root)
        process = subprocess.Popen(  # noqa: S603 - the CLI on the user's PATH, without a shell
            [self.pulumi, *arguments, "--non-interactive"],
            cwd=self.root,
            env={**environment, "PULUMI_SKIP_UPDATE_CHECK": "true"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            errors="replace",
            # The CLI starts plugins. Killing the process group ends them with it.
            start_new_session=True,
        )
        try:
            stdout, stderr = process.communicate(timeout=self.seconds)
        except subprocess.TimeoutExpired as error:
            process_group.kill(process)
            process.communicate()
            command = " ".join(("pulumi", *arguments[:2]))
            raise EngineError(f"`{command}` did not answer within {self.seconds:g} s") from error
        return CommandResult(process.returncode, stdout, stderr)


def make_error_finding(name: str, error: TargetError) -> Finding:
    """Return the finding for an error of a target or of its client, which names the remedy."""
    is_usage = error.kind in (FailureClass.AUTH, FailureClass.INVALID)
    return make_failure(name, str(error), exit_code=USAGE if is_usage else UNREACHABLE)
