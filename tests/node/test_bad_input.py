"""With a wrong value the pod is not ready, Helm 3 says so, and an Event names the value."""

from dev.setup import programs
from tests.node.installs import NO_NEWT, volume
from tests.support.facts import mentions


def refusal(install, values):
    """Install with Helm 3, and return the message of the Event SetupFailed."""
    install.program = programs.helm3
    # Without newt, only the watcher can make Helm wait. A Helm that does not ends within seconds.
    done = install.attempt(values | NO_NEWT, seconds=30)
    assert done.returncode == 1
    assert "deadline exceeded" in done.stderr
    install.cluster.until(install.setup_failures, "Event SetupFailed")
    assert not install.is_ready()
    return install.setup_failures()[0]


def test_a_wrong_key(install, pangolin, pangolin_values):
    install.secret("pic-pangolin", key="wrong.made-up")

    assert mentions(refusal(install, pangolin_values), "pic-pangolin")
    assert pangolin.writes == []


def test_a_volume_that_the_pod_cannot_write(bare, pangolin, pangolin_values):
    # The kubelet makes this folder for root, and gives a hostPath to no group.
    bare.apply(volume({"hostPath": {"path": "/volumes/of-root", "type": "DirectoryOrCreate"}}))

    assert mentions(refusal(bare, pangolin_values), "pic-state", 65532)
    assert pangolin.writes == []
