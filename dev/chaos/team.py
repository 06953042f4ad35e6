"""Does what the platform team does: runs pic by hand, and approves removals that owners meant."""

import json
from dataclasses import dataclass, field
from pathlib import Path
from subprocess import CompletedProcess

from dev.chaos import holds
from dev.chaos.holds import GivenUp, Hold
from dev.chaos.stage import PLATFORM, STACK
from dev.harness.workspace import Workspace


@dataclass
class Team:
    """The people who run the stack.

    Attributes:
        logs: The folder whose file `team.log` gets the output of each command.
        approved: The hosts and records whose removal the team has approved.
        is_done: Whether its last look found nothing to approve.
        is_waiting: Whether its last approval has failed.
    """

    project: Workspace
    logs: Path
    approved: set[str] = field(default_factory=set)
    is_done: bool = False
    is_waiting: bool = False

    def pic(self, *words: str) -> CompletedProcess[str]:
        """Run a command of pic, whatever its exit code."""
        command = (str(self.project.python), "-m", "pic", *words, "--stack", STACK)
        done = self.project.run(*command, check=False)
        with (self.logs / "team.log").open("a") as log:
            log.write(f"$ pic {' '.join(words)}\n{done.stdout}exit code {done.returncode}\n\n")
        return done

    def held(self) -> list[Hold] | None:
        """Return what pic holds now; None if `pic diff` has written no report."""
        report = self.logs / "diff.json"
        report.unlink(missing_ok=True)
        self.pic("diff", "--output", "json", "--out", str(report))
        if not report.exists():
            return None
        return holds.parse(json.loads(report.read_text())["held"])

    def approve(self, given_up: GivenUp) -> None:
        """Tell the watchers to remove what its owners have given up, and approve nothing else."""
        held = self.held()
        removals = [it for it in held or () if given_up.explains(it)]
        self.is_done = held is not None and not removals
        self.is_waiting = False
        if not removals:
            return
        # This fails until a watcher has published these digests. The team then tries again later.
        done = self.pic("acknowledge", "--watcher", PLATFORM, *(it.digest for it in removals))
        self.is_waiting = done.returncode != 0
        if not self.is_waiting:
            self.approved.update(it.name for it in removals)
