"""The places where a history runs on the real engine and API server, one for each way to run.

They have the methods of `tests.histories.site.Site`. The clock cannot be advanced here, and only
requests to Pangolin can be spoiled.
"""

import json
import os
import re
import secrets
import shutil
import signal
import subprocess
from contextlib import ExitStack, contextmanager, suppress
from http.client import HTTPException

from dev.controlplane.api import APPLY, RefusedError
from dev.harness.workspace import bare_workspace, workspace
from pic.report.plans.notice_blocks import OPENS, WOULD
from pic.settings.fields import FIELDS
from pic.settings.stack_file import StackFile
from tests.engine.answers import answer
from tests.engine.component_project import PROJECT, install_package
from tests.engine.stage import APIS, SECONDS, Cluster, Stage
from tests.engine.watcher import WELL, watching
from tests.histories.luck import Luck
from tests.histories.pangolin import Server
from tests.histories.site import Result
from tests.histories.steps import NAMESPACES
from tests.support.admin_api import api_of
from tests.support.waiting import until

_PATHS = APIS | {"Secret": "/api/v1/namespaces/{}/secrets"}
_VERDICTS = {words: it.value for it, words in WOULD.items()} | {OPENS: "weakened"}
_HELD = re.compile(rf"^ +! (\S+) +({'|'.join(_VERDICTS)})", re.MULTILINE)
# Among the errors, only a refusal and a finding offer a digest.
_REFUSAL = re.compile(r'PIC_ACKNOWLEDGE=\w|acknowledge(=|: )"\w')
_PROGRAM = """import json

import pulumi

import pic

with open(f"{pulumi.get_stack()}.json") as file:
    pulumi.export("hosts", pic.Exposure("public", **json.load(file)).hosts)
"""
_OF_PACKAGE = """import json

import pulumi

with open(f"{pulumi.get_stack()}.json") as file:
    inputs = {**json.load(file), "hosts": None}
exposure = pulumi.ComponentResource("pic:index:Exposure", "public", inputs, remote=True)
pulumi.export("hosts", exposure.hosts)
"""


class PicUp:
    """Deploys with `pic up`."""

    PROJECT = "pic"
    reads_access = reports_findings = True
    open_workspace = staticmethod(workspace)

    def __init__(self, plane, folder, server):
        self.plane, self.workspace, self.server = plane, folder, server
        self.cluster, self._prefix = Cluster(api_of(plane)), f"h{secrets.token_hex(4)}"
        self._settings = {
            "clusterId": self.cluster.id,
            "pangolinUrl": server.url,
            # The cluster also has the Ingresses of other tests.
            "namespaces": [self.namespace(it) for it in NAMESPACES],
        }
        self._written = {}
        server.kill = folder.end

    def close(self):
        pass

    def namespace(self, name):
        return f"{self._prefix}-{name}"

    def pause(self, *, seconds):
        """Time passes by itself."""

    def put(self, kind, namespace, name, body):
        body = body | {"metadata": body["metadata"] | {"name": name}}
        path = f"{_PATHS[kind].format(namespace)}/{name}?fieldManager=test&force=true"
        self.cluster.api.request("PATCH", path, json.dumps(body), APPLY)

    def delete(self, kind, namespace, name):
        path = f"{_PATHS[kind].format(namespace)}/{name}"
        if self.cluster.api.has(path):
            self.cluster.api.request("DELETE", path)

    def lose_state(self, stack):
        for path in self._state(stack).parent.glob(f"{stack}.json*"):
            path.unlink()

    def lose_register(self, stack, namespace):
        for name in (it["metadata"]["name"] for it in self.cluster.all("ConfigMap", namespace)):
            # Kubernetes deletes the note of failures with the others, perhaps first.
            with suppress(RefusedError):
                if name.startswith("pic-") and stack in name:
                    self.delete("ConfigMap", namespace, name)

    def _state(self, stack):
        return self.workspace.state / ".pulumi" / "stacks" / self.PROJECT / f"{stack}.json"

    def read_outputs(self, stack):
        content = json.loads(self._state(stack).read_text()) if self._state(stack).exists() else {}
        resources = (content.get("checkpoint", {}).get("latest") or {}).get("resources") or [{}]
        return resources[0].get("outputs", {})

    def _configure(self, stack, settings):
        """Replace the settings in the stack file, which also has the salt of the state."""
        settings, file = self._settings | settings, StackFile(self.workspace.path, stack)
        if settings != self._written.get(stack):
            lines = file.path.read_text().splitlines() if file.path.exists() else ()
            file.path.write_text("".join(f"{it}\n" for it in lines if it.startswith("encryption")))
            file.write_settings(settings)
            self._written[stack] = settings

    def _run(self, *command):
        with self.workspace.start(*command, stderr=subprocess.PIPE) as process:
            out, err = process.communicate(timeout=SECONDS)
        return Result(None if self.server.luck.is_killed else process.returncode, out, err)

    def ask(self, stack, settings, *words):
        self._configure(stack, settings)
        return self._pic(stack, *words)

    def _pic(self, stack, *words):
        return self._run(str(self.workspace.python), "-m", "pic", *words, "--stack", stack)

    def up(self, stack, settings, *, full):
        report = self.workspace.path / "report.json"
        result = self.ask(stack, settings, "up", "--report", str(report), *["--full"] * full)
        if result.code is None:
            return result
        result.outputs = self.read_outputs(stack)
        return result.with_report(json.loads(report.read_text() or "{}"))


