"""Compares the time of `pic diff --offline` with that of `pic plan --offline` of one side."""

import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from tabulate import tabulate

from bench.errors import BenchError

HOSTS, ROUNDS, GOAL = 1_000, 5, 2.2
PLAN = "plan of the branch"
_FILES = ("--offline", "--stack", "bench", "--manifests", "apps")
COMMANDS = {
    PLAN: ("plan", *_FILES),
    "review, base in a folder": ("diff", *_FILES, "--base", "../base"),
    "review, base in git": ("diff", *_FILES, "--base", "HEAD^1"),
}
_PROJECT = "name: pic\nruntime: python\nstackConfigDir: stacks\n"
_STACK = """config:
  pic:targets: [pangolin-api]
  pic:pangolinUrl: https://api.example.com
  pic:pangolinOrg: home
  pic:defaultTunnel: home
"""
_APP = """apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {name}
  namespace: {namespace}
  annotations:
    pangolin.ingress.k8s.io/sso: "{login}"
spec:
  ingressClassName: pangolin
  rules:
    - host: {name}.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {name}
                port:
                  name: http
---
apiVersion: v1
kind: Service
metadata:
  name: {name}
  namespace: {namespace}
spec:
  ports:
    - name: http
      port: 80
"""


class Run(NamedTuple):
    """The times and the output of a command."""

    seconds: float
    cpu_seconds: float
    output: str


def make_repository(folder: Path, hosts: int) -> Path:
    """Return a new repository whose last commit removes one host, opens one and adds one."""
    repository = folder / "repository"
    apps = repository / "apps"
    for side in (folder / "base", apps):
        side.mkdir(parents=True)
        for number in range(hosts):
            _write_app(side, number)
    (repository / "Pulumi.yaml").write_text(_PROJECT)
    (repository / "stacks").mkdir()
    (repository / "stacks" / "Pulumi.bench.yaml").write_text(_STACK)
    _run(repository, "git", "init")
    _commit(repository)
    (apps / "app-0.yaml").unlink()
    _write_app(apps, 1, login="false")
    _write_app(apps, hosts)
    _commit(repository)
    return repository


def _write_app(folder: Path, number: int, login: str = "true") -> None:
    text = _APP.format(name=f"app-{number}", namespace=f"team-{number % 50}", login=login)
    (folder / f"app-{number}.yaml").write_text(text)


def _commit(repository: Path) -> None:
    author = "-c", "user.name=bench", "-c", "user.email=bench@example.com"
    _run(repository, "git", "add", ".")
    _run(repository, "git", *author, "commit", "--message", "Change the apps")


def run_pic(repository: Path, *words: str) -> Run:
    """Run the pic of this checkout in a process of its own."""
    return _run(repository, sys.executable, "-m", "pic", *words)


def _run(folder: Path, *command: str) -> Run:
    # The user's own settings of git and pic must not count.
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(Path(__file__).parent.parent)}
    began, used = time.perf_counter(), _cpu_of_children()
    process = subprocess.run(
        command, cwd=folder, env=environment, check=False, capture_output=True, text=True
    )
    if process.returncode:
        raise BenchError(f"{' '.join(command)} ended with {process.returncode}:\n{process.stderr}")
    return Run(time.perf_counter() - began, _cpu_of_children() - used, process.stdout)


def _cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def main() -> None:
    """Print the best round of each command. The commands take turns."""
    runs: dict[str, list[Run]] = {name: [] for name in COMMANDS}
    with tempfile.TemporaryDirectory(prefix="pic-bench-") as folder:
        repository = make_repository(Path(folder), HOSTS)
        for _ in range(ROUNDS):
            for name, words in COMMANDS.items():
                runs[name].append(run_pic(repository, *words))
    wall = {name: min(it.seconds for it in runs[name]) for name in COMMANDS}
    cpu = {name: min(it.cpu_seconds for it in runs[name]) for name in COMMANDS}
    rows = [(it, wall[it], wall[it] / wall[PLAN], cpu[it], cpu[it] / cpu[PLAN]) for it in COMMANDS]
    print(f"\nOffline commands with {HOSTS:,} hosts; the goal is a ratio of at most {GOAL}:")
    print(tabulate(rows, ("command", "seconds", "ratio", "CPU seconds", "ratio"), floatfmt=".2f"))


if __name__ == "__main__":
    main()
