"""Serves one pull request on a real socket, by the APIs of GitHub, GitLab and Gitea.

The answers of Gitea are those of 1.25.5, which tests/deploy/test_gitea.py runs.
"""

import io
import json
import re
import subprocess
import threading
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

KINDS = ("github", "gitlab")
BOT, WRITER, READER = "github-actions[bot]", "writer", "reader"
READING, WRITING = "token-that-reads", "token-that-writes"
HUB, LAB = "/repos/acme/apps", "/projects/1"
RUN = "https://forge.example.com/runs/2"
Json = dict[str, Any]


@dataclass
class Refusal:
    """An error with headers and a message, for the next few requests."""

    status: int
    headers: dict[str, str] = field(default_factory=dict)
    message: str = ""
    times: int = 100


@dataclass
class FakeForge:
    """Pull request 7. Each act takes one second of its own clock.

    Attributes:
        planned: The commit of the last review, if it is not the head.
        merge_commit: What a merged-results pipeline of GitLab runs for.
        paid: On GitLab's free tier, the artifacts API answers each job token with 404.
        searches: GitLab looks beyond the newest successful pipeline only from 18.10, if asked to.
        newer_pipeline: Whether a successful pipeline without the snapshot job came after it.
        member: Whether the user of the job is a Developer of the project.
        maintainer: Only a Maintainer deletes files of packages.
        packages: The copies of the snapshot in GitLab's generic package, by their ids.
        commands: The quick actions that GitLab took from notes.
        target: The commit of the target branch. With it, the event is pull_request.
    """

    kind: str
    event: Path
    stack: str
    url: str = ""
    commit: str = "a" * 40
    merged_at: str | None = None
    state: str = "open"
    now: datetime = field(default_factory=lambda: datetime.now(UTC))
    comments: list[Json] = field(default_factory=list)
    labels: list[Json] = field(default_factory=list)
    files: dict[str, bytes] = field(default_factory=dict)
    overrides: dict[str, object] = field(default_factory=dict)
    planned: str = ""
    merge_commit: str = ""
    failed: bool = False
    expired: bool = False
    paid: bool = False
    searches: bool = True
    newer_pipeline: bool = True
    visibility: str = "private"
    member: bool = True
    maintainer: bool = True
    packages: dict[int, bytes] = field(default_factory=dict)
    commands: list[str] = field(default_factory=list)
    refusal: Refusal | None = None
    target: str = ""

    def environment(self, token: str = WRITING) -> dict[str, str]:
        if self.kind == "gitlab":
            return {
                "GITLAB_CI": "true",
                "CI_API_V4_URL": self.url,
                "CI_PROJECT_ID": "1",
                "CI_MERGE_REQUEST_PROJECT_ID": "1",
                "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "main",
                "CI_DEFAULT_BRANCH": "main",
                "CI_JOB_TOKEN": READING,
                "CI_PROJECT_VISIBILITY": self.visibility,
                **({"PIC_COMMENT_TOKEN": token} if token == WRITING else {}),
            }
        run = {
            "id": 2,
            "event": "pull_request",
            "head_sha": self.planned or self.commit,
            "head_branch": "a&b",
            "conclusion": "failure" if self.failed else "success",
            "html_url": RUN,
        }
        fork = {"head_repository": {"owner": {"login": "fork"}}}
        event: Json = {"workflow_run": {**run, **fork}}
        if self.kind == "gitea":
            del run["head_branch"]
            run["event"] = "pull_request_sync" if self.comments else "pull_request"
            event = {"workflow_run": run}
        if self.target:
            pull = {"number": 7, "head": {"sha": run["head_sha"]}, "base": {"sha": self.target}}
            event = {"pull_request": pull, "repository": {"html_url": "https://forge.example.com"}}
        self.event.write_text(json.dumps(event))
        return {
            **({"GITEA_ACTIONS": "true"} if self.kind == "gitea" else {}),
            "GITHUB_ACTIONS": "true",
            "GITHUB_API_URL": self.url,
            "GITHUB_REPOSITORY": "acme/apps",
            "GITHUB_RUN_ID": "2",
            "GITHUB_REF_NAME": "main",
            "GITHUB_EVENT_PATH": str(self.event),
            "PIC_COMMENT_TOKEN": token,
        }

    def tick(self) -> str:
        self.now += timedelta(seconds=1)
        return self.now.isoformat()

    def _act(self, user: str) -> Json:
        return {
            **dict.fromkeys(
                ("user", "author", "actor"), {"id": user, "login": user} if user else None
            ),
            **dict.fromkeys(("created_at", "updated_at"), self.tick()),
        }

    def say(self, user: str, text: str) -> None:
        self.comments.append({"id": len(self.comments), "body": text, **self._act(user)})

    def edit(self, number: int, text: str) -> None:
        self.comments[number].update(body=text, updated_at=self.tick())

    def label(self, user: str, name: str = "pic-acknowledged", *, on: bool = True) -> None:
        kind = {"event": "labeled" if on else "unlabeled", "action": "add" if on else "remove"}
        self.labels.append(
            {"id": len(self.labels), "label": {"name": name}, **kind, **self._act(user)}
        )

    def merge(self) -> None:
        self.state, self.merged_at = "closed", self.tick()

    def _routes(self) -> dict[str, object]:
        """Return the answers: a number is a status, a text the name of a file in the store."""
        times = {"merged_at": self.merged_at, "updated_at": self.now.isoformat()}
        pull = {"number": 7, "iid": 7, "sha": self.commit, "head": {"sha": self.commit}, **times}
        opened, closed = ([pull], []) if self.state == "open" else ([], [pull])
        runs = [{"id": 1}] if "snapshot.json" in self.files else []
        reports = [{"id": 2, "expired": False}] if "comment.md" in self.files else []
        scheduled = f"{HUB}/actions/workflows/pic-snapshot.yml/runs?event=schedule&status=success"
        planned = self.planned or self.commit
        pipeline = {
            "id": 2,
            "project_id": 1,
            "sha": self.merge_commit or planned,
            "ref": f"refs/merge-requests/7/{'merge' if self.merge_commit else 'head'}",
        }
        expiry = datetime.now(UTC) + timedelta(-1 if self.expired else 3)
        job = {
            "id": 2,
            "name": f"pic-diff-{self.stack}",
            "status": "failed" if self.failed else "success",
            "web_url": RUN,
            "artifacts_expire_at": expiry.isoformat() if reports else None,
        }
        return {
            scheduled: {"workflow_runs": runs},
            f"{HUB}/actions/runs/1/artifacts?name=pic-snapshot-{self.stack}": {
                "artifacts": [{"id": 1, "expired": self.expired}]
            },
            f"{HUB}/actions/runs/2/artifacts?name=pic-diff-{self.stack}": {"artifacts": reports},
            f"{HUB}/actions/artifacts/1/zip": "snapshot.json",
            f"{HUB}/actions/artifacts/2/zip": "comment.md",
            f"{HUB}/pulls?state=open&head=fork:a%26b": opened,
            f"{HUB}/pulls/7": pull,
            f"{HUB}/pulls?state=closed&base=main&sort=updated&direction=desc": closed,
            f"{HUB}/issues/7/comments": self.comments,
            f"{HUB}/issues/7/events": [{"event": "merged"}, *self.labels],
            f"{HUB}/collaborators/{WRITER}/permission": {"permission": "write"},
            f"{HUB}/collaborators/{READER}/permission": {"permission": "read"},
            "/user": {"id": BOT},
            f"{LAB}/merge_requests?state=opened&target_branch=main": opened,
            f"{LAB}/merge_requests?state=merged&target_branch=main": closed,
            f"{LAB}/merge_requests/7/pipelines": [pipeline],
            f"{LAB}/repository/commits/{self.merge_commit}": {"parent_ids": ["0" * 40, planned]},
            f"{LAB}/merge_requests/7/notes?sort=asc": self.comments,
            f"{LAB}/merge_requests/7/resource_label_events": [{"label": None}, *self.labels],
            f"{LAB}/pipelines/2/jobs": [job],
            f"{LAB}/jobs/2/artifacts/comment.md": 404 if self.expired else "comment.md",
            f"{LAB}/members/all/{WRITER}": {"access_level": 30},
            f"{LAB}/members/all/{READER}": {"access_level": 20},
        }

    def read(self, address: str) -> object:
        asked = urlsplit(address)
        query = dict(parse_qsl(asked.query))
        if self.kind == "gitea" and (answer := self._of_gitea(asked.path, query)) is not None:
            return answer
        size, page = int(query.get("per_page", 20)), int(query.get("page", 1))
        for route, answer in (*self.overrides.items(), *self._routes().items()):
            path, _, required = route.partition("?")
            if path == asked.path and set(parse_qsl(required)) <= query.items():
                return answer[(page - 1) * size :][:size] if isinstance(answer, list) else answer
        return 404

    def _of_gitea(self, path: str, query: dict[str, str]) -> object:
        """Return the answers that differ from GitHub's; None for the others."""
        if path in self.overrides:
            return self.overrides[path]
        pulls = self._routes()[f"{HUB}/pulls?state=open&head=fork:a%26b"]
        return {
            "/user": {"id": -2, "login": "gitea-actions"},
            f"{HUB}/pulls": pulls if query.get("page", "1") == "1" else [],
            f"{HUB}/issues/7/comments": self.comments,
            f"{HUB}/issues/7/events": 404,
            f"{HUB}/actions/workflows/pic-snapshot.yml/runs": 404,
            f"{HUB}/collaborators/{WRITER}/permission": 403,
        }.get(path)

    def for_job(self, method: str, address: str, body: bytes) -> object:
        """Answer a job token of GitLab, which opens only a few routes."""
        path, query = urlsplit(address).path, dict(parse_qsl(urlsplit(address).query))
        copies = f"{LAB}/packages/5/package_files"
        if path in self.overrides:
            return self.overrides[path]
        if path.startswith(f"{LAB}/jobs/artifacts/"):
            return self._latest_artifact(query) if path.endswith("/main/raw/snapshot.json") else 404
        if path == f"{LAB}/packages/generic/pic-snapshot-{self.stack}/latest/snapshot.json":
            return self._package(method, query, body)
        if path == copies:
            return [{"id": number, "file_name": "snapshot.json"} for number in self.packages]
        if method == "DELETE" and path.startswith(copies):
            if self.maintainer:
                del self.packages[int(path.rpartition("/")[2])]
            return 204 if self.maintainer else 403
        return 401

    def _latest_artifact(self, query: dict[str, str]) -> object:
        searching = self.searches and query.get("search_recent_successful_pipelines") == "true"
        found = query["job"] == f"pic-snapshot-{self.stack}" and "snapshot.json" in self.files
        if not self.paid or not found or self.expired or (self.newer_pipeline and not searching):
            return 404
        return "snapshot.json" if self.member else 403

    def _package(self, method: str, query: dict[str, str], body: bytes) -> object:
        if not self.member and (method == "PUT" or self.visibility == "private"):
            return 403
        newest = max(self.packages, default=0)
        if method == "GET":
            return self.packages.get(newest, 404)
        # An upload adds a file of the same name, and replaces none.
        self.packages[newest + 1] = body
        selected = query.get("select") == "package_file"
        return {"id": newest + 1, "package_id": 5} if selected else {"message": "201 Created"}

    def write(self, method: str, path: str, text: str) -> int:
        if self.kind == "gitlab":
            # GitLab drops carriage returns, then takes lines that begin with a slash. It spares
            # some blocks, which differ between its versions, so this spares none.
            text = text.replace("\r", "").rstrip()
            self.commands += re.findall(r"(?m)^/\w.*", text)
            text = re.sub(r"(?m)^/\w.*\n?", "", text)
        if len(text) > (1_000_000 if self.kind == "gitlab" else 65_536):
            return 422
        notes = f"{LAB}/merge_requests/7/notes"
        parent, _, number = path.rpartition("/")
        if method == "POST" and path in {notes, f"{HUB}/issues/7/comments"}:
            self.say(BOT, text)
            if self.kind == "gitea":
                self.comments[-1]["user"] = {"id": -2, "login": "gitea-actions"}
        elif (method, parent) in {("PUT", notes), ("PATCH", f"{HUB}/issues/comments")}:
            self.edit(int(number), text)
        else:
            return 404
        return 200

    def stored(self, name: str) -> object:
        if self.kind == "gitlab":
            return self.files.get(name, 404)
        archive = io.BytesIO()
        with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as files:
            files.writestr(name, self.files[name])
        return archive.getvalue()