class PulumiUp(PicUp):
    """Deploys with a plain `pulumi up`, and with a refresh in place of `--full`."""

    FLAGS, FULL = (), ("--refresh", "--run-program")
    # A run that deletes leaves its findings to the next one.
    reports_findings = False

    def up(self, stack, settings, *, full):
        self._configure(stack, settings)
        if not self._state(stack).exists():
            self.workspace.pulumi("stack", "init", stack, "--no-select")
        words = "up", "--yes", "--skip-preview", "--continue-on-error", "--json", "--stack", stack
        run = self._run(
            *self.workspace.pulumi_command(*words, *(self.FULL if full else self.FLAGS))
        )
        if run.code is None:
            # As `pulumi cancel` would.
            shutil.rmtree(self.workspace.state / ".pulumi" / "locks", ignore_errors=True)
            return Result(None)
        events = answer(run.code, run.out, run.err)
        said, errors = "\n".join([*events.warnings, ""]), "\n".join([*events.complaints, run.err])
        others, title, section = errors.partition("the check of protections has failed")
        code = 0 if run.code == 0 else 3 if _REFUSAL.search(others) else 6
        failed = re.findall(
            r'"resOpFailedEvent":\{"metadata":\{"op":"[\w-]+","urn":"([^"]+)', run.out
        )
        held = [{"host": host, "verdict": _VERDICTS[it]} for host, it in _HELD.findall(said)]
        failures = [{"host": re.split("::|/", urn)[-1]} for urn in failed]
        result = Result(code, said, errors, outputs=self.read_outputs(stack))
        result.leaves_orphans = "UntrackedOrphan" in said
        error = None if failures else title + section
        return result.with_report({"held": held, "failures": failures, "error": error})


class Component(PulumiUp):
    """Deploys a program with a `pic.Exposure` that reads the cluster."""

    PROJECT = "infra"
    reads_access = False
    FLAGS, FULL = (), ("--refresh",)
    open_workspace = staticmethod(bare_workspace)

    def __init__(self, *arguments):
        super().__init__(*arguments)
        (self.workspace.path / "Pulumi.yaml").write_text(PROJECT)
        (self.workspace.path / "__main__.py").write_text(_PROGRAM)
        self._deployed = {}

    def _configure(self, stack, settings):
        names = {it.key: it.attribute for it in FIELDS}
        arguments = {names[key]: it for key, it in (self._settings | settings).items()}
        (self.workspace.path / f"{stack}.json").write_text(json.dumps(arguments))

    def up(self, stack, settings, *, full):
        result = super().up(stack, settings, full=full)
        self._deployed[stack] = settings | {"acknowledge": ""} if result.code == 0 else None
        return result

    def lose_state(self, stack):
        super().lose_state(stack)
        self._deployed[stack] = None

    def ask(self, stack, settings, *words):
        if self._deployed.get(stack) != settings | {"acknowledge": ""}:
            return Result(2, "", "left out: the verbs take the settings of the last deployment")
        return self._pic(stack, *words)


