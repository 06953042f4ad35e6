"""Notices between two resyncs that a target stops or resumes answering, or has a new secret."""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from pic.core import credentials
from pic.core.errors import TargetError
from pic.settings.parse import Settings
from pic.targets import registry as targets
from pic.watch.evaluation import TIMEOUTS


@dataclass
class Connections:
    """The ways of a watcher to its targets.

    Attributes:
        silent: The targets that did not answer when they were last asked, each with the reason.
    """

    settings: Settings
    environment: Mapping[str, str]

    def __post_init__(self) -> None:
        """Begin with the secrets as they are now."""
        self.silent: Mapping[str, TargetError] = {}
        self._stamps = self._read_stamps()

    def poll_secret_files(self) -> bool:
        """Say whether the file of a key or password has changed since the last call."""
        before = self._stamps
        self._stamps = self._read_stamps()
        return self._stamps != before

    def ping(self) -> bool:
        """Ask each target whether it is there, and say whether a silent one is back."""
        silent = {}
        for target in targets.load_active_targets(self.settings):
            name = str(target.name)
            try:
                has_asked = target.ping(self.settings, TIMEOUTS)
            except TargetError as error:
                silent[name] = error
            else:
                if not has_asked and name in self.silent:
                    silent[name] = self.silent[name]
        before = self.silent
        self.silent = silent
        return bool(before.keys() - silent.keys())

    def _read_stamps(self) -> list[tuple[int, ...]]:
        variables = credentials.API_KEY, credentials.PIHOLE_PASSWORD
        files = [credentials.get_file_path(variable, self.environment) for variable in variables]
        return [_read_file_stamp(Path(file)) for file in files if file]


def _read_file_stamp(file: Path) -> tuple[int, ...]:
    try:
        # This follows the link that Kubernetes swaps when it updates a mounted Secret.
        status = file.stat()
    except OSError:
        return ()
    return status.st_ino, status.st_size, status.st_mtime_ns
