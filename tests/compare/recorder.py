"""Runs inputs with the code of one commit, and writes down all that a user or a server would see.

This file runs as a script, with the tree of that commit on PYTHONPATH. It must therefore work with
every commit that is compared. It knows only pic's command line, version and metrics, the function
that plans, and the commit's own test harness.

Any change to this file invalidates the cached transcripts.
"""

import asyncio
import base64
import contextlib
import datetime as dt
import gc
import gzip
import hashlib
import io
import json
import lzma
import os
import random
import re
import secrets
import sys
import tempfile
import time
from functools import partial, partialmethod
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

# The clocks must stand still before pic is imported, so the functions import what they need.
# ruff: noqa: PLC0415

CHECKOUT = Path(__file__).parents[2]
NOW = 1_767_225_600.0
# A string of JSON that follows the name of a secret, or that is the value of a header.
SECRET = re.compile(
    r'("(?:password|pincode|authorization|x-ftl-sid)": ?|"name": ?"[^"]*", ?"value": ?)'
    r'("(?:[^"\\]|\\.)+")',
    re.IGNORECASE,
)
# The watcher's status in a request: Base64 that begins with the magic number of XZ.
STORED_STATUS = re.compile(r"/Td6WFoA[\w+/]+=*")


def masked(text):
    """Replace each secret by a digest, so that another value is still a difference."""

    def digest(match):
        return f'{match[1]}"<secret {hashlib.sha256(match[2].encode()).hexdigest()[:8]}>"'

    return SECRET.sub(digest, text)


def format_metrics(plan, targets):
    """Return the samples that a watcher would serve for a plan, without absent kinds of notice."""
    from pic.watch.status import health, metrics

    watcher = health.Health(targets=targets)
    watcher.record_evaluation(plan, plan.notices)
    return "\n".join(
        f"{sample.name} {sample.labels} {sample.value}"
        for family in metrics.build_families(watcher.values)
        for sample in family.samples
        if sample.value or sample.name != "pic_notices"
    )


def note_plans(transcript):
    """Return a context in which a transcript learns of the last plan of each command."""
    from pic.run import plan_steps

    build_plan = plan_steps.build_plan

    def noted_build_plan(config, *arguments, **keywords):
        plan = build_plan(config, *arguments, **keywords)
        transcript.planned = plan, config.settings.targets
        return plan

    return patch.object(plan_steps, "build_plan", noted_build_plan)


class Transcript:
    """The `sections` of one input, each a title and a text."""

    def __init__(self, folder):
        self.sections = []
        self.planned = None
        self.placeholders = {str(folder): "<folder>", os.environ["PYTHONPATH"]: "<tree>"}

    def add(self, title, text):
        self.sections.append([self._stable(title), self._stable(text)])

    def add_resources(self, title, resources):
        # Pulumi's protocol does not keep the order of keys.
        self.add(title, masked("\n".join(json.dumps(it, sort_keys=True) for it in resources)))

    def add_requests(self, words, requests):
        text = masked("\n".join(requests))
        self.add(f"the requests of {' '.join(words)}", STORED_STATUS.sub("<status>", text))
        for content in dict.fromkeys(STORED_STATUS.findall(text)):
            status = json.loads(lzma.decompress(base64.b64decode(content)))
            self.add("the stored status", json.dumps(status, indent=1, sort_keys=True))
        requests.clear()

    def add_run(self, words, code, out, err):
        self.add(f"pic {' '.join(words)}", f"exit code {code}\n{out}\nstandard error:\n{err}")
        self.add("the metrics", format_metrics(*self.planned) if self.planned else "")
        self.planned = None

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
            sent = [f"{it.method} {it.path} {it.body.decode()}" for it in world.pangolin.log]
            # Here pic has its threads, so its requests to Pangolin have no fixed order.
            sent = sorted(sent) + [f"{it.method} {it.path}" for it in world.pihole.log]
            transcript.add_requests(["pic", words[0]], sent)
            world.pangolin.log.clear()
            world.pihole.log.clear()
        if hasattr(engine, "declared"):
            declared = [*engine.declared.register, *engine.declared.resources]
            transcript.add_resources(
                "the declarations", sorted(declared, key=lambda it: it["name"])
            )


def _site(job, folder):
    """Return a site whose simulators have the fields that the job names, such as a version."""
    from dev.pangolin_api import Pangolin
    from dev.pihole import PiHole
    from tests.histories.site import Site

    fields = dict(job.get("pangolin", {}))
    if "version" in fields:
        fields["version"] = tuple(map(int, fields["version"].split(".")))
    with (
        patch.object(Pangolin, "__init__", partialmethod(Pangolin.__init__, **fields)),
        patch.object(PiHole, "__init__", partialmethod(PiHole.__init__, **job.get("pihole", {}))),
    ):
        return Site(folder)


def _note_requests(site):
    """Let a site keep its `requests`, and answer those that match its `faults` with an error."""
    from dev.pangolin_api.server import Faults
    from tests.histories.site import CLUSTER_URL

    send, ask_cluster, requests = site.send, site.ask_cluster, []
    site.requests, site.faults = requests, Faults()

    def noted_send(method, url, body, headers):
        if url.startswith(CLUSTER_URL):
            return send(method, url, body, headers)
        requests.append(f"{method} {url} {body.decode()}")
        requests.append(f"    with {json.dumps(dict(headers), sort_keys=True)}")
        fault = site.faults.of(method, url)
        if fault is None or fault.effect:
            answer = send(method, url, body, headers)
        if fault:
            answer = fault.status, fault.headers, fault.body
        requests[-1] += f" gets {answer[0]}"
        return answer

    def noted_ask_cluster(method, path, body):
        requests.append(f"{method} {path} {json.dumps(body, sort_keys=True)}")
        return ask_cluster(method, path, body)

    site.send, site.ask_cluster = noted_send, noted_ask_cluster