class Package(Component):
    """Deploys a program that has the component from the package, as other languages do."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        install_package(self.workspace)
        (self.workspace.path / "__main__.py").write_text(_OF_PACKAGE)

    def _configure(self, stack, settings):
        (self.workspace.path / f"{stack}.json").write_text(json.dumps(self._settings | settings))


class Watch(PicUp):
    """Keeps a watcher for each stack, which is stopped between the deployments of a history.

    So it decides by what it has in memory whether a run is due. A deployment ends with a failure,
    or when the watcher has found nothing to do three times in a row: the first of these looks may
    have begun before it was stopped, and the second before it had heard of a change.
    """

    reads_access = reports_findings = False

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self._settings["resyncPeriod"] = "1s"
        self._watchers = {}

    def close(self):
        for stack in [*self._watchers]:
            self._end(stack)

    def _end(self, stack):
        if stack in self._watchers:
            ending, watcher, pid = self._watchers.pop(stack)
            with ending, suppress(ProcessLookupError):
                # A stopped process would not see a gentler signal until it runs again.
                if watcher.process.poll() is None:
                    os.kill(pid, signal.SIGKILL)

    def lose_state(self, stack):
        self._end(stack)
        super().lose_state(stack)

    def _configure(self, stack, settings):
        if self._settings | settings != self._written.get(stack):
            self._end(stack)
        super()._configure(stack, settings)

    def _started(self, stack):
        if stack not in self._watchers:
            ending, stage = ExitStack(), Stage(self.plane, self.cluster, self.workspace, stack)
            started = watching(stage, "--no-leader-elect")
            watcher = ending.enter_context(started)
            # Its pid is known only once the supervisor has started it.
            assert watcher.port
            self._watchers[stack] = ending, watcher, watcher.pid
        return self._watchers[stack][1:]

    def up(self, stack, settings, *, full):
        if full:
            return super().up(stack, settings, full=full)
        self._configure(stack, settings)
        watcher, pid = self._started(stack)
        known = len(watcher.lines)
        os.kill(pid, signal.SIGCONT)
        code = self._await_rest(watcher)
        if code == 0:
            os.kill(pid, signal.SIGSTOP)
        else:
            self._end(stack)
        result = Result(
            code, "", "\n".join(watcher.lines[known:]), outputs=self.read_outputs(stack)
        )
        if code is None:
            self.close()  # the kill has ended the watcher of the other stack too
            return result
        # The log names a held change only once.
        luck, self.server.luck = self.server.luck, Luck()
        review = self._pic(stack, "diff", "--output", "json")
        self.server.luck = luck
        result.with_report(json.loads(review.out or "{}"))
        result.failed = frozenset(re.findall(r"resource failed .*? host=(\S+)", result.err))
        return result

    def _await_rest(self, watcher):
        """Return the exit code of a run that fails, or 0 once the watcher rests."""
        seen = []

        def has_ended():
            if self.server.luck.is_killed:
                return True
            with suppress(OSError, HTTPException):
                seen.append(watcher.outcomes)
                since = next(it for it in seen if it["changed"] == seen[-1]["changed"])
                is_idle = (seen[-1] - since)["unchanged"] >= 3
                is_restless = (seen[-1] - seen[0])["changed"] >= 3
                return is_idle or is_restless or seen[-1].keys() - WELL
            return False

        until(has_ended, "the watcher rests, or a run fails", SECONDS, longest_pause=0.2)
        if self.server.luck.is_killed:
            return None
        failures = seen[-1].keys() - WELL
        return 3 if "refused" in failures else 6 if failures else 0


WAYS = {
    "pic up": PicUp,
    "pulumi up": PulumiUp,
    "component": Component,
    "package": Package,
    "watcher": Watch,
}


@contextmanager
def open_site(way, plane, tools):
    kind = WAYS[way]
    with (
        Server() as server,
        kind.open_workspace(tools, plane.kubeconfig, PANGOLIN_API_KEY=server.key) as folder,
    ):
        site = kind(plane, folder, server)
        try:
            yield site
        finally:
            site.close()
