"""Names the pic that runs: its release, and a digest of its source."""

import hashlib
from functools import cache
from pathlib import Path

# The image and the pipelines run pic without installing it, so no metadata can say this.
RELEASE = "0.2.0"
_PACKAGE = Path(__file__).parents[1]


@cache
def installed_version(package: Path = _PACKAGE) -> str:
    """Return a version such as `0.2.0+1f3a9c2e`, which is the same wherever one commit runs."""
    digest = hashlib.sha256()
    for name in sorted(path.relative_to(package).as_posix() for path in package.rglob("*.py")):
        digest.update(b"\0".join((name.encode(), (package / name).read_bytes(), b"")))
    return f"{RELEASE}+{digest.hexdigest()[:8]}"
