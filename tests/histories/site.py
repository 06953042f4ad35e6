"""The place where a history runs in this process: a cluster, Pangolin, Pi-hole and the states.

The tests of the real engine have a site with the same methods.
"""

import io
import json
import re
from contextlib import contextmanager
from dataclasses import dataclass, field
from email.utils import format_datetime
from unittest.mock import patch

from dev.pangolin_api.messages import Request
from pic.run import stack_config, watched_run
from tests.histories import adapter, cluster
from tests.histories.luck import Killed
from tests.histories.pangolin import Server
from tests.histories.pihole import Records
from tests.support.api import kubeconfig

# Nothing listens there: no request leaves this process.
CLUSTER_URL, PANGOLIN_URL = "http://127.0.0.1:1", "http://127.0.0.1:2"
PIHOLE_URL = "https://127.0.0.1:3"
# The same Pangolin, at the address of its dashboard.
DASHBOARD_URL = "http://localhost:4"

_CHECK_FAILED = "the check of protections has failed"
LOST = "has lost access without its replacement"


@dataclass
class Result:
    """How a run has ended.

    Attributes:
        code: The exit code of pic; None if the run was killed.
        held: The verdicts that wait, by host.
        failed: The hosts whose change has failed.
        outputs: The outputs of the stack after a deployment.
        leaves_orphans: Whether it says that it leaves what its state does not have.
        report: Its JSON.
    """

    code: int | None
    out: str = ""
    err: str = ""
    held: dict = field(default_factory=dict)
    failed: frozenset = frozenset()
    outputs: dict = field(default_factory=dict)
    leaves_orphans: bool = False
    report: dict = field(default_factory=dict)

    @property
    def findings(self):
        """The host and the label of each finding of its check of protections, accepted or not."""
        return [(it["host"], it["finding"]) for it in self.report.get("findings", ())]

    def undo_acceptances(self, document):
        """End as a run or a status with that JSON would if nothing were accepted."""
        if self.code in (0, 8) and any("accepted" in it for it in document.get("findings", ())):
            self.code, self.report = 6, self.report | {"error": _CHECK_FAILED}

    @property
    def deploy_code(self):
        """The exit code of the deployment alone, which the watcher's runs end with."""
        is_check = (self.report.get("error") or "").startswith(_CHECK_FAILED)
        if self.code == 6 and is_check:
            return 8 if self.held else 0
        return self.code

    @property
    def is_deployed(self):
        """Whether it has deployed all that it could, whatever its check has found afterwards."""
        return self.deploy_code in (0, 8)

    @property
    def would_remove_all(self):
        """Whether it is refused for that reason."""
        return self.code == 3 and "would be removed" in self.out + self.err

    @property
    def reasons(self):
        """The reasons of its warnings."""
        return re.findall(r"^ *! .*? {2,}([A-Z]\w+)", self.out + self.err, re.MULTILINE)

    def warnings(self, host, *reasons):
        """Return the messages of the printed warnings about a host that have such a reason."""
        heading = rf"! {re.escape(host)} +(?:{'|'.join(reasons)})\b.*\n"
        return re.findall(rf"{heading} +(.*)", self.out + self.err)

    def meanwhile(self, host):
        """Return the printed lines that say what becomes of a host while its removal is held."""
        block = rf"! {re.escape(host)} +would be removed\n((?: {{6}}.*\n)*)"
        lines = "".join(re.findall(block, self.out + self.err)).splitlines()
        return [it.strip() for it in lines if it.strip().startswith("For now")]

    def with_report(self, report):
        """Add what `pic up --report` has written."""
        self.report = report
        for it in report.get("held", ()):
            self.held.setdefault(it["host"], set()).add(it["verdict"])
        self.failed = frozenset(it["host"] for it in report.get("failures", ()))
        return self


