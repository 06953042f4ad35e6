"""Runs a real Gitea on loopback, and takes its jobs as a runner does."""

import base64
import hashlib
import io
import json
import shutil
import signal
import subprocess
import tempfile
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import urllib3

from dev.setup import programs
from tests.support.daemons import as_unprivileged_user, free_port, give, running, until_match
from tests.support.installed import required
from tests.support.waiting import until

Json = dict[str, Any]
REPOSITORY = "/api/v1/repos/acme/apps"
_SETTINGS = """\
WORK_PATH = {folder}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
ROOT_URL = http://127.0.0.1:{port}/
OFFLINE_MODE = true
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 20000
[security]
INSTALL_LOCK = true
DISABLE_WEBHOOKS = true
[cron.update_checker]
ENABLED = false
[mirror]
ENABLED = false
[oauth2]
JWT_SIGNING_ALGORITHM = HS256
[indexer]
ISSUE_INDEXER_TYPE = db
[queue]
TYPE = channel
"""


@dataclass
class Job:
    """A job that the runner has taken, with the context that Gitea gave it."""

    id: str
    context: Json = field(repr=False)


@dataclass
class Gitea:
    """A server with the user acme, and one runner."""

    url: str
    token: str = field(repr=False)
    runner: dict[str, str] = field(default_factory=dict, repr=False)
    taken: dict[tuple[str, str], Job] = field(default_factory=dict, repr=False)

    def send(self, method: str, path: str, body: object, headers: Mapping[str, str]) -> Any:
        data = body if body is None or isinstance(body, bytes) else json.dumps(body)
        answer = urllib3.request(
            method,
            self.url + path,
            body=data,
            headers={"Content-Type": "application/json", "Connection": "close", **headers},
            timeout=60,
        )
        assert answer.status < 300, f"{method} {path}: {answer.status} {answer.data[:300]!r}"
        return answer.json() if answer.data.startswith((b"{", b"[")) else None

    def api(self, method: str, path: str, body: object = None) -> Any:
        return self.send(method, path, body, {"Authorization": f"token {self.token}"})

    def _as_runner(self, call: str, body: Json) -> Any:
        return self.send("POST", f"/api/actions/runner.v1.RunnerService/{call}", body, self.runner)

    def create(self) -> None:
        """Make the repository acme/apps, and register the runner."""
        self.api("POST", "/api/v1/user/repos", {"name": "apps", "private": True})
        token = self.api("POST", f"{REPOSITORY}/actions/runners/registration-token")["token"]
        asked = {"name": "test", "token": token, "labels": ["ubuntu-24.04"]}
        runner = self._as_runner("Register", asked)["runner"]
        self.runner = {"x-runner-uuid": runner["uuid"], "x-runner-token": runner["token"]}

    def git_environment(self) -> dict[str, str]:
        """Return the variables with which git signs in."""
        basic = base64.b64encode(f"acme:{self.token}".encode()).decode()
        return {
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": "http.extraHeader",
            "GIT_CONFIG_VALUE_0": f"Authorization: Basic {basic}",
        }

    def take(self, name: str, commit: str) -> Job:
        """Wait for a job about a commit. Gitea may start a job twice for one workflow_run."""

        def found() -> Job | None:
            if task := self._as_runner("FetchTask", {}).get("task"):
                job = Job(task["id"], task["context"])
                about = job.context["event"].get("workflow_run", {}).get("head_sha")
                self.taken.setdefault((job.context["job"], about or job.context["sha"]), job)
            return self.taken.get((name, commit))

        until(found, f"Gitea starts the job {name}", deadline=90)
        return self.taken[name, commit]

    def finish(self, job: Job, result: str = "SUCCESS") -> None:
        self._as_runner("UpdateTask", {"state": {"id": job.id, "result": f"RESULT_{result}"}})

    def environment(self, job: Job, event: Path) -> dict[str, str]:
        """Write the event of a job, and return the variables that Gitea's runner sets."""
        event.write_text(json.dumps(job.context["event"]))
        names = ("api_url", "repository", "event_name", "ref_name", "base_ref")
        return {
            **{f"GITHUB_{name.upper()}": job.context[name] for name in names},
            **dict.fromkeys(("GITHUB_ACTIONS", "GITEA_ACTIONS"), "true"),
            "GITHUB_EVENT_PATH": str(event),
            "PIC_COMMENT_TOKEN": job.context["token"],
        }

    def upload(self, job: Job, name: str, file: Path) -> None:
        """Store an artifact by the protocol of actions/upload-artifact 4."""
        archive = io.BytesIO()
        with zipfile.ZipFile(archive, "w") as files:
            files.write(file, file.name)
        content = archive.getvalue()
        service = "/twirp/github.actions.results.api.v1.ArtifactService"
        token = {"Authorization": f"Bearer {job.context['gitea_runtime_token']}"}
        ids = {"workflowRunBackendId": job.context["run_id"], "name": name}
        place = self.send("POST", f"{service}/CreateArtifact", {**ids, "version": 4}, token)
        path = place["signedUploadUrl"].removeprefix(self.url)
        self.send("PUT", f"{path}&comp=block", content, {})
        facts = {"size": len(content), "hash": f"sha256:{hashlib.sha256(content).hexdigest()}"}
        self.send("POST", f"{service}/FinalizeArtifact", {**ids, **facts}, token)


@contextmanager
def serving() -> Iterator[Gitea]:
    """Serve an empty repository."""
    program, port = required(programs.gitea), free_port()
    with tempfile.TemporaryDirectory(prefix="pic-gitea-") as name:
        folder = Path(name)
        # Under root, the user of the server may not enter the cache.
        shutil.copy(program, folder / "gitea")
        (folder / "app.ini").write_text(_SETTINGS.format(folder=folder, port=port))
        give(folder)
        command = [
            *as_unprivileged_user(),
            *("env", "-i", f"HOME={folder}", "USER=git", "PATH=/usr/local/bin:/usr/bin:/bin"),
            *(str(folder / "gitea"), "--config", str(folder / "app.ini")),
        ]
        with running([*command, "web"], folder / "log", signal.SIGTERM):
            until_match(r"(Starting new Web server)", folder / "log")
            user = ["admin", "user", "create", "--username=acme", "--email=acme@example.com"]
            options = ["--random-password", "--must-change-password=false", "--access-token"]
            made = subprocess.check_output([*command, *user, *options], cwd=folder, text=True)
            server = Gitea(f"http://127.0.0.1:{port}", made.split()[-1])
            server.create()
            yield server
