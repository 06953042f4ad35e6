"""Implements `Forge` for a job of GitLab CI."""

from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from functools import partial
from itertools import islice

from pic.forge.gitlab_snapshots import Snapshots
from pic.forge.http import ForgeClient, Json, MissingError, ResponseTooLargeError
from pic.forge.interface import (
    LABEL,
    LONGEST_REPORT,
    REPORT,
    Act,
    Comment,
    PullRequest,
    Report,
    require_variable,
)

DEVELOPER = 30
# How many of the newest pipelines of a merge request may be of its last commit.
RECENT = 10


class GitLab:
    """The project of the job."""

    instead_of_label = ""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.absence = ""
        self._environment = environment
        self._variable = partial(require_variable, environment)
        self._server = self._variable("CI_API_V4_URL")
        self._project = f"projects/{self._variable('CI_PROJECT_ID')}"
        self._requests = f"{self._project}/merge_requests"

    @property
    def _api(self) -> ForgeClient:
        return ForgeClient(self._server, ("PRIVATE-TOKEN", self._variable("PIC_COMMENT_TOKEN")))

    def fetch_bot_user(self) -> str:
        """Return the user of the token."""
        return str(self._api.get("user")["id"])

    def fetch_snapshot(self, stack: str) -> bytes | None:
        """Return the file of the target branch. This needs only the token of the job."""
        found = Snapshots(self._environment, stack).fetch_latest(datetime.now(UTC))
        if isinstance(found, bytes):
            return found
        self.absence = found
        return None

    def share_snapshot(self, stack: str, snapshot: bytes) -> str:
        """Put a snapshot into the package registry."""
        return f"{Snapshots(self._environment, stack).share(snapshot)}\n"

    def fetch_reviewed_pull_requests(self) -> Iterator[PullRequest]:
        """Yield each open merge request into the default branch."""
        for request in self._fetch_merge_requests(state="opened"):
            yield PullRequest(request["iid"], request["sha"])

    def _fetch_merge_requests(self, **query: str) -> Iterator[Json]:
        target_branch = self._variable("CI_DEFAULT_BRANCH")
        return self._api.fetch_items(self._requests, target_branch=target_branch, **query)

    def fetch_report(self, pull: PullRequest, stack: str) -> Report:
        """Return the report of the newest job for the commit."""
        job = next(
            (job for job in self._fetch_jobs(pull) if job["name"] == f"pic-diff-{stack}"), None
        )
        if job is None:
            return Report()
        failed_run = job["web_url"] if job["status"] in {"failed", "canceled"} else ""
        path = f"{self._project}/jobs/{job['id']}/artifacts/{REPORT}"
        try:
            return Report(self._api.send("GET", path, limit=LONGEST_REPORT), failed_run)
        except MissingError, ResponseTooLargeError:
            # A job that the guard failed had a report, and its comment outlasts the artifact.
            expiry = job.get("artifacts_expire_at")
            if expiry and datetime.fromisoformat(expiry) < datetime.now(UTC):
                return Report()
            return Report(b"", failed_run)

    def _fetch_jobs(self, pull: PullRequest) -> Iterator[Json]:
        # The list has the pipelines of all commits, and a push need not start one.
        pipelines = self._api.fetch_items(f"{self._requests}/{pull.number}/pipelines")
        for pipeline in islice(pipelines, RECENT):
            # The pipeline of a fork runs in the fork, and its owner can write any artifact.
            is_ours = f"projects/{pipeline['project_id']}" == self._project
            if is_ours and self._is_for_last_commit(pipeline, pull):
                yield from self._api.fetch_items(f"{self._project}/pipelines/{pipeline['id']}/jobs")

    def _is_for_last_commit(self, pipeline: Json, pull: PullRequest) -> bool:
        if pipeline["ref"] != f"refs/merge-requests/{pull.number}/merge":
            return bool(pipeline["sha"] == pull.commit)
        # A merged-results pipeline runs for a merge of the target branch and the source.
        try:
            merge = self._api.get(f"{self._project}/repository/commits/{pipeline['sha']}")
        except MissingError:
            return False
        return bool(merge["parent_ids"][1:] == [pull.commit])

    def fetch_merged_pull_requests(self, since: datetime) -> Iterator[PullRequest]:
        """Yield the merge requests that were merged into the default branch."""
        for request in self._fetch_merge_requests(state="merged", updated_after=since.isoformat()):
            if request["merged_at"] and datetime.fromisoformat(request["merged_at"]) >= since:
                yield PullRequest(request["iid"], request["sha"])

    def fetch_comments(self, number: int) -> Iterator[Comment]:
        """Yield the comments of a merge request, the oldest first."""
        for note in self._api.fetch_items(f"{self._requests}/{number}/notes", sort="asc"):
            changed = datetime.fromisoformat(note["updated_at"])
            yield Comment(note["id"], note["body"], _parse_act(note, "author"), changed)

    def write_comment(self, number: int, text: str, replacing: Comment | None) -> None:
        """Post a comment, or edit one."""
        notes = f"{self._requests}/{number}/notes"
        if replacing:
            self._api.send("PUT", f"{notes}/{replacing.id}", {"body": text})
        else:
            self._api.send("POST", notes, {"body": text})

    def fetch_label_event(self, number: int) -> Act | None:
        """Return who set the label; None if the merge request does not have it."""
        events = self._api.fetch_items(f"{self._requests}/{number}/resource_label_events")
        ours = [event for event in events if (event["label"] or {}).get("name") == LABEL]
        last = max(ours, key=lambda event: event["id"], default=None)
        return _parse_act(last, "user") if last and last["action"] == "add" else None

    def may_write(self, user: str) -> bool:
        """Say whether a user has at least the role Developer."""
        try:
            member = self._api.get(f"{self._project}/members/all/{user}")
        except MissingError:
            return False
        return bool(member["access_level"] >= DEVELOPER)


def _parse_act(item: Json, role: str) -> Act:
    # A deleted account is null.
    user = item[role]["id"] if item[role] else 0
    return Act(str(user), datetime.fromisoformat(item["created_at"]))
