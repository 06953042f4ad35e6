"""Makes a machine on which `pic init` misses neither Pulumi nor a backend."""

from pathlib import Path

from pic.engine.drive.stack import NO_STACK


def script(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


def equipped(home: Path) -> dict[str, str]:
    """Return the variables of a machine with a CLI that knows no stack, and with its plugin."""
    for name in ("pulumi", "pulumi-resource-kubernetes"):
        script(home / "bin" / name, f"exit {NO_STACK}")
    return {"PULUMI_HOME": str(home), "PULUMI_BACKEND_URL": f"file://{home}"}
