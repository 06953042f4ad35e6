"""Finds helm, or fetches it from conda-forge with micromamba, for the tests of the chart."""

import subprocess
import tempfile
from pathlib import Path

from dev.toolchain.context import Context

PACKAGE = "kubernetes-helm=4.2.0"
SECONDS = 300
_FETCHED = Path(".toolchain", "helm")
_SKIPPED = "servers: no helm, so the tests of the chart are skipped"


def find(context: Context) -> Path | None:
    """Return the helm on PATH, or else the fetched one, if any."""
    fetched = context.checkout / _FETCHED
    return context.which("helm") or (fetched if fetched.is_file() else None)


def fetch(context: Context) -> None:
    """Fetch helm if it is missing, or print why that failed."""
    if find(context):
        return
    micromamba = context.which("micromamba")
    if micromamba is None:
        context.echo(f"{_SKIPPED}: put helm or micromamba on PATH")
        return
    context.echo(f"servers: fetching {PACKAGE}")
    try:
        _install(context, micromamba)
    except subprocess.CalledProcessError as error:
        reason = error.stderr.strip().rpartition("\n")[2] or f"exit code {error.returncode}"
        context.echo(f"{_SKIPPED}: micromamba: {reason}")
    except (OSError, subprocess.TimeoutExpired) as error:
        context.echo(f"{_SKIPPED}: {error}")


def _install(context: Context, micromamba: Path) -> None:
    """Keep only the program, and only if the whole installation succeeds."""
    target = context.checkout / _FETCHED
    target.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=target.parent) as folder:
        prefix = Path(folder, "helm")
        channel = ("--override-channels", "--channel", "conda-forge")
        subprocess.run(
            [micromamba, "create", "--prefix", prefix, "--yes", *channel, PACKAGE],
            env=context.environ,
            check=True,
            capture_output=True,
            text=True,
            timeout=SECONDS,
        )
        (prefix / "bin" / "helm").replace(target)


if __name__ == "__main__":
    fetch(Context())
