"""Runs inputs with the code of one commit, and writes down all that a user or a server would see.

This file runs as a script, with the tree of that commit on PYTHONPATH. It must therefore work with
every commit that is compared. It knows only pic's command line and version, and the commit's own
test harness. Any change to this file invalidates the cached transcripts.
"""

import asyncio
import contextlib
import datetime as dt
import gc
import gzip
import io
import json
import os
import random
import secrets
import sys
import tempfile
import time
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

# The clocks must stand still before pic is imported, so the functions import what they need.
# ruff: noqa: PLC0415

CHECKOUT = Path(__file__).parents[2]
NOW = 1_767_225_600.0


class Transcript:
    """The `sections` of one input, each a title and a text."""

    def __init__(self, folder):
        self.sections = []
        self.placeholders = {str(folder): "<folder>", os.environ["PYTHONPATH"]: "<tree>"}

    def add(self, title, text):
        self.sections.append([self._stable(title), self._stable(text)])

    def add_resources(self, title, resources):
        # Pulumi's protocol does not keep the order of keys.
        self.add(title, "\n".join(json.dumps(it, sort_keys=True) for it in resources))

    def add_run(self, words, code, out, err):
        self.add(f"pic {' '.join(words)}", f"exit code {code}\n{out}\nstandard error:\n{err}")

    def _stable(self, text):
        for varying, placeholder in self.placeholders.items():
            text = text.replace(varying, placeholder)
        return text


def record_files(job, folder, transcript):
    """Run commands that need only files."""
    from tests.histories import adapter

    for name, text in job["files"].items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    if "scenario" in job:
        from tests.scenarios.test_scenarios import planned

        transcript.add("the plan of the scenario", json.dumps(planned(job["scenario"]), indent=1))
    offline = SimpleNamespace(folder=folder, send=_refuse_request)
    for words in job["commands"]:
        transcript.add_run(words, *adapter.run(words, {}, offline))


def _refuse_request(method, url, *_):
    raise AssertionError(f"a command that needs only files sends {method} {url}")


def record_release(job, folder, transcript):
    """Run commands against the servers and the state that a release has left behind."""
    import pytest

    from pic.cli.main import main
    from tests.support.fakes import use_engine
    from tests.support.released import Recording, released

    with (
        released(CHECKOUT / job["folder"], folder) as world,
        pytest.MonkeyPatch.context() as monkeypatch,
    ):
        for name, url in (("pangolin", world.pangolin.url), ("pihole", world.pihole.url)):
            transcript.placeholders[url.partition("//")[2]] = f"<{name}>"
        transcript.placeholders[world.api.server.partition("//")[2]] = "<cluster>"
        (folder / "snapshot.json").write_text(world.text("snapshot.json"))
        engine = Recording(folder, world.state.outputs, world.state)
        use_engine(monkeypatch, engine)
        environment = {**world.variables, "KUBECONFIG": str(folder / "config")}
        for words in job["commands"]:
            out, err = io.StringIO(), io.StringIO()
            with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
                code = main(words, environment)
            transcript.add_run(words, code, out.getvalue(), err.getvalue())
        if hasattr(engine, "declared"):
            declared = [*engine.declared.register, *engine.declared.resources]
            transcript.add_resources(
                "the declarations", sorted(declared, key=lambda it: it["name"])
            )


