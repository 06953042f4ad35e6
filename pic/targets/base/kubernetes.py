"""Configures the Kubernetes provider, which the register and the operator's objects share."""

import json
from functools import cache
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from pathlib import Path
from typing import cast

from pic.settings.parse import Settings
from pic.targets.base.interface import Provider

# The provider allows 50 requests a second by default, which is slower than the engine.
QPS = 1000
BURST = 2000


@cache
def read_plugin_version() -> str:
    """Return the version of the plugin, from the file in which its Python package tells Pulumi."""
    # `importlib.metadata` would add 2 MB to the watcher, and importing the package far more.
    package = cast("ModuleSpec", find_spec("pulumi_kubernetes"))
    plugin = Path(str(package.origin)).with_name("pulumi-plugin.json")
    return str(json.loads(plugin.read_bytes())["version"])


def build_provider(cluster_id: str, settings: Settings) -> Provider:
    """Return the only provider, which is bound to this cluster.

    It finds its credentials as kubectl does, through KUBECONFIG or in the pod, so no path and no
    credential enters the state. KUBECONFIG of an engine that pic starts leads to one cluster only.
    """
    inputs = {
        # Without this empty value the SDK would fill in the path of KUBECONFIG.
        "kubeconfig": "",
        "context": settings.context or None,
        "cluster_identifier": cluster_id,
        # Otherwise the plugin would replace a ConfigMap of the register in order to change it.
        "enable_config_map_mutable": True,
        "kube_client_settings": {"qps": QPS, "burst": BURST},
    }
    return Provider("kubernetes", "cluster", inputs)
