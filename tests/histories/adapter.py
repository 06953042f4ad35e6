"""Runs the command line of pic in this process.

Only the engine, the sending of a request and the threads are replaced. The providers are those
that the plugins serve.
"""

import contextlib
import functools
import importlib.metadata
import io
import json
from concurrent.futures import Future, ThreadPoolExecutor
from copy import deepcopy
from dataclasses import dataclass
from pathlib import Path
from unittest.mock import patch

from pulumi.provider.experimental import provider as sdk

import pic.engine.drive.inline  # noqa: F401 - or a thread would import it during the first run
from pic.cli.main import main
from pic.cluster import listing
from pic.core import envelope, http, logs, yaml_text
from pic.core.errors import EngineError, PicError
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import AbortedError, Outcome
from pic.pangolin_api import plugin
from pic.pihole import plugin as pihole_plugin
from pic.run import stack_config
from pic.targets.base.partial import PartialError
from pic.targets.base.values import unwrap_values, wrap_values
from pic.watch.inputs.approvals import PendingApprovals
from pic.watch.presence import Presence
from pic.watch.runner import run_report
from tests.histories.applier import Kubernetes, Operation, StepError, finished

PROJECT = "name: pic\nruntime: python\nstackConfigDir: stacks\n"
_PLUGINS = {"pangolin": plugin, "pihole": pihole_plugin}
# tests/compare/recorder.py needs a name that the harness of every commit has.
wrapped = wrap_values


def run(words, environment, site):
    """Run a command line in the folder of a site, and return its exit code and both outputs.

    Args:
        words: Those after `pic`.
        environment: Its variables.
        site: Has the `folder` and the `states`, and answers what is sent.
    """

    def engine_for(stack, environment, *_, **__):
        return _Engine(Path.cwd(), stack, environment, command=None, site=site)

    out, err = io.StringIO(), io.StringIO()
    with (
        contextlib.chdir(site.folder),
        contextlib.redirect_stdout(out),
        contextlib.redirect_stderr(err),
        _own_log(),
        connected(site),
        patch("pic.engine.drive.engine.make_engine", engine_for),
        patch("pic.targets.pihole.provider.provider.Batcher", _Unbatched),
        patch.object(yaml_text, "read_with_lines", _once(yaml_text.read_with_lines)),
        patch.object(yaml_text, "read", _once(yaml_text.read)),
    ):
        code = main(words, environment)
    return code, out.getvalue(), err.getvalue()


@contextlib.contextmanager
def connected(site):
    """Let a site answer all requests, one after the other."""
    with (
        patch.object(http, "send", functools.partial(_send, site)),
        patch.object(http, "make_tls_context", _tls),
        patch("pic.targets.pihole.client.lock.build_lock_path", lambda _: site.folder / "lock"),
        patch.object(ThreadPoolExecutor, "submit", _at_once),
        patch.object(importlib.metadata, "distribution", _distribution),
    ):
        yield


class Watcher:
    """The parts of a watcher that `pic acknowledge` talks to, without its loop."""

    def __init__(self, stack, environment, site):
        config = stack_config.load(site.folder, stack, (), environment)
        transport = listing.connect(config.settings, environment)
        self._presence = Presence(transport, config, lambda *_: None)
        self._approvals = PendingApprovals(transport, config, lambda *_: None)
        self._sending = patch.object(http, "send", functools.partial(_send, site))

    def announce(self):
        with self._sending:
            # The first answer tells it the time of the cluster.
            self._approvals.refresh()
            self._presence.announce("histories")

    def digests(self):
        with self._sending:
            self._approvals.refresh()
        return self._approvals.digests

    def run_ended(self, report, code):
        # A watcher passes --allow-held.
        code = 0 if code == 8 else code
        if not run_report.parse(json.dumps(report), code).temporary:
            with self._sending:
                self._approvals.spend()


class _Unbatched:
    """Gives each call of Pi-hole's provider its own session, since no call may wait for others."""

    def __init__(self, open_hosts, _window):
        self._open = functools.partial(open_hosts, frozenset())

    async def read(self):
        with self._open() as hosts:
            return hosts.read()

    async def apply_edit(self, edit):
        with self._open() as hosts:
            if error := hosts.apply_edits([edit]).get(edit):
                raise error


@contextlib.contextmanager
def _own_log():
    """Keep the handler of a run from outliving it, since other tests read the log."""
    logger = logs._LOGGER  # noqa: SLF001
    before = logger.handlers[:], logger.level, logger.propagate
    try:
        yield
    finally:
        logger.handlers[:], level, logger.propagate = before
        logger.setLevel(level)


class _Installed:
    """A distribution whose version is looked up once; each run asks for it many times."""

    def __init__(self, name):
        self._found = importlib.metadata.Distribution.from_name(name)
        self.version = self._found.version

    def __getattr__(self, name):
        return getattr(self._found, name)


_distribution = functools.cache(_Installed)
_tls = functools.cache(http.make_tls_context)


_READ = {}


