"""Defines the errors that pic expects, as one tree, and their exit codes.

PicError
├── SettingsError     2  settings or usage
│   └── ManifestError 2  a file that cannot be read
├── RefusedError      3  a guard refused the changes; nothing was changed
├── LockedError       4  another run holds the stack
├── ClusterError      5  cluster unreachable or incomplete
├── TargetError       5  a target cannot be reached, or refuses
│   ├── PiholeError   5  Pi-hole cannot be reached, or refuses
│   └── PangolinError 5  Pangolin's Integration API cannot be reached, or refuses
├── ForgeError        5  GitHub or GitLab cannot be reached, or refuses
├── EngineError       5  engine or state backend unreachable or unsuitable
├── FailedError       6  some resources failed; the others are deployed
└── InterruptedRunError 1  a signal or the user ended the run; what was done is saved
"""

from collections.abc import Sequence
from enum import Enum

lazy from pic.core.remedies import Remedy


class FailureClass(Enum):
    """Says whether to retry after a failure, and when.

    The values are public: they appear in messages, in the JSON of `pic up` and in logs.

    Attributes:
        INVALID: A retry fails again until someone changes the object or a setting.
        AUTH: A retry fails again until the credentials or permissions change.
        TEMPORARY: Retry soon.
        RATE_LIMITED: Retry after a pause.
    """

    INVALID = "invalid"
    AUTH = "auth"
    TEMPORARY = "temporary"
    RATE_LIMITED = "rateLimited"


# What each exit code means, as --help and the documentation list them. Pipelines act on the codes,
# so the meaning of a code never changes.
EXIT_CODES = {
    0: "done",
    1: "unexpected error; or up or destroy was not confirmed, or a signal stopped the deployment",
    2: "settings or command line are wrong",
    3: "a guard refused",
    4: "another run holds the lock of the stack",
    5: "the cluster, a target, the engine or the state backend is unreachable or incomplete",
    6: "some resources failed",
    7: "there are changes with --expect-no-changes, or drift finds a protection without effect",
    8: "done, but some changes are held until you approve them",
    # Shells return 128 and the number of the signal for a program that SIGINT has ended.
    130: "Ctrl-C stopped any other verb",
}
HELD = 8
INTERRUPTED = 130


class PicError(Exception):
    """An expected error: its text names the problem and the remedy, without a traceback.

    Attributes:
        exit_code: The exit code of the process.
        remedy: The step that the text advises, for code that must know it.
    """

    exit_code = 1

    def __init__(self, *args: object, remedy: Remedy | None = None) -> None:
        self.remedy = remedy
        super().__init__(*args)


class SettingsError(PicError):
    """Invalid settings or usage.

    Attributes:
        problems: One line for each problem, all of them at once.
    """

    exit_code = 2

    def __init__(self, problems: Sequence[str]) -> None:
        self.problems = tuple(problems)
        super().__init__("\n".join(self.problems))


class ManifestError(SettingsError):
    """A manifest file that cannot be read; the text names the file and the line.

    Attributes:
        where: The file and the line, such as `web.yaml:12`.
        problem: What is wrong there.
    """

    def __init__(self, where: str, problem: str) -> None:
        self.where = where
        self.problem = problem
        super().__init__([f"{where}: {problem}"])


class RefusedError(PicError):
    """A guard refused the changes. Nothing was registered or changed.

    Attributes:
        digest: Identifies the refused changes, for an acknowledgement; empty if none helps.
    """

    exit_code = 3

    def __init__(self, message: str, *, digest: str = "", remedy: Remedy | None = None) -> None:
        self.digest = digest
        super().__init__(message, remedy=remedy)


class ClusterError(PicError):
    """The cluster could not be read completely; the text names the scope and a remedy."""

    exit_code = 5


class TargetError(PicError):
    """A target cannot be reached, or refuses; the text names a remedy.

    Attributes:
        kind: Whether to retry.
        retry_after: Seconds to wait before a retry; None if unknown.
    """

    exit_code = 5

    def __init__(
        self,
        message: str,
        *,
        kind: FailureClass = FailureClass.TEMPORARY,
        retry_after: int | None = None,
        remedy: Remedy | None = None,
    ) -> None:
        self.kind = kind
        self.retry_after = retry_after
        super().__init__(message, remedy=remedy)


class PiholeError(TargetError):
    """Pi-hole cannot be reached, or refuses."""


class PangolinError(TargetError):
    """The Integration API of Pangolin cannot be reached, or refuses."""


class DashboardError(PangolinError):
    """The URL leads to Pangolin's dashboard, and not to its API.

    Attributes:
        api_url: Where that dashboard serves the API; empty if it does not.
    """

    def __init__(self, message: str, api_url: str = "") -> None:
        super().__init__(message, kind=FailureClass.INVALID)
        self.api_url = api_url


class ForgeError(PicError):
    """GitHub or GitLab cannot be reached, or refuses."""

    exit_code = 5


class LockedError(PicError):
    """Another run holds the stack; the text names its owner."""

    exit_code = 4


class EngineError(PicError):
    """The engine or its state backend cannot work; the text quotes the engine."""

    exit_code = 5


class FailedError(PicError):
    """Some resources failed; the others are deployed as planned."""

    exit_code = 6


class InterruptedRunError(PicError):
    """A signal, or the user, ended the run; the engine has saved its finished steps."""
