"""Shows what pic does: `python -m dev.demos.demo`, or `make demo`.

The Kubernetes API server, Pulumi and pic are real, and Pangolin is simulated. All of them end with
the demo. Each step checks what it claims.
"""

import os
import shlex
import shutil
import sys
import tempfile
import textwrap
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from urllib.parse import urlsplit

from dev import toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.demos.demo_steps import DemoError, Steps, say
from dev.demos.pulumi_output import find_host_rows, find_pic_message
from dev.harness import standalone
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from dev.toolchain.choice import resolve_for_demo
from dev.toolchain.context import Context
from pic.targets.pangolin_api.client.connection import KEY

SALE, SHOP = "sale.example.com", "shop.example.com"
SSO = "pangolin.ingress.k8s.io/sso"
# Three versions of one Ingress.
MANIFESTS = "dev/demos/shop"
TWO_HOSTS = f"{MANIFESTS}/1-two-hosts.yaml"
NEW_PATH = f"{MANIFESTS}/2-two-hosts-and-api.yaml"
ONE_HOST = f"{MANIFESTS}/3-one-host.yaml"
FROM_SHOP, FROM_API = "200 from the Service shop", "200 from the Service api"
TO_LOGIN, NOT_FOUND = "302 to Pangolin's login", "404 not found"
EXPECTED_ERRORS = (AssertionError, ControlPlaneError, DemoError, OSError, toolchain.ToolchainError)


