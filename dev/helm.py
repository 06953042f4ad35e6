"""Finds helm, or installs it from conda-forge, for the tests of the chart."""

from pathlib import Path

from dev.toolchain import conda
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError

PACKAGES = ("kubernetes-helm=4.2.0",)


def find(context: Context) -> Path | None:
    """Return the helm on PATH, or else the installed one, if any."""
    folder = conda.installed(context, PACKAGES)
    return context.which("helm") or (folder / "helm" if folder else None)


def fetch(context: Context) -> None:
    """Install helm if it is missing, or print why that failed."""
    if find(context):
        return
    try:
        conda.install(context, PACKAGES)
    except (ToolchainError, OSError) as error:
        context.echo(f"servers: no helm, so the tests of the chart are skipped: {error}")


if __name__ == "__main__":
    fetch(Context())
