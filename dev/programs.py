"""Finds helm and actionlint, or installs them from conda-forge, for the tests that need them."""

from dataclasses import dataclass
from pathlib import Path

from dev.toolchain import conda
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError


@dataclass(frozen=True)
class Program:
    """A program of conda-forge.

    Attributes:
        without: What happens to the tests without it.
    """

    name: str
    package: str
    without: str

    def find(self, context: Context) -> Path | None:
        """Return the program on PATH, or else the installed one, if any."""
        folder = conda.installed(context, [self.package])
        return context.which(self.name) or (folder / self.name if folder else None)

    def fetch(self, context: Context) -> None:
        """Install the program if it is missing, or print why that failed."""
        if self.find(context):
            return
        try:
            conda.install(context, [self.package])
        except (ToolchainError, OSError) as error:
            context.echo(f"servers: no {self.name}, so {self.without}: {error}")


helm = Program("helm", "kubernetes-helm=4.2.0", "the tests of the chart are skipped")
actionlint = Program("actionlint", "actionlint=1.7.12", "its tests are skipped, or fail in CI")

if __name__ == "__main__":
    for program in (helm, actionlint):
        program.fetch(Context())
