"""A run that prints little still says that Pulumi's key names another cluster."""

import pytest

from pic.run import pulumi_keys
from tests.support.narrowing import new_host


@pytest.mark.parametrize("verb", ["up", "destroy"])
def test_an_idle_run_and_a_destroy_warn_of_another_context(verb, monkeypatch):
    with new_host() as host:
        host.deploy()
        key = pulumi_keys.PulumiKey("other", "the stack file")
        monkeypatch.setattr(pulumi_keys, "read_keys", lambda *_: {pulumi_keys.CONTEXT: key})

        run = host.ask(verb, "--yes")

        assert run.err.count(f"{pulumi_keys.CONTEXT} names another context") == 1
