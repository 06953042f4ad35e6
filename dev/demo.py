"""Shows on a real cluster what pic does: `python -m dev.demo`, or `make demo`.

The Kubernetes API server, the Pulumi engine and the commands are real; all of them end with the
demo. Each step checks what it claims. The steps that need no engine come first, since another
process may have to build it meanwhile.
"""

import json
import os
import re
import sys
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path
from time import monotonic

from dev import standalone, toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.demo_steps import HELD, DemoError, Steps, say, step
from dev.toolchain import background
from dev.toolchain.context import Context
from dev.workspace import ROOT, workspace

ADMIN, SHOP, WIKI = "admin.example.com", "shop.example.com", "wiki.example.com"
SETTINGS = {
    "PULUMI_OPTION_COLOR": "never",
    "PULUMI_OPTION_NON_INTERACTIVE": "true",
    "PULUMI_OPTION_SUPPRESS_OUTPUTS": "true",
    "PULUMI_OPTION_SUPPRESS_PROGRESS": "true",
}
EXPECTED_ERRORS = (AssertionError, ControlPlaneError, DemoError, toolchain.ToolchainError)


@dataclass(frozen=True)
class Demo(Steps):
    """Runs the steps in one cluster and one project."""

    def prepare(self) -> None:
        """Create the Ingresses, and what they need."""
        self.kubectl("apply", "--filename", "dev/demo.yaml", "--filename", "dev/try")
        say("No Pangolin operator runs here, so the demo reports domain and tunnel as ready.")
        self.report_ready("pangolin", "example.com")
        say(self.kubectl("get", "ingress", "--namespace", "apps").rstrip())

    def review(self) -> None:
        """Bind a stack to the cluster, and show what it would do."""
        self.pic("init", "--tunnel-namespace", "pangolin")
        self.pic("plan")
        self.pic("diff")
        self.expect({}, "a review changes nothing")

    def deploy(self) -> None:
        """Deploy for the first time."""
        self.pic("up", "--yes")
        self.expect({ADMIN: True, SHOP: False}, "each host has its PangolinResource")

    def mistake(self) -> None:
        """Expose another host, and drop a login with the same change."""
        patch = '{"spec":{"ingressClassName":"pangolin"}}'
        self.kubectl("patch", "ingress", "wiki", "--namespace", "apps", "--patch", patch)
        sso = "pangolin.ingress.k8s.io/sso-"
        self.kubectl("annotate", "ingress", "admin", "--namespace", "apps", sso)
        self.pic("up", "--yes", code=HELD)
        self.expect(
            {ADMIN: True, SHOP: False, WIKI: False}, f"{WIKI} is exposed, {ADMIN} keeps its login"
        )

    def plain_pulumi(self) -> None:
        """Put the login back, and remove a host with the Pulumi CLI."""
        sso = "pangolin.ingress.k8s.io/sso=true"
        self.kubectl("annotate", "ingress", "admin", "--namespace", "apps", sso)
        off = "pangolin.ingress.k8s.io/enabled=false"
        self.kubectl("annotate", "ingress", "shop", "--namespace", "apps", off)
        printed = self.run("pulumi", "up", "--stack", self.stack, "--yes", "--skip-preview")
        progress, title, summary = printed.rpartition("Resources:")
        say(
            "…",
            *(line for line in progress.splitlines() if re.search(r" (deleted|updated) \(", line)),
        )
        say(title + summary.rstrip())
        self.expect({ADMIN: True, WIKI: False}, f"{SHOP} is removed, and no other host")

    def hosts(self) -> dict[str, bool]:
        """Return the hosts of the live PangolinResources, and whether each has a login."""
        items = json.loads(self.plane.kubectl("get", "pangolinresources", "-A", "-o=json"))["items"]
        return {it["spec"]["name"]: it["spec"]["httpConfig"].get("sso", False) for it in items}

    def expect(self, hosts: Mapping[str, bool], claim: str) -> None:
        """Check the hosts in the cluster, and print the claim that they prove."""
        say("")
        self.check(self.hosts() == hosts, claim)

    def show(self) -> None:
        """Print the hosts in the cluster."""
        say(*(f"  {host:24}{'login' if sso else 'public'}" for host, sso in self.hosts().items()))


def run() -> None:
    """Start everything, run the steps, and remove everything."""
    os.chdir(ROOT)
    context = Context(echo=say)
    with ExitStack() as stack:
        engine = stack.enter_context(background.engine(context))
        with step("Start a Kubernetes API server with the CRDs of the Pangolin operator"):
            binaries = toolchain.resolve_controlplane(context=context)
            plane = stack.enter_context(ControlPlane(crds="targets", binaries=binaries))
            scratch = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            tools = toolchain.Toolchain(toolchain.Engine(scratch, scratch), binaries)
            # A run that Ctrl-C ends leaves its temporary files.
            extra = {**SETTINGS, "TMPDIR": str(scratch)}
            project = stack.enter_context(workspace(tools, plane.kubeconfig, **extra))
            Demo(plane, project).prepare()
        with step("Review: this needs no engine"):
            Demo(plane, project).review()
        with step("Wait for the Pulumi engine"):
            demo = Demo(plane, replace(project, tools=replace(tools, engine=engine())))
        with step("Deploy"):
            demo.deploy()
        with step("Expose the wiki, and drop a login by mistake"):
            demo.mistake()
        with step("Put the login back, and take the shop offline with plain Pulumi"):
            demo.plain_pulumi()


def main(environment: Mapping[str, str] = os.environ) -> int:
    """Run the demo and return its exit code."""
    began = monotonic()
    code = standalone.main("demo", run, EXPECTED_ERRORS, environment)
    if code == 0:
        seconds = monotonic() - began
        say("", f"The demo took {seconds:.0f} s. The cluster and the project are removed.")
    return code


if __name__ == "__main__":
    sys.exit(main())