class _Handler(BaseHTTPRequestHandler):
    forge: FakeForge

    def _answer(self) -> object:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = ("Authorization", "PRIVATE-TOKEN", "JOB-TOKEN")
        token = "".join(self.headers.get(name, "") for name in headers).removeprefix("Bearer ")
        if self.path.startswith("/store/"):
            # So every download shows that the token does not follow a redirect.
            return 400 if token else self.forge.stored(self.path.removeprefix("/store/"))
        if (refusal := self.forge.refusal) and refusal.times:
            refusal.times -= 1
            return refusal
        if self.headers.get("JOB-TOKEN") == READING:
            return self.forge.for_job(self.command, self.path, body)
        if self.command == "GET":
            return self.forge.read(self.path) if token in {READING, WRITING} else 401
        text = json.loads(body)["body"]
        return self.forge.write(self.command, self.path, text) if token == WRITING else 403

    def do_GET(self) -> None:
        answer = self._answer()
        if isinstance(answer, Refusal):
            self.send_response(answer.status)
            for header in answer.headers.items():
                self.send_header(*header)
            answer = {"message": answer.message}
        elif isinstance(answer, str):
            self.send_response(302)
            self.send_header("Location", f"/store/{answer}")
        else:
            self.send_response(answer if isinstance(answer, int) else 200)
        self.end_headers()
        if not isinstance(answer, int | str):
            self.wfile.write(answer if isinstance(answer, bytes) else json.dumps(answer).encode())

    do_POST = do_DELETE = do_PUT = do_PATCH = do_GET  # noqa: N815 - the names that the server calls

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def serving(kind: str, folder: Path, stack: str = "prod") -> Iterator[FakeForge]:
    forge = FakeForge(kind, folder / "event.json", stack)
    with HTTPServer(("127.0.0.1", 0), type("Handler", (_Handler,), {"forge": forge})) as server:
        forge.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.005,), daemon=True).start()
        try:
            yield forge
        finally:
            server.shutdown()


def commit(folder: Path, *paths: str) -> str:
    """Commit these paths of a folder, and return the commit."""
    settings = ("user.name=Test", "user.email=test@example.com")
    git = ["git", "-C", str(folder), *(word for it in settings for word in ("-c", it))]
    for words in (["init"], ["add", *paths], ["commit", "--allow-empty", "-m", "Change"]):
        subprocess.run([*git, *words], check=True, capture_output=True)
    return subprocess.check_output([*git, "rev-parse", "HEAD"], text=True).strip()
