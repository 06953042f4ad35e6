"""Downloads the Go modules with the CRDs and the conformance tests of the Gateway API."""

import json
import os
import subprocess
from functools import cache
from pathlib import Path

from dev.toolchain.errors import ToolchainError

MODULE = "sigs.k8s.io/gateway-api"
PINNED = Path(__file__).with_name("gateway-api")


def crds() -> list[Path]:
    """Return the CRDs of the standard channel that pic reads."""
    folder = _download(MODULE) / "config" / "crd" / "standard"
    plurals = ("gateways", "httproutes", "listenersets", "referencegrants")
    return [folder / f"gateway.networking.k8s.io_{plural}.yaml" for plural in plurals]


def conformance() -> Path:
    """Return the folder of the conformance tests."""
    return _download(f"{MODULE}/conformance")


@cache
def _download(module: str) -> Path:
    """Return the folder of a module in Go's cache; Go checks it against go.sum."""
    command, environment = (
        ["go", "mod", "download", "-json", module],
        {**os.environ, "GOWORK": "off"},
    )
    try:
        done = subprocess.run(
            command, cwd=PINNED, env=environment, capture_output=True, text=True, check=False
        )
    except OSError as error:
        raise ToolchainError(f"{module} is a Go module: put go on PATH ({error})") from error
    if done.returncode:
        raise ToolchainError(f"cannot download {module}: {done.stderr or done.stdout}")
    return Path(json.loads(done.stdout)["Dir"])