@dataclass(frozen=True)
class Demo(Steps):
    """Runs the steps with one cluster, one project and one Pangolin."""

    pangolin: Pangolin

    def create_hosts(self) -> None:
        """Expose both hosts of the Ingress through the Integration API."""
        say("", "━━ 1. An Ingress has two hosts, so Pulumi creates two resources in Pangolin", "")
        self.plane.kubectl("apply", "-f", "dev/demos/demo.yaml")
        self.kubectl("apply", "-f", TWO_HOSTS)
        target = ("--pangolin-url", self.pangolin.url, "--pangolin-org", ORG)
        self.create_stack("demo", *target, "--register-namespace", "pic")
        plan = self.deploy_hosts("created", "created")
        say("", _indent_output(plan))
        self.check_visits({SALE: FROM_SHOP, SHOP: FROM_SHOP})

    def review_edit(self) -> None:
        """Compare two versions of the Ingress, as for a pull request."""
        say("", "━━ 2. An edit adds the path /api to one host. Review it, without a cluster", "")
        review = self.run("pic", "diff", "--offline", "--base", TWO_HOSTS, "--manifests", NEW_PATH)
        say(_indent_output(review), "")
        self.check(f"~ {SHOP}" in review and SALE not in review, f"Only {SHOP} would change")

    def update_host(self) -> None:
        """Deploy the reviewed edit."""
        say("", "━━ 3. Apply that edit, and Pulumi updates one resource", "")
        self.kubectl("apply", "-f", NEW_PATH)
        self.deploy_hosts("updated")
        self.check_visits({f"{SHOP}/api": FROM_API})

    def delete_orphan(self) -> None:
        """Take one host out of the Ingress."""
        say(
            "", "━━ 4. Take a host out of the Ingress, and Pulumi deletes its orphaned resource", ""
        )
        self.kubectl("apply", "-f", ONE_HOST)
        self.deploy_hosts("deleted")
        self.check_visits({SALE: NOT_FOUND, SHOP: FROM_SHOP})

    def hold_dropped_login(self) -> None:
        """Give the remaining host a login, and delete that annotation again."""
        say("", "━━ 5. Add a login, and then drop it by mistake. pic holds the second change", "")
        annotate = ("-n", "apps", "annotate", "ingress", "shop")
        self.kubectl(*annotate, f"{SSO}=true")
        self.deploy_hosts("updated")
        self.kubectl(*annotate, f"{SSO}-")
        warning = self.deploy_hosts()
        if "PIC_ACKNOWLEDGE=" not in warning:
            raise DemoError(f"pic should ask for an approval, but it printed:\n{warning}")
        say(_indent_output(warning))
        self.check_visits({SHOP: TO_LOGIN})
        say("", "The login is still there. The change was not meant, so undo it:")
        self.kubectl(*annotate, f"{SSO}=true")

    def declare_objects(self) -> None:
        """Start again with objects for an operator, and delete an orphan among them too."""
        say("", "━━ 6. Start again with PangolinResources, which pic declares for an operator")
        say("Use them only if you already run an operator, with a Pangolin older than 1.20.", "")
        self.run("pulumi", "destroy", "--run-program", "--yes")
        self.report_ready("pic", "example.com")
        self.kubectl("apply", "-f", NEW_PATH)
        self.create_stack("operator", "--tunnel-namespace", "pic")
        self.deploy_hosts("created", "created")
        say("")
        self.check(self.list_declared_hosts() == [SALE, SHOP], "Each host has a PangolinResource")
        say("")
        self.kubectl("apply", "-f", ONE_HOST)
        self.deploy_hosts("deleted")
        say("")
        self.check(self.list_declared_hosts() == [SHOP], f"Only {SHOP} still has one")

    def create_stack(self, stack: str, *flags: str) -> None:
        """Create a stack, which the following commands of Pulumi use."""
        self.run("pic", "init", "--stack", stack, *flags)
        self.run("pulumi", "stack", "init", stack)

    def deploy_hosts(self, *expected: str) -> str:
        """Run a plain `pulumi up`, print its rows for hosts, and return pic's message.

        Raises:
            DemoError: The rows do not have the expected results, such as `created`.
        """
        output = self.run("pulumi", "up", "--yes")
        rows = find_host_rows(output)
        if tuple(rows.values()) != expected:
            raise DemoError(f"the rows for hosts should say {list(expected)}:\n{output}")
        for row in rows:
            say(_indent_output(row))
        return find_pic_message(output)

    def check_visits(self, expected: Mapping[str, str]) -> None:
        """Check and print the answer that a visitor gets at each address."""
        say("")
        for address, answer in expected.items():
            claim = f"A visitor of https://{address} gets {answer}"
            self.check(self.visit_address(address) == answer, claim)

    def visit_address(self, address: str) -> str:
        """Return the answer that the simulated Pangolin's routes give to an anonymous visitor."""
        url = urlsplit(f"https://{address}")
        host, path = url.netloc, url.path or "/"
        routes = [route for route in self.pangolin.routes if route.serves(host, path)]
        if not routes:
            return NOT_FOUND
        reach = self.pangolin.reach(host, path)
        if reach == "login":
            return TO_LOGIN
        if reach != "open":
            return reach
        backend = max(routes, key=lambda route: route.priority).backends[0]
        service = urlsplit(backend).netloc.partition(".")[0]
        return f"200 from the Service {service}"

    def list_declared_hosts(self) -> list[str]:
        """Return the host of each PangolinResource in the cluster."""
        hosts = "--output=jsonpath={.items[*].spec.name}"
        return sorted(self.plane.kubectl("-n", "apps", "get", "pangolinresources", hosts).split())

    def print_command(self, *command: str) -> None:
        """Print a command without an empty line, because most of them show no output."""
        say(f"$ {shlex.join(command)}")

    def show(self) -> None:
        """Print the routes of Pangolin, and the PangolinResources."""
        for route in self.pangolin.routes:
            say(f"Pangolin has {route.rule}: {route.access}, {', '.join(route.backends)}")
        for host in self.list_declared_hosts():
            say(f"The cluster has a PangolinResource for {host}")


def _indent_output(output: str) -> str:
    return textwrap.indent(output.rstrip(), "  ")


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
        # kubectl runs in the checkout, and pic in the project. Both get the same paths.
        shutil.copytree(MANIFESTS, project.path / MANIFESTS)
        say(
            "The Kubernetes API server, Pulumi and pic are real here. Pangolin is simulated.",
            "The demo shows only the important lines of each output.",
        )
        demo = Demo(plane, project, pangolin)
        demo.create_hosts()
        demo.review_edit()
        demo.update_host()
        demo.delete_orphan()
        demo.hold_dropped_login()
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
