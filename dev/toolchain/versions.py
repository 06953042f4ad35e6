"""Names the versions that this checkout is developed with; the lock file pins the SDKs."""

import re

PULUMI = "3.281.0"  # the newest that the tests can build from Go modules
PULUMI_MINIMUM = (3, 227)  # the first whose CLI has all that the tests use
KUBERNETES = "1.37.3"  # from Go modules
PACKAGED_KUBERNETES = "1.34"  # the newest of conda-forge
KUBERNETES_PLUGIN = "4.25.0"  # the newest Go module; the SDK requests exactly this version


def parse_version(text: str) -> tuple[int, ...]:
    """Return the major and minor number of the first version in a text; empty if it has none."""
    match = re.search(r"(\d+)\.(\d+)", text)
    return tuple(map(int, match.groups())) if match else ()
