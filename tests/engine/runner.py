"""Runs the scripts of the action and of the component, with the inputs of the copied pipelines.

It stands in for the actions of others, and for pip: a job gets the packages of the tests.
"""

import os
import re
import shutil
import sys
import sysconfig
from pathlib import Path
from string import Template

from dev.workspace import PASSPHRASE, ROOT
from tests.engine.stage import Stage
from tests.support import pipelines
from tests.support.deployed import write_executable
from tests.support.forge import READING, WRITING, FakeForge, commit

SECRETS = ("KUBECONFIG", "PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE")
# A folder in a .pth file brings no .pth files of its own, so pic comes only from install.sh.
PYTHON = f"""#!/bin/sh
"{sys.executable}" "$@" --without-pip && cd "$4"/lib/python*/site-packages || exit
echo "{sysconfig.get_path("purelib")}" > tests.pth
touch pip.py
"""


class Runner:
    """Runs jobs in a project that has neither pic nor a virtual environment."""

    def __init__(self, stage: Stage, forge: FakeForge, temp: Path) -> None:
        self.stage, self.forge, self.temp = stage, forge, temp
        self.project, self.source, self.log = stage.workspace.path, temp / "source", ""
        write_executable(temp / "python", PYTHON)
        for name in ("pic", ".venv"):
            (self.project / name).unlink()
        for name in ("pic", "deploy/ci"):
            shutil.copytree(ROOT / name, self.source / name, ignore=lambda *_: ["__pycache__"])
        self.pinned = commit(self.source, ".")

    def job(self, verb: str) -> int:
        """Run a job, give its artifacts to the forge, and return its exit code."""
        code = self._github(verb) if self.forge.kind == "github" else self._gitlab(verb)
        assert [it for it in (READING, WRITING, PASSPHRASE) if it in self.log] == []
        assert list(self.temp.glob("pic.*/kubeconfig")) == []
        return code

    def _bash(self, script: str, variables: dict[str, str]) -> int:
        workspace = self.stage.workspace
        path = f"{self.temp}{os.pathsep}{workspace.environment()['PATH']}"
        unset = " ".join(name for name in SECRETS if name not in variables)
        env = {"PATH": path, "GITHUB_ACTIONS": "", "GITHUB_STEP_SUMMARY": "", **variables}
        result = workspace.run(
            "bash", "-eo", "pipefail", "-c", f"unset {unset}\n{script}", check=False, env=env
        )
        self.log += result.stdout
        return result.returncode

    def _github(self, verb: str) -> int:
        job = next(job for name, job in pipelines.jobs().items() if name.endswith(f"/{verb}"))
        context, outputs, code = self._context(job), self.temp / "outputs", 0
        machine = {
            "RUNNER_TEMP": str(self.temp),
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_OUTPUT": str(outputs),
        }
        *steps, upload = pipelines.load(pipelines.ACTION)["runs"]["steps"]
        for step in steps:
            if "run" in step and (code == 0 or "always()" in step.get("if", "")):
                own = {name: _filled(it, context) for name, it in step.get("env", {}).items()}
                code = self._bash(step["run"], self.forge.environment("") | machine | own) or code
                pairs = re.findall(r"(\w+)=(.*)", outputs.read_text())
                context |= {f"steps.prepare.outputs.{name}": value for name, value in pairs}
        assert _filled(upload["with"]["name"], context) == f"pic-{verb}-{self.stage.name}"
        self._upload(*Path(_filled(upload["with"]["path"], context)).iterdir())
        return code

    def _context(self, job: pipelines.Json) -> dict[str, str]:
        workspace = self.stage.workspace
        secrets = {f"secrets.{name}": workspace.environment()[name] for name in SECRETS}
        for access in ("READ", "WRITE"):
            secrets[f"secrets.KUBECONFIG_{access}"] = workspace.kubeconfig.read_text()
        caller = {
            "inputs.acknowledge || 'reviewed'": "reviewed",
            **(secrets if "environment" in job else {}),
        }
        given = {**job["steps"][-1]["with"], "stack": self.stage.name}
        inputs = pipelines.with_defaults(pipelines.load(pipelines.ACTION)["inputs"], given)
        return {
            **{f"inputs.{name}": _filled(value, caller) for name, value in inputs.items()},
            "runner.temp": str(self.temp),
            "github.token": WRITING if "write" in job["permissions"].values() else READING,
        }

    def _gitlab(self, verb: str) -> int:
        stack = self.stage.name
        jobs = pipelines.gitlab_jobs(stack=stack, repository=str(self.source), commit=self.pinned)
        job = jobs[f"pic-{verb}-{stack}"]
        scope = job.get("environment", {}).get("name")
        env = self.forge.environment(WRITING if scope in {"pic-comment", "pic-write"} else READING)
        if scope in {"pic-read", "pic-write"}:
            env |= {name: self.stage.workspace.environment()[name] for name in SECRETS}
        for name, value in job["variables"].items():
            env[name] = Template(value).substitute(CI_MERGE_REQUEST_DIFF_BASE_SHA="HEAD^1")
        code = self._bash("\n".join(job["script"]), {**env, "TMPDIR": str(self.project)})
        self._upload(*(self.project / it for it in job.get("artifacts", {}).get("paths", ())))
        return code

    def _upload(self, *paths: Path) -> None:
        self.forge.files |= {path.name: path.read_bytes() for path in paths if path.exists()}


def _filled(text: str, context: dict[str, str]) -> str:
    return re.sub(r"\$\{\{ (.*?) \}\}", lambda it: context[it[1]], text)
