"""The place where a history runs in this process: a cluster, a Pangolin and the states.

The tests of the real engine have a site with the same methods.
"""

import json
from dataclasses import dataclass, field
from email.utils import format_datetime

from dev.pangolin_api.messages import Request
from tests.histories import adapter, cluster
from tests.histories.luck import Killed
from tests.histories.pangolin import Server
from tests.support.api import kubeconfig

# Nothing listens there: no request leaves this process.
CLUSTER_URL, PANGOLIN_URL = "http://127.0.0.1:1", "http://127.0.0.1:2"


@dataclass
class Result:
    """How a run has ended.

    Attributes:
        code: The exit code of pic; None if the run was killed.
        held: The verdicts that wait, by host.
        failed: The hosts whose change has failed.
        hosts: The output of that name; None if it is unknown.
        leaves_orphans: Whether it says that it leaves what its state does not have.
    """

    code: int | None
    out: str = ""
    err: str = ""
    held: dict = field(default_factory=dict)
    failed: frozenset = frozenset()
    hosts: dict | None = None
    leaves_orphans: bool = False

    def with_report(self, report):
        """Add what `pic up --report` has written."""
        for it in report.get("held", ()):
            self.held.setdefault(it["host"], set()).add(it["verdict"])
        self.failed = frozenset(it["host"] for it in report.get("failures", ()))
        return self


class Site:
    """Runs pic with the thin applier.

    Attributes:
        note: Gets a line for each write to the cluster.
        passes: How often the engine has run.
        report: What the last `pic up` has written with `--report`.
    """

    def __init__(self, folder):
        self.folder, self.states, self.note = folder, {}, lambda _: None
        self.passes, self.report = 0, {}
        self.cluster, self.server = cluster.Cluster(), Server()
        self.put, self.delete = self.cluster.put, self.cluster.delete
        self.settings = {"clusterId": cluster.ID, "pangolinUrl": PANGOLIN_URL}
        (folder / "stacks").mkdir(exist_ok=True)
        (folder / "Pulumi.yaml").write_text(adapter.PROJECT)
        (folder / "config").write_text(json.dumps(kubeconfig(CLUSTER_URL)))
        self._environment = {
            "KUBECONFIG": str(folder / "config"),
            "PANGOLIN_API_KEY": self.server.key,
            "PULUMI_BACKEND_URL": folder.as_uri(),
        }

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

    def ask(self, stack, settings, *words):
        """Run a verb of pic."""
        config = {f"pic:{key}": it for key, it in (self.settings | settings).items()}
        (self.folder / "stacks" / f"Pulumi.{stack}.yaml").write_text(json.dumps({"config": config}))
        try:
            return Result(*adapter.run([*words, "--stack", stack], self._environment, self))
        except Killed:
            return Result(None)

    def up(self, stack, settings, *, full):
        report = self.folder / "report.json"
        flags = ["--yes", "--report", str(report), *["--full"] * full]
        result = self.ask(stack, settings, "up", *flags)
        if result.code is None:
            return result
        result.hosts = (self.states.get(stack) or [{}])[0].get("outputs", {}).get("hosts")
        self.report = json.loads(report.read_text() or "{}")
        return result.with_report(self.report)

    def check_alive(self):
        if self.server.luck.is_killed:
            raise Killed

    def send(self, method, url, body, key):
        """Return status, headers and body of the answer to a request."""
        if url.startswith(PANGOLIN_URL):
            answer = self.server.handle(Request(method, url.removeprefix(PANGOLIN_URL), key, body))
            self.check_alive()
            return answer.status, answer.headers, answer.body
        path = url.removeprefix(CLUSTER_URL)
        status, answer = self.ask_cluster(method, path, json.loads(body or "null"))
        return status, {"Date": format_datetime(self.cluster.now, usegmt=True)}, answer

    def ask_cluster(self, method, path, body):
        spoiled = self.server.luck.of("cluster", method, path)
        self.check_alive()
        if spoiled is None or spoiled.effect:
            status, answer = self.cluster.answer(method, path, body)
        if spoiled:
            status, answer = spoiled.status, {"kind": "Status", "message": "bad luck"}
        if spoiled or method != "GET":
            self.note(f"{status} {method} {path} {json.dumps((body or {}).get('data', ''))}")
        return status, answer
