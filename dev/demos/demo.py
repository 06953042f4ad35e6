"""Shows what pic does: `python -m dev.demos.demo`, or `make demo`.

The Kubernetes API server, Pulumi and pic are real, and Pangolin is simulated. All of them end with
the demo. Each step checks what it claims.
"""

import json
import os
import re
import sys
import tempfile
import textwrap
from contextlib import ExitStack
from dataclasses import dataclass

from dev import toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.demos.demo_steps import DemoError, Steps, say
from dev.harness import standalone
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from dev.pangolin_api.visitors import STATUS
from dev.toolchain.choice import resolve_for_demo
from dev.toolchain.context import Context
from pic.targets.pangolin_api.client.connection import KEY

ADMIN, SHOP = "admin.example.com", "shop.example.com"
ROLES = "pangolin.ingress.k8s.io/sso-roles"
ANSWERS = {"open": "the application", "login": "a redirect to Pangolin's login"}
COLUMNS = "custom-columns=NAME:.metadata.name,HOST:.spec.name,LOGIN:.spec.httpConfig.sso"
EXPECTED_ERRORS = (AssertionError, ControlPlaneError, DemoError, OSError, toolchain.ToolchainError)
# The lines that Pulumi prints below this title are pic's.
_DIAGNOSTICS = re.compile(r"^Diagnostics:\n.*\n((?:(?: .*)?\n)*)", re.MULTILINE)


@dataclass(frozen=True)
class Demo(Steps):
    """Runs the steps with one cluster, one project and one Pangolin."""

    pangolin: Pangolin

    def expose(self) -> None:
        """Create two Ingresses, and expose their hosts through the Integration API."""
        say("", f"━━ Expose two Ingresses: shop is public, and admin has {ROLES}: Member")
        self.kubectl("apply", "--filename", "dev/demos/demo.yaml")
        target = ("--pangolin-url", self.pangolin.url, "--pangolin-org", ORG)
        self.run("pic", "init", "--stack", "demo", *target, "--register-namespace", "pic")
        self.project.pulumi("stack", "init", "demo")
        say(self.pulumi_up("demo"))
        self.visit()

    def mistake(self) -> None:
        """Drop the login, and put it back."""
        say("", "━━ Drop the login by mistake")
        self.kubectl("--namespace", "apps", "annotate", "ingress", "admin", f"{ROLES}-")
        say(self.pulumi_up("demo"))
        self.visit()
        say(
            "",
            "The login is still there. The change was not meant, so undo it:",
        )
        self.kubectl("--namespace", "apps", "annotate", "ingress", "admin", f"{ROLES}=Member")

    def declare_objects(self) -> None:
        """Remove the hosts, and declare them again as objects for an operator."""
        say("", "━━ For a cluster with a Pangolin operator, pic writes PangolinResources instead")
        say("They serve only if you already run an operator, with a Pangolin older than 1.20.")
        self.run("pulumi", "destroy", "--stack", "demo", "--run-program", "--yes")
        say("", "These objects know no roles, so admin gets the login for administrators.")
        sso = "pangolin.ingress.k8s.io/sso=true"
        self.kubectl("--namespace", "apps", "annotate", "ingress", "admin", f"{ROLES}-", sso)
        self.report_ready("pic", "example.com")
        self.run("pic", "init", "--stack", "operator", "--tunnel-namespace", "pic")
        self.project.pulumi("stack", "init", "operator")
        self.pulumi_up("operator")
        listing = ("--namespace", "apps", "get", "pangolinresources", "--output")
        say(self.kubectl(*listing, COLUMNS).rstrip())
        specs = [it["spec"] for it in json.loads(self.plane.kubectl(*listing, "json"))["items"]]
        logins = sorted((it["name"], it["httpConfig"]["sso"]) for it in specs)
        self.check(logins == [(ADMIN, True), (SHOP, False)], "each host has one PangolinResource")

    def pulumi_up(self, stack: str) -> str:
        """Run a plain `pulumi up`, and return what pic has said in it."""
        said = _DIAGNOSTICS.findall(self.run("pulumi", "up", "--stack", stack, "--yes"))
        if not said:
            raise DemoError("pulumi up has shown neither a plan nor a held change")
        return textwrap.indent(textwrap.dedent(said[-1]), "  ").rstrip()

    def visit(self) -> None:
        """Check and print what a stranger gets from each host."""
        reached = {host: self.pangolin.reach(host) for host in (SHOP, ADMIN)}
        if reached != {SHOP: "open", ADMIN: "login"}:
            raise DemoError(f"only {SHOP} should be open, but a stranger gets {reached}")
        say("", "What a stranger gets from the simulated Pangolin:")
        for host, reach in reached.items():
            say(f"  https://{host:20} {STATUS[reach]}  {ANSWERS[reach]}")

    def show(self) -> None:
        """Print nothing: the only claim follows the list that it is about."""


def run() -> None:
    """Start everything, run the steps, and remove everything."""
    os.chdir(ROOT)
    tools = resolve_for_demo(Context(echo=_unless_found))
    with ExitStack() as stack:
        plane = stack.enter_context(ControlPlane(crds="targets", binaries=tools.controlplane))
        pangolin = stack.enter_context(Pangolin())
        # A run that Ctrl-C ends leaves its temporary files.
        scratch = stack.enter_context(tempfile.TemporaryDirectory())
        extra = {KEY: pangolin.key, "PULUMI_OPTION_COLOR": "never", "TMPDIR": scratch}
        project = stack.enter_context(workspace(tools, plane.kubeconfig, **extra))
        say(
            "The Kubernetes API server, Pulumi and pic are real here. Pangolin is simulated.",
            "The demo shows only the important lines of each output.",
        )
        demo = Demo(plane, project, pangolin)
        demo.expose()
        demo.mistake()
        demo.declare_objects()
    say("", "The demo has removed all that it started. To try pic yourself, see docs/tutorial.md.")


def _unless_found(line: str) -> None:
    """Print how a download or a build goes or why it fails, but not the search for a program."""
    if " (from " not in line and ": skipped path: " not in line:
        print(line, file=sys.stderr, flush=True)


def main() -> int:
    """Run the demo and return its exit code."""
    return standalone.main("demo", run, EXPECTED_ERRORS)


if __name__ == "__main__":
    sys.exit(main())
