"""Runs the pipelines of a project under gitlab-ci-local. Their rules choose the jobs."""

import json
import os
import re
import shutil
from collections.abc import Mapping
from pathlib import Path

from dev.runners import network
from dev.setup import programs
from tests.runners.machine import Result
from tests.runners.project import BRANCH, MAIN, Project
from tests.runners.source import REPOSITORY, Source
from tests.support.forge import READING, WRITING, FakeForge
from tests.support.installed import required

MERGE_REQUEST = {
    "CI_PIPELINE_SOURCE": "merge_request_event",
    "CI_COMMIT_BRANCH": "",
    "CI_MERGE_REQUEST_SOURCE_PROJECT_ID": "1",
}
WEB = {"CI_PIPELINE_SOURCE": "web"}
_STATE = ".gitlab-ci-local"


def scheduled(description: str) -> dict[str, str]:
    return {"CI_PIPELINE_SOURCE": "schedule", "CI_PIPELINE_SCHEDULE_DESCRIPTION": description}


class GitLabCiLocal:
    """Starts a project's pipelines with the variables that GitLab sets.

    Attributes:
        secrets: The variables of the environments pic-read and pic-write.
        artifacts: The names of the files that the last pipeline has kept.
    """

    def __init__(self, project: Project, source: Source, forge: FakeForge | None = None) -> None:
        self.project, self.source, self.forge = project, source, forge
        self.secrets: dict[str, str] = {}
        self.artifacts: set[str] = set()
        self._kubeconfigs: dict[str, str] = {}

    def store_kubeconfig(self, scope: str, content: str) -> None:
        self._kubeconfigs[f"pic-{scope}"] = content

    def pull_request(self) -> Result:
        self.forge.commit = self.project.head(BRANCH)
        base = {"CI_MERGE_REQUEST_DIFF_BASE_SHA": self.project.git("merge-base", MAIN, BRANCH)}
        return self._pipeline(BRANCH, MERGE_REQUEST | base)

    def comment(self) -> Result:
        return self.schedule("comment")

    def schedule(self, job: str) -> Result:
        return self._pipeline(MAIN, scheduled(f"pic {job}"))

    def approve(self, digest: str) -> Result:
        return self._pipeline(MAIN, WEB | {"PIC_ACKNOWLEDGE": digest})

    def jobs(self, branch: str, variables: Mapping[str, str]) -> set[str]:
        """Return the jobs that the rules choose, and run none."""
        result = self._run(self.project.clone(branch), variables, "--list-csv")
        assert result.code == 0
        return set(re.findall(r"(?m)^(pic-[\w-]+);", result.log))

    def _pipeline(self, branch: str, variables: Mapping[str, str]) -> Result:
        """Run a pipeline. The exit code is that of the job that fails."""
        clone = self.project.clone(branch)
        result = self._run(clone, variables, "--force-shell-executor", "--shell-isolation")
        assert re.search(r" (PASS|FAIL) +pic-", result.log), "no job has run"
        hidden = [it for name, it in self.secrets.items() if "URL" not in name]
        assert not any(it in result.log for it in (READING, WRITING, *hidden)), "a secret is shown"
        self.artifacts = {file.name for file in clone.glob(f"{_STATE}/artifacts/**/*.*")}
        if self.forge:
            artifacts = [it for it in clone.glob(f"{_STATE}/artifacts/*/*") if it.is_file()]
            self.forge.files |= {it.name: it.read_bytes() for it in artifacts}
        if failed := re.search(r" FAIL (\d+) ", result.log):
            return Result(int(failed[1]), result.log)
        return result

    def _run(self, clone: Path, variables: Mapping[str, str], *flags: str) -> Result:
        assert network.is_isolated()
        machine = self.project.machine
        # The program finds a remote include here, and then does not download it.
        remote = f"raw.githubusercontent.com/{REPOSITORY}/{self.source.commit}/templates"
        shutil.copytree(self.source.folder / "templates", clone / _STATE / "includes" / remote)
        given = {"GITLAB_CI": "true", "CI_PROJECT_ID": "1", **variables}
        if self.forge:
            given |= self.forge.environment(READING)
        file = clone.with_name("variables.yml")
        file.write_text(json.dumps(given | self._stored()))
        folders = (machine.variables["PATH"], required(programs.rsync).parent)
        command = [required(programs.node), required(programs.gitlab_ci_local), "--no-color"]
        command += [f"--variables-file={file}", f"--ignore-predefined-vars={','.join(given)}"]
        # tests/deploy checks the schema, which would take half of the time here.
        command += ["--json-schema-validation=false"]
        return machine.run([*command, *flags], clone, {"PATH": os.pathsep.join(map(str, folders))})

    def _stored(self) -> dict[str, object]:
        """Return the secrets, each for the environments that the manual names."""
        stored: dict[str, object] = {
            name: {"values": dict.fromkeys(("pic-read", "pic-write"), it)}
            for name, it in self.secrets.items()
        }
        token = dict.fromkeys(("pic-comment", "pic-write"), WRITING)
        stored["PIC_COMMENT_TOKEN"] = {"values": token}
        stored["KUBECONFIG"] = {"type": "file", "values": self._kubeconfigs}
        return stored
