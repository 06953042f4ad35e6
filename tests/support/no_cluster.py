"""Keeps the tests, and each program that they start, away from the cluster of this machine."""

import os
from collections.abc import Iterator

import pytest

# With an empty kubeconfig, Helm and kubectl would try localhost:8080. With a context that does
# not exist, they fail before they connect.
KUBECONFIG = "apiVersion: v1\nkind: Config\ncurrent-context: this-test-has-no-cluster\n"
# Such variables can name a server, a context or a namespace without any kubeconfig.
PREFIXES = ("HELM_", "KUBERNETES_")


@pytest.fixture(scope="session", autouse=True)
def _hide_cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    file = tmp_path_factory.mktemp("no-cluster") / "kubeconfig"
    file.touch(0o600)
    file.write_text(KUBECONFIG)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("KUBECONFIG", str(file))
        for name in list(os.environ):
            if name.startswith(PREFIXES):
                patch.delenv(name)
        yield
