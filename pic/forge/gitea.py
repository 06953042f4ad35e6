"""Implements `Forge` for a job of Gitea or Forgejo, which run the workflows of GitHub.

A review posts its own report there, because the action that uploads artifacts refuses these
servers. That is safe only because no comment acknowledges anything.
"""

from collections.abc import Iterator, Mapping
from datetime import datetime
from itertools import count
from pathlib import Path

from pic.core.errors import ForgeError, SettingsError
from pic.core.json_values import as_str
from pic.forge.github import GitHub
from pic.forge.http import DeniedError, Json, MissingError
from pic.forge.interface import LONGEST_REPORT, REPORT, Act, Comment, PullRequest, Report
from pic.snapshot.loose import get_map

NO_SNAPSHOT = "On Gitea and Forgejo, a review cannot read a snapshot."
NO_ACKNOWLEDGEMENT = (
    "On Gitea and Forgejo, no label or comment can approve a change, because pic cannot verify"
    ' who has write access. Start the job "up" by hand, with the digest in its input acknowledge.'
)
NO_ENVIRONMENTS = (
    "Gitea and Forgejo ignore the environment of a job, so whoever may push can read all secrets."
)
LIMITS = f"{NO_SNAPSHOT}\n{NO_ACKNOWLEDGEMENT}\n{NO_ENVIRONMENTS} See pic help pipelines#gitea"
# The id of gitea-actions and of forgejo-actions. Anybody could register the other server's name.
_ACTIONS_USER = "-2"


def is_gitea_job(environment: Mapping[str, str]) -> bool:
    """Say whether this is a job of Gitea or Forgejo. Their runners set GITHUB_ACTIONS too."""
    named = environment.get("GITEA_ACTIONS") or environment.get("FORGEJO_ACTIONS")
    return bool(named) or environment.get("GITHUB_API_URL", "").rstrip("/").endswith("/api/v1")


class Gitea(GitHub):
    """The repository of the job."""

    instead_of_label = NO_ACKNOWLEDGEMENT

    def fetch_bot_user(self) -> str:
        """Return the id of the token's user."""
        try:
            return str(self._api_root.get("user")["id"])
        except DeniedError, MissingError:
            return _ACTIONS_USER

    def fetch_snapshot(self, stack: str) -> bytes | None:  # noqa: ARG002 - the interface
        """Return nothing: the token of a job may not list runs."""
        self.absence = NO_SNAPSHOT
        return None

    def get_base_commit(self) -> str:
        """Return the last commit of the target branch; empty outside of a pull request."""
        return as_str(get_map(self._event, "pull_request", "base").get("sha"))

    def fetch_reviewed_pull_requests(self) -> Iterator[PullRequest]:
        """Yield the open pull requests that still have the commit of the review."""
        own = self._event.get("pull_request")
        commit = as_str(get_map(own, "head").get("sha") if own else self._run.get("head_sha"))
        if not commit:
            raise SettingsError(["the event of this job names no commit of a pull request"])
        for pull in self._fetch_open_pull_requests():
            if pull["head"]["sha"] == commit and (not own or pull["number"] == own.get("number")):
                yield PullRequest(pull["number"], commit)

    def _fetch_open_pull_requests(self) -> Iterator[Json]:
        # The server chooses the size of a page, so only an empty one is the end.
        for page in count(1):
            if not (pulls := self._api.get("pulls", state="open", limit=50, page=page)):
                return
            yield from pulls

    def fetch_report(self, pull: PullRequest, stack: str) -> Report:
        """Return the report that this job has written, or else that of the run that has ended."""
        if not self._event.get("pull_request"):
            report = super().fetch_report(pull, stack)
            return Report(report.content, report.failed_run, may_be_posted=True)
        try:
            with Path(self._environment.get("PIC_INPUT_OUT", ""), REPORT).open("rb") as file:
                return Report(file.read(LONGEST_REPORT))
        except OSError:
            return Report(failed_run=self.build_own_run_url())

    def build_own_run_url(self) -> str:
        """Return the address of the list of runs."""
        return f"{as_str(get_map(self._event, 'repository').get('html_url'))}/actions"

    def fetch_comments(self, number: int) -> Iterator[Comment]:
        """Yield the comments of a pull request, the oldest first. This list has no pages."""
        for item in self._api.get(f"issues/{number}/comments"):
            written = Act(
                str(get_map(item, "user").get("id")), datetime.fromisoformat(item["created_at"])
            )
            changed = datetime.fromisoformat(item["updated_at"])
            yield Comment(item["id"], item["body"], written, changed)

    def fetch_merged_pull_requests(self, since: datetime) -> Iterator[PullRequest]:  # noqa: ARG002 - the interface
        """Refuse, so that no pull request acknowledges anything.

        Raises:
            ForgeError: Always.
        """
        raise ForgeError(NO_ACKNOWLEDGEMENT)
