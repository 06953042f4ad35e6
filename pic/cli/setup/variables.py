"""Gives a watcher without a stack file a stack for Pi-hole alone, from three variables.

The stack lives in a temporary folder, since the image's own cannot be written. Its state may be
lost with it: the records carry the stack's id, which is derived, so the next start finds them.
"""

import contextlib
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from pic.cluster import listing
from pic.core import credentials, logs, pod_wording, temporary, wording
from pic.core.errors import SettingsError
from pic.run import stack_config
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import FOLDER, StackFile, list_stacks

STACK = "pihole"
_PURPOSES = {
    "PIHOLE_URL": "the URL of Pi-hole, such as http://192.168.1.2",
    credentials.PIHOLE_TOKEN: "a password of Pi-hole, preferably an app password",
    "DEFAULT_TARGET_IP": "the address for the records, such as that of your ingress controller",
}
_OF_PANGOLIN = ("PANGOLIN_URL", "PANGOLIN_ORG", credentials.API_KEY)


def is_stack_from_variables(root: Path, environment: Mapping[str, str]) -> bool:
    """Say whether only the variables describe a stack in this project."""
    if list_stacks(root) or not (root / "Pulumi.yaml").is_file():
        return False
    # Whoever names a Pangolin has lost a stack file, and must not get a watcher without hosts.
    if any(credentials.is_given(name, environment) for name in _OF_PANGOLIN):
        return False
    # One is enough, so that the user hears which of the others are missing.
    return any(environment.get(name) for name in _PURPOSES)


@contextlib.contextmanager
def enter_temporary_project(
    root: Path, namespace: str, pairs: Sequence[str], environment: Mapping[str, str]
) -> Iterator[Mapping[str, str]]:
    """Work in a temporary copy of a project that has the stack, and yield its environment.

    Args:
        root: The project, which stays as it is.
        namespace: The pod's namespace, where the register goes; empty outside a pod.
        pairs: The settings of the `--config` flags.
        environment: Holds the variables.

    Raises:
        SettingsError: A variable is missing or invalid.
        ClusterError: The cluster does not answer.
    """
    environment = {**environment, wording.VARIABLES_VARIABLE: "true"}
    wording.set_renderer(
        pod_wording.make_pod_renderer(wording.get_renderer(), environment, namespace)
    )
    values = _derive_stack_settings(namespace, pairs, environment)
    with (
        tempfile.TemporaryDirectory(prefix="pic-project-", dir=temporary.choose_folder()) as name,
        contextlib.chdir(name),
    ):
        folder = Path(name)
        for entry in root.iterdir():
            if entry.name != FOLDER:
                (folder / entry.name).symlink_to(entry)
        StackFile(folder, STACK).write_settings(values)
        if not environment.get("PULUMI_BACKEND_URL"):
            environment = {**environment, "PULUMI_BACKEND_URL": folder.as_uri()}
        logs.log(logs.INFO, f"stack {STACK} comes from variables, with the id {values['stackId']}")
        yield environment


def _derive_stack_settings(
    namespace: str, pairs: Sequence[str], environment: Mapping[str, str]
) -> dict[str, object]:
    values: dict[str, object] = {"targets": ["pihole"]}
    if namespace:
        values["registerNamespace"] = namespace
    settings, _ = parse({**values, **stack_config.parse_overrides(pairs)}, environment)
    if problems := list(_check_variables(settings, environment)):
        raise SettingsError(problems)
    access = listing.resolve_access(settings, environment, in_subprocess=True)
    cluster_id = listing.read_cluster_id(listing.connect_to_cluster(access), settings)
    stack_id = settings.stack_id or stack_config.derive_stack_id(cluster_id, namespace, STACK)
    return {**values, "clusterId": cluster_id, "stackId": stack_id}


def _check_variables(settings: Settings, environment: Mapping[str, str]) -> Iterator[str]:
    has_password = credentials.is_given(credentials.PIHOLE_PASSWORD, environment)
    given = (
        settings.pihole_url,
        has_password or environment.get(credentials.PIHOLE_TOKEN),
        settings.pihole_target_ip,
    )
    for (name, purpose), value in zip(_PURPOSES.items(), given, strict=True):
        if not value:
            yield f"{name} is not set, so set it to {purpose}"
