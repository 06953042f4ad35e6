"""Implements `Forge` for a job of GitLab CI."""

from collections.abc import Iterator, Mapping
from datetime import datetime
from functools import partial
from urllib.parse import quote

from pic.forge.http import Client, Json, MissingError, TooLargeError
from pic.forge.interface import (
    LABEL,
    LONGEST_REPORT,
    REPORT,
    SNAPSHOT,
    Act,
    Comment,
    PullRequest,
    variable,
)

DEVELOPER = 30


class GitLab:
    """The project of the job."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._variable = partial(variable, environment)
        self._server = self._variable("CI_API_V4_URL")
        self._project = f"projects/{self._variable('CI_PROJECT_ID')}"
        self._requests = f"{self._project}/merge_requests"

    @property
    def _api(self) -> Client:
        return Client(self._server, ("PRIVATE-TOKEN", self._variable("PIC_COMMENT_TOKEN")))

    def bot(self) -> str:
        """Return the user of the token."""
        return str(self._api.get("user")["id"])

    def snapshot(self, stack: str) -> bytes | None:
        """Return the file of the target branch. This needs only the token of the job."""
        api = Client(self._server, ("JOB-TOKEN", self._variable("CI_JOB_TOKEN")))
        project = self._variable("CI_MERGE_REQUEST_PROJECT_ID")
        ref = quote(self._variable("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"), safe="")
        path = f"projects/{project}/jobs/artifacts/{ref}/raw/{SNAPSHOT}?job=pic-snapshot-{stack}"
        try:
            return api.send("GET", path)
        except MissingError:
            return None

    def reports(self, stack: str) -> Iterator[tuple[PullRequest, bytes]]:
        """Yield the report of each open merge request into the default branch."""
        for request in self._listed(state="opened"):
            if report := self._report(request["iid"], stack):
                yield PullRequest(request["iid"], request["sha"]), report

    def _listed(self, **query: str) -> Iterator[Json]:
        target = self._variable("CI_DEFAULT_BRANCH")
        return self._api.items(self._requests, target_branch=target, **query)

    def _report(self, number: int, stack: str) -> bytes:
        pipeline = next(self._api.items(f"{self._requests}/{number}/pipelines"), None)
        # The pipeline of a fork runs in the fork, and its owner can write any artifact.
        if pipeline is None or f"projects/{pipeline['project_id']}" != self._project:
            return b""
        jobs = self._api.items(f"{self._project}/pipelines/{pipeline['id']}/jobs")
        job = next((job for job in jobs if job["name"] == f"pic-diff-{stack}"), None)
        if job is None:
            return b""
        path = f"{self._project}/jobs/{job['id']}/artifacts/{REPORT}"
        try:
            return self._api.send("GET", path, limit=LONGEST_REPORT)
        except (MissingError, TooLargeError):
            # One merge request must not stop the comments of the others.
            return b""

    def merged(self, since: datetime) -> Iterator[PullRequest]:
        """Yield what was merged into the default branch."""
        for request in self._listed(state="merged", updated_after=since.isoformat()):
            if request["merged_at"] and datetime.fromisoformat(request["merged_at"]) >= since:
                yield PullRequest(request["iid"], request["sha"])

    def comments(self, number: int) -> Iterator[Comment]:
        """Yield the comments of a merge request, the oldest first."""
        for note in self._api.items(f"{self._requests}/{number}/notes", sort="asc"):
            changed = datetime.fromisoformat(note["updated_at"])
            yield Comment(note["id"], note["body"], _act(note, "author"), changed)

    def write(self, number: int, text: str, replacing: Comment | None) -> None:
        """Post a comment, or edit one."""
        notes = f"{self._requests}/{number}/notes"
        if replacing:
            self._api.send("PUT", f"{notes}/{replacing.id}", {"body": text})
        else:
            self._api.send("POST", notes, {"body": text})

    def labelled(self, number: int) -> Act | None:
        """Return who set the label; None if the merge request does not have it."""
        events = self._api.items(f"{self._requests}/{number}/resource_label_events")
        ours = [event for event in events if (event["label"] or {}).get("name") == LABEL]
        last = max(ours, key=lambda event: event["id"], default=None)
        return _act(last, "user") if last and last["action"] == "add" else None

    def may_write(self, user: str) -> bool:
        """Say whether a user has at least the role Developer."""
        try:
            member = self._api.get(f"{self._project}/members/all/{user}")
        except MissingError:
            return False
        return bool(member["access_level"] >= DEVELOPER)


def _act(item: Json, role: str) -> Act:
    # A deleted account is null.
    user = item[role]["id"] if item[role] else 0
    return Act(str(user), datetime.fromisoformat(item["created_at"]))
