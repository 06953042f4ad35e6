"""Compares Pulumi's own keys for the cluster, such as `kubernetes:context`, with what pic uses.

They configure Pulumi's default provider, which pic does not use. No message has a value of theirs,
or anything read from it, because a kubeconfig may be given as content, and any key as a secret.
"""

import os
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from pic.cluster.pinned import Pinned, find_server
from pic.core import named_files, wording, yaml_text
from pic.core.errors import ClusterError
from pic.core.json_values import MalformedError, Raw, as_map
from pic.core.yaml_text import YamlError
from pic.model.notices import Notice, Ref
from pic.model.reasons import Reason
from pic.settings import misplaced, project_file, pulumi_yaml
from pic.settings.parse import Settings
from pic.settings.stack_file import FOLDER, shorten_stack_name
lazy from pic.cluster import access

CONTEXT = "kubernetes:context"
KUBECONFIG = "kubernetes:kubeconfig"
CLUSTER = "kubernetes:cluster"
NAMES = (CONTEXT, KUBECONFIG, CLUSTER)


@dataclass(frozen=True, slots=True)
class PulumiKey:
    """One of the three keys, as a stack has it.

    Attributes:
        value: A text, or a map for a secret or for the content of a kubeconfig.
        place: Where the user removes it.
    """

    value: object = field(repr=False)
    place: str

    @property
    def is_encrypted(self) -> bool:
        """Whether only Pulumi can read the value."""
        return isinstance(self.value, dict) and "secure" in self.value


def read_keys(root: Path, stack: str, of_engine: Raw | None = None) -> dict[str, PulumiKey]:
    """Return the keys that a stack has, also from the project file.

    Args:
        root: The folder of the project.
        stack: The name of the stack, which need not have a file.
        of_engine: The configuration that Pulumi has handed to a program, with secrets decrypted.
    """
    of_project = {
        name: value.get("value", value) if isinstance(value, dict) else value
        for name, value in _read_config(root / project_file.NAME).items()
    }
    stack_file = f"{FOLDER}/Pulumi.{shorten_stack_name(stack)}.yaml"
    of_stack = _read_config(root / stack_file)
    values = {**of_project, **of_stack, **(of_engine or {})}
    places = {
        **dict.fromkeys(of_project, project_file.NAME),
        **dict.fromkeys(of_stack, stack_file),
    }
    return {
        name: PulumiKey(values[name], places.get(name, "Pulumi's configuration"))
        for name in NAMES
        if values.get(name) not in (None, "")
    }


def _read_config(path: Path) -> Raw:
    try:
        content, _ = yaml_text.read_with_lines(path, pulumi_yaml.PulumiLoader)
        return misplaced.get_config(as_map(content, path.name))
    except OSError, YamlError, MalformedError:
        # The reader of the settings reports a damaged file.
        return {}


def get_context(keys: Mapping[str, PulumiKey]) -> str:
    """Return the context that the keys name; empty if they name none in plain text."""
    key = keys.get(CONTEXT)
    if key is None or key.is_encrypted:
        return ""
    return str(key.value)


def compare_keys(
    keys: Mapping[str, PulumiKey], settings: Settings, environment: Mapping[str, str]
) -> tuple[Notice, ...]:
    """Return a warning for each key that is not known to agree with pic. This sends no request."""
    if not keys:
        return ()
    try:
        used = access.resolve_access(settings, environment).pinned
    except ClusterError:
        # A review of files has no cluster to compare with, and any other run reports this error.
        return ()
    own_files = [file.absolute() for file in access.list_kubeconfig_files(settings, environment)]
    return tuple(
        Notice(
            Reason.SETTING_DIFFERS,
            Ref("Setting", "", name),
            f"{name} {problem}. pic does not follow that key, and uses the context {used.context}."
            f" {advise_on_key(name, keys[name])}",
        )
        for name, problem in _find_disagreements(keys, used, own_files, settings.context)
    )


def advise_on_key(name: str, key: PulumiKey) -> str:
    """Say how to make pic use what a key names, and how to drop the key."""
    context = wording.name_setting("context")
    adoption = {
        CONTEXT: f"To use the key's context, set {context} to its name",
        KUBECONFIG: "To use the key's kubeconfig, set KUBECONFIG to the path of a file that has it",
        CLUSTER: f"To use the key's cluster, set {context} to a context of that cluster",
    }[name]
    lead = "In any case" if key.is_encrypted else "Otherwise"
    return f"{adoption}. {lead}, remove the key from {key.place}"


def _find_disagreements(
    keys: Mapping[str, PulumiKey], used: Pinned, own_files: list[Path], own_context: str
) -> Iterator[tuple[str, str]]:
    for name, key in keys.items():
        if key.is_encrypted:
            yield name, "is encrypted, so pic cannot tell where it leads"
        elif name == CONTEXT:
            if get_context(keys) != used.context:
                yield name, "names another context"
        elif not (server := _find_key_server(name, keys, own_files, own_context)):
            yield name, "leads to no server that pic can find"
        elif server.rstrip("/") != used.server.rstrip("/"):
            yield name, "leads to another server"


def _find_key_server(
    name: str, keys: Mapping[str, PulumiKey], own_files: list[Path], own_context: str
) -> str:
    """Return the server to which the kubeconfig or the cluster leads; empty if that is unknown."""
    cluster = str(keys[CLUSTER].value) if name == CLUSTER else ""
    try:
        if KUBECONFIG not in keys:
            return find_server(own_files, cluster=cluster)
        source = _parse_kubeconfig(keys[KUBECONFIG].value)
        # In a file that pic itself reads, pic:context overrules the current context.
        context = own_context if source in own_files else ""
        return find_server([source], get_context(keys) or context, cluster)
    except ClusterError, MalformedError, YamlError:
        return ""


def _parse_kubeconfig(value: object) -> Path | Raw:
    """Return the file that a value names, or else its content, as Pulumi's provider takes both."""
    if isinstance(value, str):
        path = os.path.expanduser(value)  # noqa: PTH111 - Path's method fails for an unknown user
        if named_files.exists(path):
            return Path(path).absolute()
        value = yaml_text.parse(value)
    return as_map(value, KUBECONFIG)