@contextlib.contextmanager
def recorded_site(folder, transcript):
    """Yield simulated servers, and record each command that runs against them."""
    from tests.histories import adapter
    from tests.histories.site import CLUSTER_URL, Site

    site, run, requests = Site(folder), adapter.run, []
    send, ask_cluster = site.send, site.ask_cluster

    def noted_send(method, url, body, headers):
        if not url.startswith(CLUSTER_URL):
            requests.append(f"{method} {url} {body.decode()}")
        return send(method, url, body, headers)

    def noted_ask_cluster(method, path, body):
        requests.append(f"{method} {path} {json.dumps(body, sort_keys=True)}")
        return ask_cluster(method, path, body)

    def recorded_run(words, *arguments):
        result = "none, because the run was killed or has crashed", "", ""
        try:
            result = run(words, *arguments)
        finally:
            transcript.add_run(words, *result)
            transcript.add(f"the requests of pic {words[0]}", "\n".join(requests))
            requests.clear()
            if words[0] == "up":
                report = folder / "report.json"
                transcript.add("the report", report.read_text() if report.exists() else "")
                for stack, resources in site.states.items():
                    transcript.add_resources(f"the state of {stack}", resources)
        return result

    site.send, site.ask_cluster = noted_send, noted_ask_cluster
    with patch.object(adapter, "run", recorded_run):
        yield site


def record_cluster(job, folder, transcript):
    """Run steps against simulated servers. A step is a command, or an object for the cluster."""
    with recorded_site(folder, transcript) as site:
        site.cluster.now = dt.datetime.fromisoformat(job["now"])
        for step in job["steps"]:
            if isinstance(step, list):
                site.ask(job["stack"], job["settings"], *step)
            else:
                metadata = step["metadata"]
                key = step["kind"], metadata.get("namespace", ""), metadata["name"]
                site.put(*key, step)["metadata"].update(metadata)


def record_history(job, folder, transcript):
    """Run the steps of a history. A list between the steps is a further command."""
    from tests.histories import replaying
    from tests.histories.world import World

    with recorded_site(folder, transcript) as site:
        world = World(site)
        for step in replaying.from_text(job["steps"]):
            if isinstance(step, list):
                _view(world, step)
            else:
                world.do(step)


def _view(world, words):
    """Run a command that only reads. Its transcript shows how far it got."""
    try:
        world.ask("prod", *words)
    except AssertionError as error:
        # The simulated engine cannot preview single resources. The history can go on without that.
        if "targeted pass" not in str(error):
            raise


RECORDERS = {
    "files": record_files,
    "release": record_release,
    "cluster": record_cluster,
    "history": record_history,
}


class _StoppedDatetime(dt.datetime):
    @classmethod
    def now(cls, tz=None):
        return cls.fromtimestamp(NOW, tz)


def stop_clocks():
    """Let time pass only in `time.sleep`, so that no output depends on the machine's load."""
    real, slept = time.monotonic, [0.0]

    def sleep(seconds):
        slept[0] += seconds

    asyncio.BaseEventLoop.time = lambda _: real()
    time.sleep, time.monotonic, time.time = sleep, lambda: slept[0], lambda: NOW
    dt.datetime = _StoppedDatetime


def fix_version():
    """Leave the hash of the source out of pic's version, which is a part of the state's digest."""
    from pic.core import version

    version.installed_version = lambda *_: f"{version.RELEASE}+00000000"


def record(job):
    """Return the sections of the transcript of one input."""
    seeded = random.Random(0)  # noqa: S311 - it makes the passwords of simulated servers
    secrets.token_bytes = lambda size=None: seeded.randbytes(size or 32)
    with tempfile.TemporaryDirectory(prefix="pic-compare-") as name, contextlib.chdir(name):
        folder = Path(name).resolve()
        transcript = Transcript(folder)
        try:
            RECORDERS[job["kind"]](job, folder, transcript)
        except Exception as error:  # noqa: BLE001 - the comparison reports it
            transcript.add("crash", f"{type(error).__name__}: {error}")
    return transcript.sections


def record_all(jobs_file):
    """Record each job of a file, unless another process has written its transcript meanwhile."""
    stop_clocks()
    fix_version()
    gc.set_threshold(50_000)
    for job, name in json.loads(Path(jobs_file).read_text()):
        path = Path(name)
        if not path.exists():
            partial = path.with_suffix(f".{os.getpid()}")
            partial.write_bytes(gzip.compress(json.dumps(record(job)).encode(), compresslevel=3))
            partial.replace(path)


if __name__ == "__main__":
    record_all(sys.argv[1])
