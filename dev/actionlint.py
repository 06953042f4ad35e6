"""Finds actionlint, or installs it from conda-forge, for the tests of the workflows."""

from pathlib import Path

from dev.toolchain import conda
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError

PACKAGES = ("actionlint=1.7.12",)


def find(context: Context) -> Path | None:
    """Return the actionlint on PATH, or else the installed one, if any."""
    folder = conda.installed(context, PACKAGES)
    return context.which("actionlint") or (folder / "actionlint" if folder else None)


def fetch(context: Context) -> None:
    """Install actionlint if it is missing, or print why that failed."""
    if find(context):
        return
    try:
        conda.install(context, PACKAGES)
    except (ToolchainError, OSError) as error:
        context.echo(f"servers: no actionlint, so its tests are skipped, or fail in CI: {error}")


if __name__ == "__main__":
    fetch(Context())
