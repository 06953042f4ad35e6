"""Serves the package to the engine. `package/__main__.py` starts it."""

import argparse
from collections.abc import Sequence

from pic.core import lazy_imports
from pic.engine.declare import sdk_internals
from pic.package.provider import PackageServicer
from pic.targets import registry
from pic.targets.base import serving

_FAST_REGISTRATION = "pic.engine.declare.registration.fast_registration"


def main(argv: Sequence[str]) -> None:
    """Serve until the engine ends. It passes its own address, and flags for its log."""
    parser = argparse.ArgumentParser(description="Pulumi starts this plugin by itself.")
    parser.add_argument("engine")
    parser.add_argument("--tracing")
    engine = parser.parse_known_args(argv)[0].engine
    for name in registry.ENTRIES:
        registry.load_target(name)
    # With an SDK that has changed, this module cannot be imported, and no run uses it.
    unused = [_FAST_REGISTRATION] if sdk_internals.find_changed_internals() else []
    lazy_imports.resolve_names(unused)
    serving.run_servicer(
        PackageServicer(serving.read_provider_version(), engine), _ignore_cancellation
    )


async def _ignore_cancellation() -> None:
    """Do nothing: the children's providers make every change, and the engine cancels them."""
