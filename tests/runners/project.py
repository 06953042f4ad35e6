"""Keeps a user's repository, with the branch main and the branch of one pull request."""

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path

from tests.runners.machine import Machine
from tests.support.forge import commit

MAIN, BRANCH = "main", "change"
SUBFOLDER = "infra/my pic"
# What the repository of a platform team may have at its root.
OTHER_FILES = {"requirements.txt": "no-such-package==1\n", ".gitignore": "vendor/\n*.whl\n"}


class Project:
    """The repository, as the user and the forge have it."""

    def __init__(self, machine: Machine) -> None:
        self.machine, self.folder = machine, machine.new_folder()
        self.git("init", f"--initial-branch={MAIN}")
        commit(self.folder)

    def init(self, pic: Path, *flags: str, subfolder: str = "", **variables: str) -> None:
        """Run `pic init`, and commit what it has written."""
        folder = self.folder / subfolder
        folder.mkdir(parents=True, exist_ok=True)
        assert self.machine.run([pic, "init", *flags], folder, variables).code == 0
        self.commit()

    def commit(self, manifests: Mapping[str, object] | None = None) -> str:
        """Commit all changes and some more files, and return the commit."""
        for name, body in (manifests or {}).items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(body if isinstance(body, str) else json.dumps(body))
        return commit(self.folder, ".")

    def open_pull_request(self) -> None:
        self.git("switch", "--force-create", BRANCH)

    def merge(self) -> None:
        self.git("switch", "--force-create", MAIN)

    def head(self, branch: str) -> str:
        return self.git("rev-parse", branch)

    def clone(self, branch: str) -> Path:
        """Return a new checkout of a branch. Its `origin/HEAD` names the default branch."""
        clone = self.machine.new_folder() / "apps"
        self.git("clone", f"--branch={branch}", ".", str(clone))
        self.git("-C", str(clone), "remote", "set-head", "origin", MAIN)
        self.git("-C", str(clone), "remote", "set-url", "origin", "https://git.example/acme/apps")
        return clone

    def clone_merged(self) -> Path:
        """Return a checkout of the merge that GitHub makes for a pull request."""
        clone = self.clone(MAIN)
        self.git("-C", str(clone), "switch", "--detach")
        self.git("-C", str(clone), "merge", "--no-ff", "--no-edit", f"origin/{BRANCH}")
        return clone

    def git(self, *words: str) -> str:
        git = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *words]
        done = subprocess.run(
            git,
            cwd=self.folder,
            env=self.machine.variables,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()