def _once(read):
    """Parse each content of a file once: YAML would take a quarter of a run."""

    def cached(path, *arguments):
        key = read, path.read_bytes(), arguments
        if key not in _READ:
            _READ[key] = read(path, *arguments)
        return deepcopy(_READ[key])

    return cached


def _at_once(_pool, function, /, *arguments, **keywords):
    future = Future()
    try:
        future.set_result(function(*arguments, **keywords))
    except Exception as error:  # noqa: BLE001 - the future raises it
        future.set_exception(error)
    return future


def _send(site, _pool, policy, request):
    """Send a request as often as its policy allows, without a pause."""
    for _ in range(1 + policy.timeouts.retries * (request.method in policy.repeated)):
        status, headers, body = site.send(
            request.method, request.url, request.body or b"", request.headers
        )
        if status not in policy.busy:
            break
    content = body if isinstance(body, str) else json.dumps(body)
    return http.Response(status, headers, content.encode())


@dataclass
class _Engine(Engine):
    """Keeps the state in the site, and lets the applier do each operation."""

    site: object = None

    def hold_local_lock(self):
        return contextlib.nullcontext()

    def _read_summary(self):
        state = self.find_state()
        return (state.outputs, state.obstacles) if state else (None, self.read_state().obstacles)

    def _read_checkpoint(self):
        return b""

    def _load_export(self, _content):
        resources = self.site.states.get(self.stack)
        return None if resources is None else {"deployment": {"resources": resources}}

    def create(self):
        self.site.states[self.stack] = []

    def forget_resources(self, urns):
        states = self.site.states
        states[self.stack] = [it for it in states[self.stack] if it["urn"] not in urns]

    def _run_operation(self, operation, *, program, target=None, **_):
        self.site.passes += 1
        self.site.server.luck.is_reading = False
        start = functools.partial(self._start, operation, getattr(program, "variables", {}))
        applier = Operation(self.stack, self.site.states[self.stack], start)
        if operation == "refresh":
            applier.refresh(target)
        else:
            assert target is None, "no stack here is large enough for a targeted pass"
            applier.up(program, is_preview=operation == "preview")
        self.site.check_alive()
        if operation != "preview":
            self.site.states[self.stack] = applier.state
        outcome = Outcome()
        for line in applier.events:
            outcome.add_line(line)
        if applier.error and not outcome.failures:
            if operation == "up" and outcome.steps:
                raise AbortedError(applier.error, outcome)
            raise EngineError(applier.error)
        return outcome

    def _start(self, operation, variables, package, configuration):
        if package == "kubernetes":
            return Kubernetes(self.site.ask_cluster)
        environment = {**self.environment, **variables}
        return _Provider(_PLUGINS[package], environment, configuration, operation)


class _Provider:
    """The provider of a plugin, with plain values and without its pauses."""

    def __init__(self, program, environment, configuration, operation="up"):
        connector = plugin.make_connector

        def without_pauses(environment):
            def connect(server):
                client = connector(environment)(server)
                client.sleep = lambda _: None
                return client

            return connect

        with (
            patch.object(plugin, "make_connector", without_pauses),
            patch.object(plugin.serving, "run_provider") as serve,
            patch.object(plugin.processes, "read_arguments", return_value=(operation,)),
        ):
            program.main(environment)
        (self._served,) = serve.call_args.args
        request = sdk.ConfigureRequest(
            {}, wrap_values(configuration), accept_secrets=True, accept_resources=True
        )
        self._call("configure", request)

    def _call(self, name, request):
        try:
            return finished(getattr(self._served, name)(request))
        except PartialError as error:
            left = error.left.id, unwrap_values(error.left.outputs)
            raise StepError(envelope.pack_error(error.reason), left) from error
        except PicError as error:
            raise StepError(envelope.pack_error(error)) from error

    def check(self, urn, inputs):
        answer = self._call("check", sdk.CheckRequest(urn, {}, wrap_values(inputs), b""))
        return [f"{it.property} {it.reason}" for it in answer.failures]

    def diff(self, old, inputs):
        answer = self._call("diff", sdk.DiffRequest(*_known(old), wrap_values(inputs), []))
        return "replace" if answer.replaces else "update" if answer.changes else ""

    def create(self, urn, inputs):
        answer = self._call("create", sdk.CreateRequest(urn, wrap_values(inputs), 0, preview=False))
        return answer.resource_id, unwrap_values(answer.properties)

    def update(self, old, inputs):
        request = sdk.UpdateRequest(*_known(old), wrap_values(inputs), 0, [], preview=False)
        return unwrap_values(self._call("update", request).properties)

    def read(self, old):
        answer = self._call("read", sdk.ReadRequest(*_known(old), wrap_values(old["inputs"])))
        if not answer.resource_id:
            return None
        return {"outputs": unwrap_values(answer.properties), "inputs": unwrap_values(answer.inputs)}

    def delete(self, old):
        self._call("delete", sdk.DeleteRequest(*_known(old), 0))


def _known(entry):
    return entry["urn"], entry["id"], wrap_values(entry["outputs"])
