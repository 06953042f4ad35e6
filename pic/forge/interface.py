"""Defines the interface of a forge. A merge request of GitLab is a pull request here."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Protocol

from pic.core.errors import SettingsError

LABEL = "pic-acknowledged"
REPORT = "comment.md"
SNAPSHOT = "snapshot.json"
# The author of a pull request chooses the size of its artifacts.
LONGEST_REPORT = 1_000_000


@dataclass(frozen=True, slots=True)
class PullRequest:
    """A pull request, and its last commit."""

    number: int
    commit: str


@dataclass(frozen=True, slots=True)
class Report:
    """The result of the review of a commit.

    Attributes:
        content: Its artifact, which the author may have forged; empty if there is none.
        failed_run: The address of the run, if it failed.
        may_be_posted: Whether the review may have posted its report itself, without an artifact.
    """

    content: bytes = b""
    failed_run: str = ""
    may_be_posted: bool = False


@dataclass(frozen=True, slots=True)
class Act:
    """Who did something, and when."""

    user: str
    time: datetime


@dataclass(frozen=True, slots=True)
class Comment:
    """A comment, who wrote it when, and the time of its last change."""

    id: int
    text: str
    written: Act
    changed: datetime


class Forge(Protocol):
    """One repository. Each method raises ForgeError if the forge fails."""

    # Why `fetch_snapshot` returned None, and the remedy, as Markdown.
    absence: str
    # How to acknowledge a change where no label or comment can; otherwise empty.
    instead_of_label: str

    def fetch_bot_user(self) -> str:
        """Return the user that posts the reports."""

    def fetch_snapshot(self, stack: str) -> bytes | None:
        """Return the latest snapshot; None if there is none, it expired, or it is not for us."""

    def share_snapshot(self, stack: str, snapshot: bytes) -> str:
        """Put a snapshot where reviews find it, and return lines for the log, also of a failure."""

    def fetch_reviewed_pull_requests(self) -> Iterator[PullRequest]:
        """Yield the open pull requests whose comments this job keeps up to date."""

    def fetch_report(self, pull: PullRequest, stack: str) -> Report:
        """Return the report of exactly the commit of this pull request."""

    def fetch_merged_pull_requests(self, since: datetime) -> Iterator[PullRequest]:
        """Yield the pull requests that were merged into the branch of this job."""

    def fetch_comments(self, number: int) -> Iterator[Comment]:
        """Yield the comments of a pull request, the oldest first."""

    def write_comment(self, number: int, text: str, replacing: Comment | None) -> None:
        """Post a comment, or edit one."""

    def fetch_label_event(self, number: int) -> Act | None:
        """Return who set the label; None if the pull request does not have it."""

    def may_write(self, user: str) -> bool:
        """Say whether a user has write access now."""


def require_variable(environment: Mapping[str, str], name: str) -> str:
    """Return a variable of the job.

    Raises:
        SettingsError: It is not set.
    """
    if value := environment.get(name, "").strip():
        return value
    raise SettingsError([f"{name} is not set: see docs/pipelines.md for what this job needs"])
