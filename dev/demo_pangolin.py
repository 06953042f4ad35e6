"""Demonstrates the target pangolin-api: `python -m dev.demo_pangolin`, or `make demo-pangolin`.

API server, engine and commands are real. Pangolin is a simulation with the measured API, which
computes the routes of its proxy. Each step proves its claims by asking who could reach a host now.
"""

import os
import sys
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from time import monotonic

from dev import standalone, toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.demo_migration import Migration
from dev.demo_public import PublicSteps
from dev.demo_steps import HELD, DemoError, say, step
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from dev.workspace import ROOT, workspace
from pic.targets.pangolin_api.client.connection import KEY

NAMESPACE, EXAMPLE = "login-and-block", "dev/examples/05-login-and-block"
FILES = ("cluster.yaml", "ingresses.yaml", "services.yaml")
OPEN, LOGIN, BLOCKED = "open.example.com", "login.example.com", "blocked.example.com"
MANUAL, UNREADABLE = "by-hand.example.com", "unreadable.example.com"
HOSTS = (OPEN, LOGIN, BLOCKED, UNREADABLE, MANUAL)
SSO = "pangolin.ingress.k8s.io/sso"
WORDS = {
    "nothing": "nobody: there is no route",
    "blocked": "nobody: Pangolin refuses everyone",
    "login": "who logs in",
    "open": "everybody",
}
EXPECTED_ERRORS = (AssertionError, ControlPlaneError, DemoError, toolchain.ToolchainError)


@dataclass(frozen=True)
class Demo(PublicSteps):
    """The steps of the demo, with one cluster, one project and one Pangolin."""

    def prepare(self) -> None:
        """Create Ingresses, and bind a stack to the cluster and to Pangolin."""
        by_hand = self.pangolin.store.resource(
            ORG, name="By hand", fullDomain=MANUAL, sso=False, domainId=self.pangolin.domain_id
        )
        target = {"siteId": self.pangolin.site_id, "ip": "10.0.0.9", "port": 80, "method": "http"}
        self.pangolin.ask("PUT", f"/resource/{by_hand['resourceId']}/target", target)
        files = [f"--filename={EXAMPLE}/{name}" for name in FILES]
        self.kubectl("apply", "--server-side", *files)
        say("", "The key is only in the environment, in no file and in no state.")
        self.settings(
            targets="pangolin-api",
            pangolinUrl=self.pangolin.url,
            pangolinOrg=ORG,
            defaultTunnel="home",
        )
        self.pic("init", "--register-namespace", "kube-system")
        self.expect(
            {OPEN: "nothing", LOGIN: "nothing", BLOCKED: "nothing"}, "no host is reachable yet"
        )

    def publish(self) -> None:
        """Publish every host."""
        with self.seen(LOGIN, BLOCKED, UNREADABLE) as seen:
            self.pic("up")
        self.show()
        self.expect(
            {OPEN: "open", LOGIN: "login", BLOCKED: "blocked", UNREADABLE: "login"},
            "each host is published, and protected as its Ingress says",
        )
        self.check("open" not in seen, "after no request was a protected host open")

    def protect(self) -> None:
        """Add a login."""
        self.annotate(f"{SSO}=true")
        with self.seen(OPEN) as seen:
            self.pic("up")
        self.expect({OPEN: "login"}, f"{OPEN} asks for a login")
        self.check(seen <= {"open", "login"}, "after no request was it unreachable")

    def mistake(self) -> None:
        """Remove the login by mistake; pic holds it."""
        say("By mistake, someone removes the annotation:")
        self.annotate(f"{SSO}-")
        before = len(self.pangolin.writes)
        self.pic("up", code=HELD)
        self.expect({OPEN: "login"}, f"pic holds the change: {OPEN} still asks for a login")
        self.check(len(self.pangolin.writes) == before, "Pangolin got no request that changes it")

    def remove(self) -> None:
        """Delete the Ingress."""
        self.kubectl("delete", "ingress", "open", "--namespace", NAMESPACE)
        with self.seen(OPEN) as seen:
            printed = self.pic("up")
        self.show()
        self.expect({OPEN: "nothing"}, f"nobody reaches {OPEN} any more")
        self.check("open" not in seen, "on the way out it was never open")
        # The run would have failed if pic had still found the resource in Pangolin.
        self.check(OPEN in printed, "pic has looked, and names the host that is gone")
        self.expect(
            {LOGIN: "login", BLOCKED: "blocked", MANUAL: "open"},
            "the other hosts are as before, and so is the resource that was made by hand",
        )

    def annotate(self, text: str) -> None:
        """Change an annotation of the Ingress `open`."""
        command: Sequence[str] = ("annotate", "--overwrite", "ingress", "open", text)
        self.kubectl(*command, "--namespace", NAMESPACE)

    def show(self) -> None:
        """Print who could reach each host now."""
        say("", "Who could reach this now?")
        say(*(f"  {host:24}{WORDS[self.pangolin.reach(host)]}" for host in HOSTS))


def run() -> None:
    """Start everything, run the steps, and remove everything."""
    os.chdir(ROOT)
    tools = toolchain.resolve(echo=lambda line: print(line, file=sys.stderr))
    with ExitStack() as stack:
        with step("A Kubernetes API server and a Pangolin"):
            plane = stack.enter_context(ControlPlane(crds="targets", binaries=tools.controlplane))
            pangolin = stack.enter_context(Pangolin())
            extra = {KEY: pangolin.key, "PULUMI_OPTION_COLOR": "never"}
            project = stack.enter_context(workspace(tools, plane.kubeconfig, **extra))
            steps = Demo(plane, project, pangolin)
            migration = Migration(plane, project, pangolin)
            steps.prepare()
        for title, run_step in (
            ("pic up publishes every host", steps.publish),
            ("A host gets a login", steps.protect),
            ("A mistake: what would lose a login waits for an acknowledgement", steps.mistake),
            ("An Ingress is deleted: its host is unpublished for real", steps.remove),
            ("Another stack has its host published by an operator", migration.prepare),
            ("It moves from the operator to the Integration API", migration.move),
        ):
            with step(title):
                run_step()


def main() -> int:
    """Run the demo and return its exit code."""
    start = monotonic()
    code = standalone.main("demo", run, EXPECTED_ERRORS)
    if code == 0:
        seconds = monotonic() - start
        say("", f"The demo took {seconds:.0f} s; cluster, Pangolin and project are gone.")
    return code


if __name__ == "__main__":
    sys.exit(main())
