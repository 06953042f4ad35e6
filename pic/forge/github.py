"""Implements `Forge` for a job of GitHub Actions."""

import io
import json
import zipfile
import zlib
from collections.abc import Iterator, Mapping
from datetime import datetime
from functools import cached_property
from pathlib import Path

from pic.core.errors import ForgeError, SettingsError
from pic.core.json_values import as_map
from pic.forge.http import LARGEST, ForgeClient, Json, MissingError, ResponseTooLargeError
from pic.forge.interface import (
    LABEL,
    LONGEST_REPORT,
    REPORT,
    SNAPSHOT,
    Act,
    Comment,
    PullRequest,
    Report,
    require_variable,
)

# The second is what Gitea calls a push to a pull request.
_OF_PULL_REQUESTS = ("pull_request", "pull_request_sync")
_FAILED = frozenset({"failure", "timed_out", "startup_failure", "cancelled"})


class GitHub:
    """The repository of the job."""

    instead_of_label = ""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.absence = ""
        self._environment = environment
        server = require_variable(environment, "GITHUB_API_URL")
        repository = require_variable(environment, "GITHUB_REPOSITORY")
        token = ("Authorization", f"Bearer {require_variable(environment, 'PIC_COMMENT_TOKEN')}")
        self._api_root = ForgeClient(server, token)
        self._api = ForgeClient(f"{server}/repos/{repository}", token)

    def fetch_bot_user(self) -> str:
        """Return the user of the token that every job gets."""
        return "github-actions[bot]"

    def fetch_snapshot(self, stack: str) -> bytes | None:
        """Return the file of a scheduled run: a pull request can start runs of other events."""
        self.absence = "Run this check again after the first scheduled snapshot."
        run = self._fetch_last_scheduled_run(
            f"pic-snapshot-{stack}.yml"
        ) or self._fetch_last_scheduled_run("pic-snapshot.yml")
        if run is None:
            return None
        content = self._fetch_artifact(run, f"pic-snapshot-{stack}", SNAPSHOT, LARGEST)
        if content is None:
            self.absence = (
                "The last snapshot has expired, or its run wrote none for this stack. Look at the"
                " snapshot workflow: GitHub turns off the schedules of a quiet public repository."
            )
        return content

    def _fetch_last_scheduled_run(self, workflow: str) -> Json | None:
        path = f"actions/workflows/{workflow}/runs"
        try:
            response = self._api.get(path, event="schedule", status="success", per_page=1)
        except MissingError:
            return None
        runs: list[Json] = response["workflow_runs"]
        return runs[0] if runs else None

    def share_snapshot(self, stack: str, snapshot: bytes) -> str:  # noqa: ARG002 - the interface
        """Do nothing: each review can read the artifact of the job."""
        return ""

    @cached_property
    def _event(self) -> Json:
        path = require_variable(self._environment, "GITHUB_EVENT_PATH")
        try:
            return dict(as_map(json.loads(Path(path).read_bytes()), "the event"))
        except (OSError, ValueError) as error:
            raise SettingsError([f"GITHUB_EVENT_PATH names no readable event: {error}"]) from error

    @cached_property
    def _run(self) -> Json:
        run: Json = self._event.get("workflow_run") or {}
        if run.get("event") not in _OF_PULL_REQUESTS:
            raise SettingsError(["pic comment needs the event workflow_run of a pull request"])
        return run

    def fetch_reviewed_pull_requests(self) -> Iterator[PullRequest]:
        """Yield the pull request of the run that has ended, unless it has a newer commit."""
        run = self._run
        # A fork that was deleted is null.
        if not run["head_repository"]:
            return
        head = f"{run['head_repository']['owner']['login']}:{run['head_branch']}"
        for pull in self._api.fetch_items("pulls", state="open", head=head):
            if pull["head"]["sha"] == run["head_sha"]:
                yield PullRequest(pull["number"], run["head_sha"])

    def fetch_own_pull_request(self) -> PullRequest | None:
        """Return the pull request that started this job; None if it has a newer commit by now.

        Raises:
            SettingsError: Another event started the job.
        """
        own = self._event.get("pull_request")
        if not own or self._environment.get("GITHUB_EVENT_NAME") == "pull_request_target":
            raise SettingsError(["a job can post its own report only on the event pull_request"])
        commit = own["head"]["sha"]
        if self._api.get(f"pulls/{own['number']}")["head"]["sha"] != commit:
            return None
        return PullRequest(own["number"], commit)

    def build_own_run_url(self) -> str:
        """Return the address of the page with the log of this job."""
        run = require_variable(self._environment, "GITHUB_RUN_ID")
        return f"{self._event['repository']['html_url']}/actions/runs/{run}"

    def fetch_report(self, pull: PullRequest, stack: str) -> Report:
        """Return the report of the run that has ended."""
        run = self._run
        if pull.commit != run["head_sha"]:
            return Report()
        content = self._fetch_artifact(run, f"pic-diff-{stack}", REPORT, LONGEST_REPORT)
        return Report(content or b"", run["html_url"] if run.get("conclusion") in _FAILED else "")

    def _fetch_artifact(self, run: Json, name: str, file: str, limit: int) -> bytes | None:
        artifacts = self._api.get(f"actions/runs/{run['id']}/artifacts", name=name)["artifacts"]
        if not artifacts or artifacts[0]["expired"]:
            return None
        try:
            path = f"actions/artifacts/{artifacts[0]['id']}/zip"
            return _unpack_file(self._api.send("GET", path, limit=limit), file, limit)
        except MissingError:
            return None

    def fetch_merged_pull_requests(self, since: datetime) -> Iterator[PullRequest]:
        """Yield the pull requests that were merged into the branch of this job."""
        base = require_variable(self._environment, "GITHUB_REF_NAME")
        latest = self._api.fetch_items(
            "pulls", state="closed", base=base, sort="updated", direction="desc"
        )
        for pull in latest:
            if datetime.fromisoformat(pull["updated_at"]) < since:
                return
            if pull["merged_at"] and datetime.fromisoformat(pull["merged_at"]) >= since:
                yield PullRequest(pull["number"], pull["head"]["sha"])

    def fetch_comments(self, number: int) -> Iterator[Comment]:
        """Yield the comments of a pull request, the oldest first."""
        for item in self._api.fetch_items(f"issues/{number}/comments"):
            changed = datetime.fromisoformat(item["updated_at"])
            yield Comment(item["id"], item["body"], _parse_act(item, "user"), changed)

    def write_comment(self, number: int, text: str, replacing: Comment | None) -> None:
        """Post a comment, or edit one."""
        if replacing:
            self._api.send("PATCH", f"issues/comments/{replacing.id}", {"body": text})
        else:
            self._api.send("POST", f"issues/{number}/comments", {"body": text})

    def fetch_label_event(self, number: int) -> Act | None:
        """Return who set the label; None if the pull request does not have it."""
        events = self._api.fetch_items(f"issues/{number}/events")
        ours = [event for event in events if (event.get("label") or {}).get("name") == LABEL]
        last = max(ours, key=lambda event: event["id"], default=None)
        return _parse_act(last, "actor") if last and last["event"] == "labeled" else None

    def may_write(self, user: str) -> bool:
        """Say whether a user may push. The role Triage can set labels, but may not."""
        try:
            access = self._api.get(f"collaborators/{user}/permission")
        except MissingError:
            return False
        return access["permission"] in {"admin", "write"}


def _parse_act(item: Json, role: str) -> Act:
    # A deleted account is null.
    user = item[role]["login"] if item[role] else "ghost"
    return Act(user, datetime.fromisoformat(item["created_at"]))


def _unpack_file(archive: bytes, name: str, limit: int) -> bytes:
    """Read one file in memory, so that no link or path of the archive reaches the disk."""
    try:
        with zipfile.ZipFile(io.BytesIO(archive)) as files, files.open(name) as file:
            content = file.read(limit + 1)
    # An encrypted file and an unknown compression are RuntimeErrors.
    except (zipfile.BadZipFile, zlib.error, KeyError, RuntimeError, EOFError) as error:
        raise ForgeError(f"the artifact has no readable {name}") from error
    if len(content) > limit:
        raise ResponseTooLargeError(f"{name} has more than {limit:,} bytes")
    return content
