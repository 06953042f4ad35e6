"""Downloads the Go modules with the CRDs and the conformance tests of the Gateway API."""

from functools import cache
from pathlib import Path

from dev.toolchain import golang
from dev.toolchain.context import Context

MODULE = "sigs.k8s.io/gateway-api"
PINNED = Path(__file__).with_name("gateway-api")


def crds() -> list[Path]:
    """Return the CRDs of the standard channel that pic reads, or that Traefik waits for."""
    folder = _download(MODULE) / "config" / "crd" / "standard"
    plurals = (
        "backendtlspolicies",
        "gatewayclasses",
        "gateways",
        "grpcroutes",
        "httproutes",
        "listenersets",
        "referencegrants",
        "tlsroutes",
    )
    return [folder / f"gateway.networking.k8s.io_{plural}.yaml" for plural in plurals]


def conformance() -> Path:
    """Return the folder of the conformance tests."""
    return _download(f"{MODULE}/conformance")


@cache
def _download(module: str) -> Path:
    return golang.download(Context(), PINNED, module)
