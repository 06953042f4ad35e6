"""Starts `recorder.py` for each side of a comparison, and keeps the transcripts in folders."""

import gzip
import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from dev.harness.workspace import ROOT
from dev.toolchain.context import Context

RECORDER = Path(__file__).with_name("recorder.py")


def exported(revision):
    """Return the folder of a commit in the cache, which has the commit's files in `tree`."""
    git = ["git", "-C", str(ROOT)]
    words = [*git, "rev-parse", "--verify", "--quiet", f"{revision}^{{commit}}"]
    commit = subprocess.run(words, capture_output=True, text=True, check=False).stdout.strip()
    if not commit:
        sys.exit(f"compare: {revision} is no commit of this repository")
    folder = Context().cache / "compare" / commit
    if not (folder / "tree").exists():
        folder.mkdir(parents=True, exist_ok=True)
        partial = tempfile.mkdtemp(dir=folder)
        archive = subprocess.check_output([*git, "archive", commit])
        subprocess.run(["tar", "-x", "-C", partial], input=archive, check=True)
        try:
            Path(partial).rename(folder / "tree")
        except OSError:  # Another comparison was quicker.
            shutil.rmtree(partial)
    return folder


def file_name(job):
    """Return the name of a job's transcript. It changes with the job, the recorder and Python."""
    return hashlib.sha256((_tools() + json.dumps(job)).encode()).hexdigest()[:24] + ".gz"


@cache
def _tools():
    return RECORDER.read_text() + (ROOT / "requirements-dev.txt").read_text() + sys.version


def read(path):
    return json.loads(gzip.decompress(path.read_bytes()))


def record(jobs, sides, workers):
    """Write the missing transcripts, for all sides at once. A side is a tree and a folder."""
    processes = []
    with tempfile.TemporaryDirectory(prefix="pic-compare-") as scratch:
        try:
            for tree, folder in sides:
                folder.mkdir(exist_ok=True)
                paths = [(job, folder / file_name(job)) for job in jobs]
                missing = [(job, str(path)) for job, path in paths if not path.exists()]
                for worker in range(min(workers, len(missing))):
                    processes.append(_start(tree, missing[worker::workers], scratch))  # noqa: PERF401 - each must be stopped
            if any(it.wait() for it in processes):
                sys.exit("compare: a recorder has failed")
        finally:
            for process in processes:
                process.kill()
                process.wait()


def _start(tree, work, scratch):
    with tempfile.NamedTemporaryFile("w", dir=scratch, delete=False) as file:
        json.dump(work, file)
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": scratch,
        "PIC_RUNTIME_DIR": scratch,
        "PYTHONPATH": str(tree.resolve()),
        "PYTHONHASHSEED": "0",
        "PYTHONUTF8": "1",
    }
    words = [sys.executable, "-P", str(RECORDER), file.name]
    return subprocess.Popen(words, env=environment, stdin=subprocess.DEVNULL)
