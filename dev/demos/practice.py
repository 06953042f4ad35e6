"""Runs the practice environment of the tutorials and guides: a cluster and a simulated Pangolin.

python -m dev.demos.practice                  runs both until Ctrl-C
python -m dev.demos.practice --by-hand HOST   makes a resource there, as in the dashboard
"""

import argparse
import http.client
import json
import os
import shlex
import signal
import sys
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path
from threading import Event
from typing import Any
from urllib.parse import urlsplit

from dev import toolchain
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.controlplane.access import write_private
from dev.controlplane.echo import echo
from dev.harness.workspace import ROOT
from dev.pangolin_api import Pangolin
from dev.pangolin_api.messages import MOUNT
from dev.pangolin_api.server import ORG
from dev.toolchain.__main__ import exports

FILE = ROOT / ".toolchain" / "practice.env"
DOMAIN = "example.com"
# The Service of the tutorial, so that `pic import` has something to propose.
BACKEND = "whoami.demo.svc.cluster.local"
USERS = ("editor@example.com", "guest@example.com")


class PracticeError(Exception):
    """The simulated Pangolin cannot do what the reader asked."""


def create_pangolin() -> Pangolin:
    """Return a simulated Pangolin with the users that the guides name."""
    pangolin = Pangolin(has_api_host=False)
    for email in USERS:
        pangolin.store.user(ORG, email)
    return pangolin


def variables(pangolin: Pangolin) -> dict[str, str]:
    """Return the variables that a reader with a real Pangolin sets by hand."""
    return {"PANGOLIN_URL": pangolin.url, "PANGOLIN_ORG": ORG, "PANGOLIN_API_KEY": pangolin.key}


def script(values: Mapping[str, str], programs: Path) -> str:
    """Return the shell lines that export variables, and put a folder in front of `PATH`.

    The reader's own `PATH` stays, because it may have a `pic` that this process does not see.
    """
    others = {name: value for name, value in values.items() if name != "PATH"}
    return f'{exports(others)}\nexport PATH={shlex.quote(str(programs))}:"$PATH"'


def functions(pangolin: Pangolin) -> str:
    """Return the shell function that stands in for the dashboard."""
    # The function has its own variables, so it never writes to a real Pangolin of the shell.
    own = {**variables(pangolin), "PYTHONPATH": str(ROOT)}
    assignments = " ".join(f"{name}={shlex.quote(value)}" for name, value in own.items())
    command = shlex.join([sys.executable, "-m", "dev.demos.practice", "--by-hand"])
    return f'create_by_hand() {{ {assignments} {command} "$@"; }}'


def create_by_hand(host: str, environment: Mapping[str, str]) -> None:
    """Make a resource with a login and one backend.

    Raises:
        PracticeError: The host is not below the base domain, or Pangolin refuses it.
    """
    if not host.endswith(f".{DOMAIN}"):
        raise PracticeError(f"{host} is not below the base domain {DOMAIN}.")

    def ask(method: str, path: str, body: object = None) -> dict[str, Any]:
        key = environment["PANGOLIN_API_KEY"]
        headers = {"Authorization": f"Bearer {key}", "Content-Type": "application/json"}
        address = urlsplit(environment["PANGOLIN_URL"]).netloc
        with closing(http.client.HTTPConnection(address, timeout=10)) as connection:
            connection.request(method, MOUNT + path, json.dumps(body) if body else None, headers)
            answer = json.load(connection.getresponse())
        if not answer["success"]:
            raise PracticeError(f"Pangolin refuses {host}: {answer['message']}")
        return dict(answer["data"])

    domain = ask("GET", f"/org/{ORG}/domains")["domains"][0]["domainId"]
    site = ask("GET", f"/org/{ORG}/sites")["sites"][0]["siteId"]
    where = {"subdomain": host.removesuffix(f".{DOMAIN}"), "domainId": domain}
    new = {"name": "Made by hand", "http": True, "protocol": "tcp", **where}
    path = f"/resource/{ask('PUT', f'/org/{ORG}/resource', new)['resourceId']}"
    ask("POST", path, {"sso": True})
    ask("PUT", f"{path}/target", {"siteId": site, "ip": BACKEND, "port": 80, "method": "http"})


def run() -> None:
    """Run until Ctrl-C."""
    stop = Event()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: stop.set())
    tools = toolchain.resolve(echo=echo)
    echo("Starting a Kubernetes API server and a simulated Pangolin.")
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        create_pangolin() as pangolin,
    ):
        values = {**tools.environment(), "KUBECONFIG": str(plane.kubeconfig), **variables(pangolin)}
        FILE.parent.mkdir(exist_ok=True)
        write_private(FILE, f"{script(values, tools.bin)}\n{functions(pangolin)}\n")
        try:
            command = shlex.join(["source", str(FILE)])
            echo(f"Both run until Ctrl-C. In another terminal, type: {command}")
            while not stop.wait(1):
                plane.check()
        finally:
            FILE.unlink(missing_ok=True)


def main() -> None:
    """Run the chosen command; an expected error prints one message and no traceback."""
    parser = argparse.ArgumentParser(prog="python -m dev.demos.practice")
    parser.add_argument("--by-hand", metavar="HOST", help="make a resource that is not pic's")
    host = parser.parse_args().by_hand
    try:
        if host is None:
            run()
        else:
            create_by_hand(host, os.environ)
            print(f"Created {host}, with a login and the backend {BACKEND}:80.")
    except (ControlPlaneError, OSError, PracticeError, toolchain.ToolchainError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
