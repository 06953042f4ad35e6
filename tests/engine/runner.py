"""Runs the jobs that `pic init --ci` wrote, each in a fresh clone, with the secrets they name.

It stands in for the actions of others, and for pip: a job gets the packages of the tests.
"""

import os
import re
import shlex
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from string import Template

import yaml

from dev.workspace import ROOT, Workspace
from tests.support import pipelines
from tests.support.deployed import write_executable
from tests.support.forge import READING, WRITING, FakeForge, commit

REMOTE = "https://github.com/acme/pic"
_SOURCE = ("pic", "plugins", "templates", "deploy/ci", "deploy/backends.txt", "action.yml")
_PROJECT = ("Pulumi.yaml", "__main__.py", "requirements.txt", "stacks/Pulumi.example.yaml")
# A folder in a .pth file brings no .pth files of its own, so pic comes only from install.sh.
PYTHON = f"""#!/bin/sh
"{sys.executable}" "$@" --without-pip && cd "$4"/lib/python*/site-packages || exit
echo "{sysconfig.get_path("purelib")}" > tests.pth
cp "$(dirname "$0")/pip.py" .
"""
PIP = """import pathlib, re, sys
for folder in re.findall("git.file://localhost(.*)@", pathlib.Path(sys.argv[-1]).read_text()):
    pathlib.Path(__file__).with_name("pic.pth").write_text(folder)
"""


