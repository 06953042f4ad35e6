"""Gives `home_lab` newts and backends, so that a real Pangolin can reach them.

Each backend listens at its own address, which is added to the loopback interface. Each newt knows
only the names in a hosts file of its own. Both need root, so use a network namespace.
"""

import os
import secrets
import socket
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from urllib.parse import urlsplit

from dev.pangolin_api.real import Real
from tests.engine.home_lab import PROTOCOLS, listeners
from tests.engine.visited_site import variable
from tests.engine.visiting import backend, echoing
from tests.support.waiting import until

_WITH_OWN_NAMES = """
mount --bind "$0/hosts" /etc/hosts
mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf
exec "$@"
"""


@contextmanager
def backends(folder: Path) -> Iterator[None]:
    """Answer at each address and port with the name of its Service or machine."""
    with ExitStack() as stack:
        for address in {address for address, _ in listeners()}:
            subprocess.run(["ip", "address", "replace", f"{address}/32", "dev", "lo"], check=True)
            stack.callback(subprocess.run, ["ip", "address", "del", f"{address}/32", "dev", "lo"])
        for (address, port), name in listeners().items():
            if name in PROTOCOLS:
                stack.enter_context(echoing(PROTOCOLS[name], (address, port)))
            else:
                stack.enter_context(backend(f"{name}:{port}", folder, (address, port)))
        yield


@contextmanager
def site(real: Real, name: str, names: Mapping[str, str], folder: Path) -> Iterator[int]:
    """Create a site, run a newt that resolves only some names, and yield the site's id.

    The site is deleted afterwards.
    """
    program, endpoint = variable("NEWT"), variable("DASHBOARD")
    dashboard, healthy = str(urlsplit(endpoint).hostname), folder / "healthy"
    known = {**names, dashboard: socket.gethostbyname(dashboard)}
    folder.mkdir()
    (folder / "hosts").write_text("".join(f"{known[it]} {it}\n" for it in known))
    # The machine's DNS server may answer for a cluster too.
    (folder / "nsswitch.conf").write_text("hosts: files\n")
    newt = {"newtId": secrets.token_hex(8), "secret": secrets.token_hex(24)}
    environment = {
        "PATH": os.environ["PATH"],
        "NEWT_ID": newt["newtId"],
        "NEWT_SECRET": newt["secret"],
        "NEWT_METRICS_PROMETHEUS_ENABLED": "false",
        "CONFIG_FILE": str(folder / "newt.json"),
        "HEALTH_FILE": str(healthy),
    }
    options = (f"--endpoint={endpoint}", "--dns=127.0.0.1", "--disable-ssh", "--no-cloud")
    body = {"name": name, "niceId": name.lower(), "type": "newt", **newt}
    with ExitStack() as stack:
        number = real.ask("PUT", f"/org/{real.org}/site", body)["siteId"]
        stack.callback(real.ask, "DELETE", f"/site/{number}")
        log = stack.enter_context((folder / "newt.log").open("w"))
        command = [
            "unshare",
            "--mount",
            "sh",
            "-ec",
            _WITH_OWN_NAMES,
            str(folder),
            program,
            *options,
        ]
        process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
        stack.enter_context(process)
        stack.callback(process.terminate)
        until(healthy.exists, "the tunnel works", 60)
        yield number