@contextlib.contextmanager
def recorded_site(job, folder, transcript):
    """Yield simulated servers, and record each command that runs against them."""
    from tests.histories import adapter

    site, run = _site(job, folder), adapter.run
    _note_requests(site)

    def recorded_run(words, *arguments):
        result = "none, because the run was killed or has crashed", "", ""
        try:
            result = run(words, *arguments)
        finally:
            transcript.add_run(words, *result)
            transcript.add_requests(["pic", words[0]], site.requests)
            if words[0] == "up":
                report = folder / "report.json"
                transcript.add("the report", report.read_text() if report.exists() else "")
                for stack, resources in site.states.items():
                    transcript.add_resources(f"the state of {stack}", resources)
        return result

    with patch.object(adapter, "run", recorded_run):
        yield site


def record_cluster(job, folder, transcript):
    """Run steps against simulated servers.

    A step is a command, an object for the cluster, or the name of an action under `do`.
    """
    with recorded_site(job, folder, transcript) as site:
        site.cluster.now = dt.datetime.fromisoformat(job["now"])
        settings = dict(job["settings"])
        actions = _actions(site, job["stack"], settings, transcript)
        for step in job["steps"]:
            if isinstance(step, list):
                site.ask(job["stack"], settings, *step)
            elif "do" in step:
                actions[step["do"]](*step["arguments"], **step["keywords"])
            else:
                metadata = step["metadata"]
                key = step["kind"], metadata.get("namespace", ""), metadata["name"]
                site.put(*key, step)["metadata"].update(metadata)


def _actions(site, stack, settings, transcript):
    """Return what can happen between two commands, by name."""
    from dev.pangolin_api.server import Fault
    from tests.histories import dashboard

    def ask(*request):
        answer = site.server.ask(*request)
        assert answer.status < 300, answer.body

    def approved(words):
        first = site.ask(stack, settings, *words)
        # The last digest stands for all changes.
        for digest in re.findall(r"--acknowledge (\w+)", first.out + first.err)[-1:]:
            site.ask(stack, settings, *words, "--acknowledge", digest)

    def batch(configuration, calls):
        _call_at_once(site, configuration, calls, transcript)
        transcript.add_requests(["the batch"], site.requests)

    return {
        "approved": approved,
        "set": settings.update,
        "delete": site.delete,
        "lose state": site.lose_state,
        "ask": ask,
        "edit": partial(dashboard.edit, site.server),
        "ignore": site.server.ignore,
        "fail": lambda **fields: site.faults.add(Fault("answer", **fields)),
        "heal": site.faults.clear,
        "lines": lambda lines: setattr(site.pihole, "lines", lines),
        "batch": batch,
    }


def _call_at_once(site, configuration, calls, transcript):
    """Call Pi-hole's provider as the real engine does, so that it joins the calls in a batch.

    A call is a host, its address in the state and its new address. Either address may be None.
    """
    from tests.histories import adapter

    sdk, wrapped = adapter.sdk, adapter.wrapped

    def call(provider, host, old, new):
        urn, inputs = f"urn:pulumi:prod::pic::record::{host}", wrapped({"host": host, "ip": new})
        if old is None:
            return provider.create(sdk.CreateRequest(urn, inputs, 0, preview=False))
        known = urn, f"{host}/{'AAAA' if ':' in old else 'A'}", wrapped({"host": host, "ip": old})
        if new is None:
            return provider.delete(sdk.DeleteRequest(*known, 0))
        return provider.update(sdk.UpdateRequest(*known, inputs, 0, [], preview=False))

    async def call_all(provider):
        results = await asyncio.gather(
            *(call(provider, *it) for it in calls), return_exceptions=True
        )
        await provider.cancel()
        return results

    with adapter.connected(site):
        provider = adapter._Provider(adapter.pihole_plugin, site.environment, configuration)  # noqa: SLF001
        results = asyncio.run(call_all(provider._served))  # noqa: SLF001
    errors = (f"{calls[at]}: {it}" for at, it in enumerate(results) if isinstance(it, Exception))
    transcript.add("the errors of the batch", "\n".join(errors))


def record_history(job, folder, transcript):
    """Run the steps of a history. A list between the steps is a further command."""
    from tests.histories import replaying
    from tests.histories.world import World

    with recorded_site(job, folder, transcript) as site:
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
    """Give both commits one version, because it is a part of the state's digest."""
    from pic.core import version

    version.RELEASE = "0.0.0"
    version.installed_version = lambda *_: "0.0.0+00000000"


def record(job):
    """Return the sections of the transcript of one input."""
    seeded = random.Random(0)  # noqa: S311 - it makes the passwords of simulated servers
    secrets.token_bytes = lambda size=None: seeded.randbytes(size or 32)
    secrets.randbelow, secrets.choice = seeded.randrange, seeded.choice
    with tempfile.TemporaryDirectory(prefix="pic-compare-") as name, contextlib.chdir(name):
        folder = Path(name).resolve()
        transcript = Transcript(folder)
        try:
            with note_plans(transcript):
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
            draft = path.with_suffix(f".{os.getpid()}")
            draft.write_bytes(gzip.compress(json.dumps(record(job)).encode(), compresslevel=3))
            draft.replace(path)


if __name__ == "__main__":
    record_all(sys.argv[1])