class Site:
    """Runs pic with the thin applier.

    Attributes:
        note: Gets a line for each write to the cluster.
        wrote: Is called after each write of a PangolinResource or a DNS record.
        passes: How often the engine has run.
        report: What the last `pic up` has written with `--report`.
    """

    def __init__(self, folder):
        self.folder, self.states, self.note = folder, {}, lambda _: None
        self.passes, self.report = 0, {}
        self.cluster, self.server = cluster.Cluster(), Server()
        self.pihole, self.wrote = Records(), lambda: None
        self.put, self.delete = self.cluster.put, self.cluster.delete
        self.settings = {"clusterId": cluster.ID, "pangolinUrl": PANGOLIN_URL}
        (folder / "stacks").mkdir(exist_ok=True)
        (folder / "Pulumi.yaml").write_text(adapter.PROJECT)
        (folder / "config").write_text(json.dumps(kubeconfig(CLUSTER_URL)))
        self.environment = {
            "KUBECONFIG": str(folder / "config"),
            "PANGOLIN_API_KEY": self.server.key,
            "PIHOLE_PASSWORD": self.pihole.password,
            "PULUMI_BACKEND_URL": folder.as_uri(),
        }

    @property
    def reads_access(self):
        """Whether a plain run reads who gets in. A run that a watcher has started does not."""
        return watched_run.VARIABLE not in self.environment

    reports_findings = reads_access

    def namespace(self, name):
        """Return the name that a namespace of the steps has in the cluster."""
        return name

    def pause(self, **duration):
        self.cluster.advance(**duration)

    def lose_state(self, stack):
        self.states.pop(stack, None)

    def lose_register(self, stack, namespace):
        for it in self.cluster.all("ConfigMap", namespace):
            if it["metadata"]["name"].startswith(f"pic-{stack}-"):
                self.delete("ConfigMap", namespace, it["metadata"]["name"])

    def refresh_register(self, stack):
        """Take the ConfigMaps out of a state, as a refresh does in a cluster that lacks them."""
        if stack in self.states:
            self.states[stack] = [it for it in self.states[stack] if "ConfigMap" not in it["type"]]

    def rebuild(self, *, new_id, restores=False):
        """Replace the cluster. With `restores`, its ConfigMaps come back from a backup."""
        backup = {key: it for key, it in self.cluster.objects.items() if key[0] == "ConfigMap"}
        self.cluster.rebuild(shows_id=new_id)
        for key, body in backup.items() if restores else ():
            self.put(*key, body)
        if new_id:
            self.settings["clusterId"] = self.pihole.cluster_id = self.cluster.id

    def register(self, namespace):
        """Return the contents of the ConfigMaps with hosts, by name."""
        found = {it["metadata"]["name"]: it for it in self.cluster.all("ConfigMap", namespace)}
        return {name: it.get("data") for name, it in found.items() if name[-2] == "-"}

    def _configure(self, stack, settings):
        config = {f"pic:{key}": it for key, it in (self.settings | settings).items()}
        (self.folder / "stacks" / f"Pulumi.{stack}.yaml").write_text(json.dumps({"config": config}))

    def config(self, stack, settings):
        self._configure(stack, settings)
        return stack_config.load(self.folder, stack, (), self.environment)

    @contextmanager
    def as_child(self, variable, stdin):
        """Start verbs as the watcher does: with a variable that announces their standard input."""
        with (
            patch.dict(self.environment, {variable: "1"}),
            patch("sys.stdin", io.TextIOWrapper(io.BytesIO(stdin))),
        ):
            yield

    def watcher(self, stack, settings):
        self._configure(stack, settings)
        return adapter.Watcher(stack, self.environment, self)

    def ask(self, stack, settings, *words):
        """Run a verb of pic."""
        self._configure(stack, settings)
        try:
            return Result(*adapter.run([*words, "--stack", stack], self.environment, self))
        except Killed:
            return Result(None)

    def up(self, stack, settings, *, full):
        report = self.folder / "report.json"
        flags = ["--yes", "--report", str(report), *["--full"] * full]
        result = self.ask(stack, settings, "up", *flags)
        if result.code is None:
            return result
        result.outputs = self.read_outputs(stack)
        self.report = json.loads(report.read_text() or "{}")
        return result.with_report(self.report)

    def read_outputs(self, stack):
        return (self.states.get(stack) or [{}])[0].get("outputs", {})

    def check_alive(self):
        if self.server.luck.is_killed:
            raise Killed

    def send(self, method, url, body, headers):
        """Return status, headers and body of the answer to a request."""
        luck, url = self.server.luck, url.replace(DASHBOARD_URL, PANGOLIN_URL, 1)
        for target, address in (("pihole", PIHOLE_URL), ("pangolin", PANGOLIN_URL)):
            if url.startswith(address) and luck.is_down(target):
                self.note(f"{luck.step.status} {method} {url}")
                return luck.step.status, {}, "outage"
        if url.startswith(PIHOLE_URL):
            return self._ask_pihole(method, url.removeprefix(PIHOLE_URL), body, headers)
        if url.startswith(PANGOLIN_URL):
            key = headers.get("Authorization", "")
            answer = self.server.handle(Request(method, url.removeprefix(PANGOLIN_URL), key, body))
            self.check_alive()
            return answer.status, answer.headers, answer.body
        path = url.removeprefix(CLUSTER_URL)
        status, answer = self.ask_cluster(method, path, json.loads(body or "null"))
        return status, {"Date": format_datetime(self.cluster.now, usegmt=True)}, answer

    def _ask_pihole(self, method, path, body, headers):
        self.check_alive()
        before = self.pihole.lines
        answer = self.pihole.handle(method, path, body, headers)
        if self.pihole.lines != before:
            self.note(f"Pi-hole has {self.pihole.lines}")
            self.wrote()
        return answer.status, answer.headers, answer.body or ""

    def ask_cluster(self, method, path, body):
        # With an operator, these requests stand for those to Pangolin.
        is_host = "/pangolinresources/" in path
        spoiled = self.server.luck.of("pangolin" if is_host else "cluster", method, path)
        self.check_alive()
        if spoiled is None or spoiled.effect:
            status, answer = self.cluster.answer(method, path, body)
        if spoiled:
            status, answer = spoiled.status, {"kind": "Status", "message": "bad luck"}
        if spoiled or method != "GET":
            content = (body or {}).get("spec" if is_host else "data", "")
            self.note(f"{status} {method} {path} {json.dumps(content)}")
        if is_host and method != "GET":
            self.wrote()
        return status, answer
