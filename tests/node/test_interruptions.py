"""An upgrade, a deleted pod and a new key lose no host, double none, and open none."""

import pytest

from dev.node import images
from dev.pangolin_api import Fault
from dev.setup import programs
from dev.toolchain.context import CHECKOUT
from tests.node.installs import LOGIN, NO_NEWT, WATCHER


def publish(install, pangolin, *names):
    """Ask for hosts with a login, and wait until they have it."""
    install.expose(*names, annotations=LOGIN)
    await_hosts(install, pangolin, *names)


def await_hosts(install, pangolin, *names):
    def are_there():
        return all(pangolin.reach(f"{name}.example.com") == "login" for name in names)

    install.cluster.until(are_there, f"hosts {names}")
    install.settle()


def record(pangolin):
    """Return a list that gets what the proxy serves after each request."""
    moments = []
    pangolin.watch = moments.append
    return moments


def assert_unharmed(pangolin, moments, *, old, new):
    """Check that the old host never lost its login, and that no new one was ever without it."""
    hosts = [f"{name}.example.com" for name in (old, *new)]
    assert {moment.reach(hosts[0]) for moment in moments} == {"login"}
    assert {moment.reach(host) for moment in moments for host in hosts[1:]} == {"nothing", "login"}
    assert sorted(row["fullDomain"] for row in pangolin.store.resources.values()) == sorted(hosts)
    assert len(pangolin.store.targets) == len(hosts)


# With the chart's grace period, the run may end by itself. After one second it is killed.
@pytest.mark.parametrize("grace", [(), ("--now",)], ids=["gracefully", "killed"])
def test_a_pod_that_is_deleted_while_pulumi_writes(install, pangolin, pangolin_values, grace):
    install.expose("old", annotations=LOGIN)
    install.deploy(pangolin_values | NO_NEWT)
    await_hosts(install, pangolin, "old")
    moments = record(pangolin)
    # Pangolin creates one of the hosts, and the pod never learns of it.
    pangolin.inject(Fault("hang", effect=True, method="PUT", path="/resource$"))
    install.expose("a", "b", "c", annotations=LOGIN)
    install.cluster.until(lambda: not pangolin.faults_left, "request that creates a host")

    install.cluster.kubectl("--namespace=pic", "delete", "pods", WATCHER, *grace)

    await_hosts(install, pangolin, "a", "b", "c")
    assert_unharmed(pangolin, moments, old="old", new=["a", "b", "c"])


def test_a_replaced_key_needs_no_restart(install, pangolin, pangolin_values):
    install.expose("old", annotations=LOGIN)
    install.deploy(pangolin_values | NO_NEWT)
    await_hosts(install, pangolin, "old")
    moments, before = record(pangolin), install.pod()

    pangolin.allow("second.made-up", "home")
    install.secret("pic-pangolin", key="second.made-up")
    del pangolin.store.keys[pangolin.key.partition(".")[0]]
    publish(install, pangolin, "new")

    after = install.pod()
    assert after["metadata"]["uid"] == before["metadata"]["uid"]
    assert [it["restartCount"] for it in after["status"]["containerStatuses"]] == [0]
    assert_unharmed(pangolin, moments, old="old", new=["new"])


def test_an_upgrade_from_an_earlier_release(install, pangolin, pangolin_values, tmp_path):
    install.program = programs.helm3
    images.check_out_earlier(CHECKOUT, tmp_path)
    install.expose("old", annotations=LOGIN)
    earlier = install.attempt(pangolin_values, chart=tmp_path / "deploy/chart", tag=images.EARLIER)
    assert earlier.returncode == 0, earlier.stderr
    await_hosts(install, pangolin, "old")
    moments = record(pangolin)

    install.deploy({}, "--reset-then-reuse-values")

    assert install.pod()["spec"]["containers"][0]["image"].endswith(images.CURRENT)
    publish(install, pangolin, "new")
    assert_unharmed(pangolin, moments, old="old", new=["new"])
    assert [site["name"] for site in pangolin.store.sites.values()] == ["Home", "pic"]
