"""Starts a whole control plane on this machine, and the guest as its only node."""

import base64
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from time import sleep

from dev.controlplane import access, crds, flags
from dev.controlplane.api import Api
from dev.controlplane.errors import ControlPlaneError
from dev.controlplane.processes import Child, Deadline, Spawner
from dev.node import disks, images, network, qemu
from dev.pangolin_api import tls
from dev.toolchain.context import Context

PATIENCE = 1200  # seconds for any one step; an emulated guest on a busy machine is that slow
_PORT, _ETCD_PORT, _PEER_PORT = 6443, 2379, 2380
_SERVICE = "10.0.0.1"  # where pods find the API server


@dataclass
class Cluster:
    """The running parts.

    Attributes:
        home: Has their logs, `kubeconfig`, and the certificate `server.crt` with its key.
        programs: Has the programs of Kubernetes.
    """

    home: Path
    programs: Path
    children: list[Child] = field(default_factory=list)

    def kubectl(self, *words: str, stdin: str = "") -> str:
        """Run kubectl as the admin, and return what it prints.

        Raises:
            ControlPlaneError: kubectl failed; the text is what it printed.
        """
        files = (f"--kubeconfig={self.home / 'kubeconfig'}", f"--cache-dir={self.home / 'cache'}")
        done = subprocess.run(
            [self.programs / "kubectl", *files, *words],
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
            timeout=PATIENCE,
        )
        if done.returncode:
            raise ControlPlaneError(f"kubectl {' '.join(words)}: {done.stderr.strip()}")
        return done.stdout

    def empty_file_cache(self) -> None:
        """Empty the guest's cache. A cgroup pays only for the files that it is first to read."""
        with socket.create_connection((network.GUEST, 9), PATIENCE) as connection:
            connection.recv(1)

    def until(self, condition: Callable[[], object], what: str) -> None:
        """Wait for a condition.

        Raises:
            ControlPlaneError: The time is up, or a part has ended.
        """

        def is_met() -> bool:
            if condition():
                return True
            sleep(2)  # asking more often would take the processor from the guest
            return False

        Deadline(PATIENCE).until(is_met, what, self.children)


@contextmanager
def running(context: Context, home: Path) -> Iterator[Cluster]:
    """Run a cluster whose node is ready, with the CRDs of the operator and the images of pic."""
    network.connect()
    cluster = Cluster(home, disks.kubernetes_programs(context))
    api = _write_credentials(home)
    with ExitStack() as stack:
        spawner = Spawner()
        stack.callback(_reap, cluster.children)
        stack.callback(spawner.close)

        def start(name: str, command: Sequence[str]) -> None:
            cluster.children.append(spawner.start(name, command, home / f"{name}.log"))

        def serve(name: str, options: flags.Flags) -> None:
            words = (f"--{flag}={value}" for flag, value in options.items())
            start(name, [str(cluster.programs / name), *words])

        start("guest", _guest(context, home))
        serve("etcd", flags.etcd(home, _ETCD_PORT, _PEER_PORT))
        serve("kube-apiserver", _apiserver(home))
        cluster.until(api.is_ready, "API server that is ready")
        crds.install(api, "targets", Deadline(PATIENCE))
        client = {"kubeconfig": home / "kubeconfig", "leader-elect": "false", "secure-port": 0}
        serve("kube-scheduler", client)
        manager = {"root-ca-file": home / "server.crt", "node-monitor-grace-period": f"{PATIENCE}s"}
        serve("kube-controller-manager", {**client, **manager})
        cluster.until(lambda: _has_ready_node(api), "node that is ready")
        yield cluster


def _write_credentials(home: Path) -> Api:
    """Write one certificate for all servers, which also admits the API server to the kubelet."""
    authority = tls.make(home, f"IP:127.0.0.1,IP:{network.HOST},IP:{_SERVICE}").read_text()
    users = access.Users({access.ADMIN: (access.ADMIN_GROUP,)})
    token = users.token(access.ADMIN, ())
    kubeconfig = access.KUBECONFIG.format(
        user=access.ADMIN,
        token=token,
        server=f"https://{network.HOST}:{_PORT}",
        authority=base64.b64encode(authority.encode()).decode(),
    )
    access.write_private(home / "kubeconfig", kubeconfig)
    access.write_private(home / "tokens.csv", users.csv())
    access.write_private(home / "sa.key", access.signing_key())
    return Api(_PORT, token, authority)


def _apiserver(home: Path) -> flags.Flags:
    return {
        **flags.apiserver(home, _PORT, _ETCD_PORT),
        "bind-address": "0.0.0.0",  # noqa: S104 - the namespace has only loopback and the guest
        "advertise-address": network.HOST,
        "endpoint-reconciler-type": "lease",
        "disable-admission-plugins": "",
        "tls-cert-file": home / "server.crt",
        "tls-private-key-file": home / "server.key",
        "kubelet-client-certificate": home / "server.crt",
        "kubelet-client-key": home / "server.key",
        "kubelet-preferred-address-types": "InternalIP",
    }


def _guest(context: Context, home: Path) -> list[str]:
    """Write the disk with the files of this boot, and return QEMU's command."""
    guest, of_pic = disks.guest(context), images.of_pic(context)
    files = shutil.copytree(Path(__file__).with_name("guest"), home / "boot")
    for name in ("kubeconfig", "server.crt"):
        shutil.copy(home / name, files)
    images.write_stand_ins(guest / "busybox", files)
    for image, device in zip(of_pic, ("vdb", "vdc"), strict=True):
        images.write_outline(image, device, files)
    disks.write(files, home / "boot.img", "32M")
    cpu = qemu.processor(guest)
    context.echo(f"node: booting with {'KVM' if cpu == qemu.KVM else 'an emulated processor'}")
    return qemu.command(guest, cpu, [home / "boot.img", *(image.disk for image in of_pic)])


def _has_ready_node(api: Api) -> bool:
    nodes = api.request("GET", "/api/v1/nodes")["items"]
    conditions = (it for node in nodes for it in node["status"].get("conditions", ()))
    return any((it["type"], it["status"]) == ("Ready", "True") for it in conditions)


def _reap(children: Sequence[Child]) -> None:
    for child in children:
        child.process.wait()
