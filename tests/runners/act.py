"""Runs the workflows of a project under act, on this machine and without a container."""

import json
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

import yaml

from dev.runners import network
from dev.setup import programs
from pic.core.version import PYTHON
from tests.runners.machine import Result
from tests.runners.project import BRANCH, MAIN, Project
from tests.runners.source import REPOSITORY, Source
from tests.support.forge import READING, WRITING, FakeForge, Json
from tests.support.installed import required

_FLAGS = (
    *("--platform=ubuntu-24.04=-self-hosted", "--container-daemon-socket=-"),
    *("--no-cache-server", "--cache-server-addr=127.0.0.1", "--artifact-server-addr=127.0.0.1"),
    *("--action-offline-mode", "--use-new-action-cache", "--concurrent-jobs=1"),
)
# As the real one, it fails without its file, or for a version that it does not have.
_SETUP_PYTHON = f"""
version="${{{{ inputs.python-version }}}}"
[ -n "$version" ] || version=$(cat "${{{{ inputs.python-version-file }}}}")
[ "$version" = {PYTHON} ] && echo "$PYTHON_BIN" >> "$GITHUB_PATH"
"""
# The scripts that stand in for the actions of others. act has a checkout of its own.
_ACTIONS = {
    "actions/cache": "true",
    "actions/setup-python": _SETUP_PYTHON,
    "actions/upload-artifact": 'cp -R "${{ inputs.path }}" "$ARTIFACTS/${{ inputs.name }}"',
    "aws-actions/configure-aws-credentials": "false",
    "pulumi/actions": 'echo "$PULUMI_BIN" >> "$GITHUB_PATH"',
}
_INPUTS = ("name", "path", "python-version", "python-version-file")
_REPOSITORY = {"full_name": "acme/apps", "default_branch": MAIN, "html_url": "https://git.example"}


class Act:
    """Starts a project's workflows by the events of GitHub.

    Attributes:
        secrets: What is stored on the forge.
        job: The only job of a workflow that runs; empty for all.
        artifacts: The files that the last run has uploaded.
    """

    def __init__(self, project: Project, source: Source, forge: FakeForge | None = None) -> None:
        self.project, self.source, self.forge = project, source, forge
        self.secrets: dict[str, str] = {}
        self.job = ""
        self.artifacts: list[Path] = []

    def store_kubeconfig(self, scope: str, content: str) -> None:
        self.secrets[f"KUBECONFIG_{scope.upper()}"] = content

    def pull_request(self) -> Result:
        self.forge.commit = self.project.head(BRANCH)
        head = {"ref": BRANCH, "sha": self.forge.commit, "repo": _REPOSITORY}
        pull = {"number": 7, "head": head, "base": {"ref": MAIN, "sha": self.project.head(MAIN)}}
        event = {"action": "synchronize", "number": 7, "pull_request": pull}
        return self._start("pull_request", event, self.project.clone_merged(), "preview")

    def comment(self) -> Result:
        event = json.loads(Path(self.forge.environment()["GITHUB_EVENT_PATH"]).read_text())
        return self._start("workflow_run", event, self.project.clone(MAIN), "comment")

    def schedule(self, job: str) -> Result:
        return self._start("schedule", {}, self.project.clone(MAIN), job)

    def approve(self, digest: str) -> Result:
        event = {"ref": f"refs/heads/{MAIN}", "inputs": {"acknowledge": digest}}
        return self._start("workflow_dispatch", event, self.project.clone(MAIN), "up")

    def _start(self, name: str, event: Json, clone: Path, job: str) -> Result:
        workflows = clone / ".github/workflows"
        # A project with a single workflow has no choice.
        (file,) = list(workflows.glob(f"pic-{job}.yml")) or workflows.iterdir()
        # act knows no permissions.
        token = WRITING if "pull-requests: write" in file.read_text() else READING
        variables = {"GITHUB_API_URL": self.forge.url} if self.forge else {}
        return self.run(name, {**event, "repository": _REPOSITORY}, file, token, variables)

    def run(
        self, name: str, event: Json, workflow: Path, token: str, variables: Mapping[str, str]
    ) -> Result:
        """Run a workflow in its checkout. The exit code is that of the first step that fails."""
        assert network.is_isolated()
        machine = self.project.machine
        folder, clone = machine.new_folder(), workflow.parents[2]
        (folder / "artifacts").mkdir()
        (folder / "event.json").write_text(json.dumps(event))
        (folder / "secrets.yml").write_text(json.dumps({**self.secrets, "GITHUB_TOKEN": token}))
        given = {
            "GITHUB_REPOSITORY": _REPOSITORY["full_name"],
            "ARTIFACTS": folder / "artifacts",
            "PYTHON_BIN": machine.folder / "bin",
            "PULUMI_BIN": machine.tools.bin,
            **variables,
        }
        command = [
            *(required(programs.act), name, f"--workflows={workflow}", *_FLAGS),
            *(f"--eventpath={folder}/event.json", f"--secret-file={folder}/secrets.yml"),
            *(f"--action-cache-path={folder}/runner", f"--job={self.job}"),
            *(f"--env={key}={value}" for key, value in given.items()),
            *(f"--local-repository={it}" for it in self._actions(workflow, folder)),
        ]
        result = machine.run(command, clone)
        assert "***" not in result.log, "act has masked a secret"
        assert re.search("Job (succeeded|failed)", result.log), "no job has run"
        self.artifacts = sorted(folder.glob("artifacts/*/*"))
        if self.forge:
            for path in self.artifacts:
                assert re.fullmatch(rf"pic-[a-z]+-{self.forge.stack}", path.parent.name)
                self.forge.files[path.name] = path.read_bytes()
        if failed := re.search(r"exit status (\d+)", result.log):
            return Result(int(failed[1]), result.log)
        return result

    def _actions(self, workflow: Path, folder: Path) -> Iterator[str]:
        """Yield the folder for each action that act would download."""
        yield f"{REPOSITORY}@{self.source.commit}={self.source.folder}"
        text = workflow.read_text() + (self.source.folder / "action.yml").read_text()
        for name, commit in set(re.findall(r"uses: (\S+)@(\w+)", text)):
            if name in _ACTIONS:
                steps = [{"run": _ACTIONS[name], "shell": "bash"}]
                inputs = {it: {"description": it} for it in _INPUTS}
                action = {"inputs": inputs, "runs": {"using": "composite", "steps": steps}}
                (place := folder / name / commit).mkdir(parents=True)
                (place / "action.yml").write_text(yaml.safe_dump(action))
                yield f"{name}@{commit}={place}"