class Runner:
    """A repository with a project, and the machine of its jobs.

    Attributes:
        secrets: What is stored on the forge. A job gets only what its file names.
        log: What the last command has printed.
    """

    def __init__(self, workspace: Workspace, forge: FakeForge, temp: Path, remote: str) -> None:
        self.workspace, self.forge, self.temp = workspace, forge, temp
        self.project, self.source, self.log = temp / "project", temp / "source", ""
        self.secrets: dict[str, str] = {}
        write_executable(temp / "bin/python", PYTHON)
        (temp / "bin/pip.py").write_text(PIP)
        for name in (*_SOURCE, *_PROJECT, "pyproject.toml"):
            (self.source / name).parent.mkdir(parents=True, exist_ok=True)
            (shutil.copytree if (ROOT / name).is_dir() else shutil.copy2)(
                ROOT / name, self.source / name
            )
        (self.source / ".gitignore").write_text("__pycache__\n")
        self.pinned = commit(self.source, ".")
        if remote:
            _git(self.source, "remote", "add", "origin", remote)
        self.project.mkdir()

    def init(self, variables: dict[str, str], *flags: str) -> int:
        """Run `pic init --ci` of the source in the project."""
        words = ("init", f"--stack={self.forge.stack}", f"--ci={self.forge.kind}", *flags)
        script = shlex.join((sys.executable, "-m", "pic", *words))
        return self._bash(script, self.project, {**variables, "PYTHONPATH": str(self.source)})

    def job(self, verb: str) -> int:
        """Run a job, give its artifacts to the forge, and return its exit code."""
        self.log, folder = "", Path(tempfile.mkdtemp(dir=self.temp))
        _git(folder, "clone", str(self.project), "clone")
        run = self._github if self.forge.kind == "github" else self._gitlab
        code = run(verb, folder / "clone")
        hidden = [it for name, it in self.secrets.items() if "URL" not in name]
        assert [it for it in (READING, WRITING, *hidden) if it in self.log] == []
        assert list(folder.glob("pic.*/kubeconfig")) == []
        return code

    def _bash(self, script: str, folder: Path, variables: dict[str, str]) -> int:
        machine = self.workspace.tools.environment()
        env = {
            **machine,
            "PATH": f"{self.temp / 'bin'}{os.pathsep}{machine['PATH']}",
            "HOME": str(self.temp),
            "PIC_RUNTIME_DIR": str(self.workspace.path),
            # No job leaves this machine, for credentials or for pic.
            "AWS_EC2_METADATA_DISABLED": "true",
            "GIT_ALLOW_PROTOCOL": "file",
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{self.source}.insteadOf",
            "GIT_CONFIG_VALUE_0": REMOTE,
            **variables,
        }
        unset = [f"-u{name}" for name in self.workspace.environment() if name not in env]
        shell = ("bash", "-eo", "pipefail", "-c", f"cd {shlex.quote(str(folder))}\n{script}")
        result = self.workspace.run("env", *unset, *shell, check=False, env=env)
        self.log += result.stdout
        return result.returncode

    def _github(self, verb: str, clone: Path) -> int:
        files = (yaml.safe_load(it.read_text()) for it in clone.glob(".github/workflows/*.yml"))
        (job,) = (file["jobs"][verb] for file in files if verb in file["jobs"])
        uses = job["steps"][-1]["uses"]
        action = self.source if uses == f"acme/pic@{self.pinned}" else clone / uses
        declared, outputs, code = pipelines.load(action / "action.yml"), clone.parent / "outputs", 0
        context = {**self._context(job, declared["inputs"]), "runner.temp": str(clone.parent)}
        machine = {
            **self.forge.environment(""),
            "RUNNER_TEMP": str(clone.parent),
            "GITHUB_ACTION_PATH": str(action),
            "GITHUB_OUTPUT": str(outputs),
        }
        *steps, upload = declared["runs"]["steps"]
        for step in steps:
            if "run" in step and (code == 0 or "always()" in step.get("if", "")):
                own = {name: _filled(it, context) for name, it in step.get("env", {}).items()}
                code = self._bash(step["run"], clone, machine | own) or code
                pairs = re.findall(r"(\w+)=(.*)", outputs.read_text())
                context |= {f"steps.prepare.outputs.{name}": value for name, value in pairs}
        assert _filled(upload["with"]["name"], context) == f"pic-{verb}-{self.forge.stack}"
        self._upload(*Path(_filled(upload["with"]["path"], context)).iterdir())
        return code

    def _context(self, job: pipelines.Json, declared: pipelines.Json) -> dict[str, str]:
        caller = {
            "inputs.acknowledge || 'reviewed'": "reviewed",
            **{
                f"secrets.{name}": self.secrets.get(name, "")
                for name in re.findall(r"secrets\.(\w+)", str(job))
            },
        }
        writes = job["permissions"].get("pull-requests") == "write"
        inputs = pipelines.with_defaults(declared, job["steps"][-1]["with"])
        return {
            **{f"inputs.{name}": _filled(value, caller) for name, value in inputs.items()},
            "github.token": WRITING if writes else READING,
            "github.event.pull_request.head.repo.full_name != github.repository": "false",
        }

    def _gitlab(self, verb: str, clone: Path) -> int:
        (main,) = pipelines.load(clone / ".gitlab-ci.yml")["include"]
        (include,) = pipelines.load(file := clone / main["local"])["include"]
        remote = f"https://raw.githubusercontent.com/acme/pic/{self.pinned}"
        place = clone / include.get("local", "")
        if "remote" in include:
            place = Path(include["remote"].replace(remote, str(self.source)))
        job = pipelines.gitlab_jobs(place, **include["inputs"])[f"pic-{verb}-{self.forge.stack}"]
        scope = job.get("environment", {}).get("name")
        env = self.forge.environment(WRITING if scope in {"pic-comment", "pic-write"} else READING)
        if scope in {"pic-read", "pic-write"}:
            env |= {name: it for name, it in self.secrets.items() if name in file.read_text()}
            kubeconfig = clone.parent / "variable"
            kubeconfig.write_text(self.secrets[f"KUBECONFIG_{scope.removeprefix('pic-').upper()}"])
            env["KUBECONFIG"] = str(kubeconfig)
        for name, value in job["variables"].items():
            env[name] = Template(value).substitute(CI_MERGE_REQUEST_DIFF_BASE_SHA="HEAD^1")
        script = "\n".join(job["script"])
        code = self._bash(script, clone, {**env, "TMPDIR": str(self.workspace.path)})
        self._upload(*(clone / it for it in job.get("artifacts", {}).get("paths", ())))
        return code

    def _upload(self, *paths: Path) -> None:
        self.forge.files |= {path.name: path.read_bytes() for path in paths if path.exists()}


def _git(folder: Path, *words: str) -> None:
    subprocess.run(["git", "-C", folder, *words], check=True, capture_output=True)


def _filled(text: str, context: dict[str, str]) -> str:
    return re.sub(r"\$\{\{ (.*?) \}\}", lambda it: context[it[1]], text)
