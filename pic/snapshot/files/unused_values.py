"""Finds the values files in a chart's folder that `--render helm` does not give to Helm."""

import hashlib
from collections.abc import Iterator, Sequence
from pathlib import Path

from pic.core.errors import ManifestError
from pic.model.files import OutputVisibility, Producer
from pic.model.notices import Ref
from pic.snapshot.files.feeds import CHART, FILE

_READ_BY_HELM = (CHART, "values.yaml", "templates", "charts", "crds")


def of(paths: Sequence[str]) -> Iterator[Producer]:
    """Yield each as an input, which counts if a branch changes it.

    Raises:
        ManifestError: One cannot be read.
    """
    for chart in (it for it in map(Path, paths) if it.is_dir()):
        for file in sorted(chart.rglob("*")):
            name = file.relative_to(chart)
            is_own = name.parts[0] in _READ_BY_HELM or name.parts[0].startswith(".")
            if file.suffix in (".yaml", ".yml") and not is_own and file.is_file():
                yield Producer(
                    Ref(FILE, "", name.as_posix()), _digest(file), OutputVisibility.IMPLIED
                )


def _digest(file: Path) -> str:
    try:
        with file.open("rb") as content:
            return hashlib.file_digest(content, "sha256").hexdigest()
    except OSError as error:
        raise ManifestError(str(file), f"it cannot be read: {error.strerror}") from error
