"""Loads all code that a watcher can reach, so that an upgrade cannot mix two releases in it."""

import os
import sys
from collections.abc import Mapping

from pic.core import lazy_imports, version, wording
from pic.core.errors import SettingsError
from pic.settings.parse import Settings
from pic.settings.targets import select_active
from pic.targets import registry
from pic.targets.base import kubernetes
from pic.watch import memory

# Only other verbs and the watcher's children use these. Together they would double its memory.
UNUSED = frozenset(
    {
        "pic.backend.installation.automation",
        "pic.backend.installation.metadata",
        "pic.cli.common.component",
        "pic.cli.main.pages",
        "pic.cluster.kubeconfig.client",
        "pic.cluster.kubeconfig.config",
        "pic.core.text.tabulate",
        "pic.targets.operator.target.doctor",
        "pic.targets.operator.target.hooks",
        "pic.targets.pangolin_api.target.doctor",
        "pic.targets.pangolin_api.target.doctor_features",
        "pic.targets.pangolin_api.target.setup",
        "pic.targets.pihole.target.doctor",
        "pic.targets.pihole.target.setup",
    }
)
# Few stacks have a regular expression, and RE2 takes 3 MB. It is no part of a release of pic.
ON_DEMAND = frozenset(
    {
        "pic.model.expressions.re2",
        "pic.planning.hosts.proxies.traefik_rules.re2",
        "pic.planning.sources.paths.re2",
        "pic.planning.sources.rewrite_doubts.re2",
    }
)


def load_code(settings: Settings, environment: Mapping[str, str]) -> None:
    """Load the code for these settings. A restart with other settings calls this again.

    Raises:
        SettingsError: A target would come from another pic than the rest.
    """
    names = {*select_active(settings.targets), registry.name_host_target(settings)}
    is_loaded = all(registry.ENTRIES[name].module in sys.modules for name in names)
    if not is_loaded and version.is_replaced():
        problem = "the stack has a new target, and pic was upgraded while this watcher ran"
        raise SettingsError([f"{problem}. Start {wording.format_command('watch')} again"])
    # Twice, so that the modules in between fill the memory that the first call frees.
    memory.drop_annotations()
    for name in names:
        registry.load_target(name)
    if not _is_in_read_only_pod(environment):
        lazy_imports.resolve_names(UNUSED | ON_DEMAND)
    memory.drop_annotations()
    # This reads a file of the installation, once.
    kubernetes.read_plugin_version()


def _is_in_read_only_pod(environment: Mapping[str, str]) -> bool:
    """Say whether nothing can replace pic's files. Code that never runs would cost 5 MB there."""
    is_pod = bool(environment.get("KUBERNETES_SERVICE_HOST"))
    return is_pod and bool(os.statvfs(sys.prefix).f_flag & os.ST_RDONLY)
