"""Gives the cluster of `home_lab` a newt and backends, so that a real Pangolin can reach them.

Each Service listens at its own address, which is added to the loopback interface. Only this newt
knows their names: it has a hosts file of its own. Both need root, so use a network namespace.
"""

import os
import secrets
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from dev.pangolin_api.real import Real
from tests.engine.home_lab import ADDRESSES, PORTS, names_of
from tests.engine.visited_site import variable
from tests.engine.visiting import backend, echoing
from tests.support.waiting import until


@contextmanager
def backends(folder: Path) -> Iterator[None]:
    """Answer at each port of each Service and machine with its name."""
    with ExitStack() as stack:
        for name, address in ADDRESSES.items():
            subprocess.run(["ip", "address", "replace", f"{address}/32", "dev", "lo"], check=True)
            stack.callback(subprocess.run, ["ip", "address", "del", f"{address}/32", "dev", "lo"])
            for port in PORTS[name]:
                if name == "dev/postgres":
                    stack.enter_context(echoing("tcp", (address, port)))
                else:
                    stack.enter_context(backend(f"{name}:{port}", folder, (address, port)))
        yield


@contextmanager
def cluster_site(real: Real, folder: Path) -> Iterator[int]:
    """Create a site, run its newt, and yield its id. The site is deleted afterwards."""
    program, endpoint = variable("NEWT"), variable("DASHBOARD")
    hosts, healthy = folder / "hosts", folder / "healthy"
    hosts.write_text("".join(f"{ADDRESSES[it]} {' '.join(names_of(it))}\n" for it in ADDRESSES))
    newt = {"newtId": secrets.token_hex(8), "secret": secrets.token_hex(24)}
    environment = {
        "PATH": os.environ["PATH"],
        "NEWT_ID": newt["newtId"],
        "NEWT_SECRET": newt["secret"],
        "NEWT_METRICS_PROMETHEUS_ENABLED": "false",
        "CONFIG_FILE": str(folder / "newt.json"),
        "HEALTH_FILE": str(healthy),
    }
    with_hosts = ("unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"')
    options = (f"--endpoint={endpoint}", "--dns=127.0.0.1", "--disable-ssh", "--no-cloud")
    body = {"name": "Cluster", "niceId": "cluster", "type": "newt", **newt}
    with ExitStack() as stack:
        site = real.ask("PUT", f"/org/{real.org}/site", body)["siteId"]
        stack.callback(real.ask, "DELETE", f"/site/{site}")
        log = stack.enter_context((folder / "newt.log").open("w"))
        command = [*with_hosts, str(hosts), program, *options]
        process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
        stack.enter_context(process)
        stack.callback(process.terminate)
        until(healthy.exists, "the tunnel works", 60)
        yield site
