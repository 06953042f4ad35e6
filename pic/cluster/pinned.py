"""Merges kubeconfig files as client-go does, and pins one context of them.

A run reads the files once. Whatever it starts gets the pinned context instead of the files, so a
switch of the current context does not lead the engine to another cluster than the guard has read.
"""

import base64
import os
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import yaml

from pic.core import named_files, wording, yaml_text
from pic.core.errors import ClusterError
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.core.yaml_text import YamlError

WRONG_FORM = "the cluster or the user of the context has a value of the wrong form"
# The keys of a cluster and of a user that hold a path, relative to the file.
_PATHS = ("certificate-authority", "client-certificate", "client-key", "tokenFile")
_CLUSTER = "cluster"
_USER = "user"


@dataclass(frozen=True, slots=True)
class Pinned:
    """One context of a kubeconfig, with absolute paths.

    It holds secrets, so its representation shows the context only.

    Attributes:
        context: The name of the context.
        cluster: The cluster of the context, as kubeconfig files describe it.
        user: The user of the context; empty sends no credentials.
    """

    context: str
    cluster: Raw = field(repr=False)
    user: Raw = field(repr=False)

    @property
    def server(self) -> str:
        """The URL of the API server."""
        return as_str(self.cluster.get("server"))

    @property
    def place(self) -> str:
        """The context and its server, for a message."""
        return f"context {self.context} leads to {self.server}"

    def format_kubeconfig(self, other_names: Collection[str] = ()) -> str:
        """Return a kubeconfig with this context alone.

        Args:
            other_names: Further names of the context, such as those in the state of a stack.
        """
        names = [self.context, *sorted(set(other_names) - {self.context})]
        context = {"cluster": _CLUSTER, "user": _USER}
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": self.context,
            "contexts": [{"name": name, "context": dict(context)} for name in names],
            "clusters": [{"name": _CLUSTER, "cluster": dict(self.cluster)}],
            "users": [{"name": _USER, "user": dict(self.user)}],
        }
        return yaml.safe_dump(content, sort_keys=False)


def make_no_access_error(reason: str) -> ClusterError:
    """Return the error for a configuration that leads to no cluster."""
    remedy = f"Set KUBECONFIG, or {wording.name_setting('context')} to one of its contexts"
    if wording.is_component():
        remedy = "Set the kubeconfig and context of the Kubernetes provider"
    return ClusterError(f"cannot connect to the cluster: {reason.rstrip('.')}. {remedy}")


def make_file_error(name: str, error: OSError, value: str = "") -> ClusterError:
    """Return the error for a value that names no readable file. See `describe_needed_file`."""
    return make_no_access_error(named_files.describe_needed_file(name, str(error.strerror), value))


def format_files(files: Sequence[Path]) -> str:
    """Return the kubeconfig files for a message, without an entry that may be a credential."""
    return ", ".join(dict.fromkeys(named_files.format_path(str(file)) for file in files))


def require_text(value: object) -> str:
    """Return a text of a kubeconfig; empty if it is absent.

    Raises:
        MalformedError: It is something else, which kubectl refuses too.
    """
    if not isinstance(value, str | None):
        raise MalformedError(WRONG_FORM)
    return value or ""


def pin_context(files: Sequence[Path], context: str) -> Pinned | None:
    """Return one context of the files; None if no file has a current context.

    Args:
        files: The files in the order of KUBECONFIG. The first one that has a name wins, and a file
            that does not exist is left out.
        context: The name of the context; empty selects the current context.

    Raises:
        ClusterError: A file cannot be read, or the context leads to no server.
    """
    merged = _Merged()
    for file in files:
        merged.add_file(file)
    name = context or merged.current
    if not name:
        return None
    places = format_files(files)
    if name not in merged.contexts:
        raise make_no_access_error(f"there is no context {name!r} in {places}")
    chosen = merged.contexts[name]
    cluster = merged.clusters.get(as_str(chosen.get("cluster")), {})
    if not as_str(cluster.get("server")):
        raise make_no_access_error(f"the cluster of context {name!r} has no server in {places}")
    user = merged.users.get(as_str(chosen.get("user")), {})
    return Pinned(name, cluster, _with_kubeconfig_variable(user, files))


def find_server(sources: Sequence[Path | Raw], context: str = "", cluster: str = "") -> str:
    """Return the server of a cluster, or else of a context; empty if the kubeconfigs have none.

    Args:
        sources: Each is a file, or the content of one.
        context: The name of a context; empty selects the current one.
        cluster: The name of a cluster; empty selects that of the context.

    Raises:
        ClusterError: A file cannot be read.
        MalformedError: A content is no kubeconfig.
    """
    merged = _Merged()
    for source in sources:
        if isinstance(source, Path):
            merged.add_file(source)
        else:
            merged.add_content(source, Path())
    chosen = merged.contexts.get(context or merged.current, {})
    name = cluster or as_str(chosen.get("cluster"))
    return as_str(merged.clusters.get(name, {}).get("server"))


def _is_encoded_kubeconfig(content: object) -> bool:
    """Say whether a file has a kubeconfig in base64, as many other tools want it in a secret."""
    try:
        return isinstance(content, str) and b"clusters" in base64.b64decode(content)
    except ValueError:
        return False


@dataclass
class _Merged:
    """The contexts, clusters and users of all files, by name; the first of each name counts."""

    current: str = ""
    contexts: dict[str, Raw] = field(default_factory=dict)
    clusters: dict[str, Raw] = field(default_factory=dict)
    users: dict[str, Raw] = field(default_factory=dict)

    def add_file(self, file: Path) -> None:
        try:
            content = yaml_text.read(file)
            if _is_encoded_kubeconfig(content):
                raise ClusterError(
                    f"the kubeconfig {file} is encoded in base64. Store it as plain YAML, also in"
                    " the secret of a CI job"
                )
            self.add_content(as_map(content, "it"), file.absolute().parent)
        except FileNotFoundError:
            return
        except OSError as error:
            raise make_file_error("the path of a kubeconfig", error, str(file)) from None
        except (YamlError, MalformedError) as error:
            raise make_no_access_error(f"{file} is no kubeconfig: {error}") from error

    def add_content(self, content: Raw, folder: Path) -> None:
        self.current = self.current or as_str(content.get("current-context"))
        for key, part, known in (
            ("contexts", "context", self.contexts),
            ("clusters", "cluster", self.clusters),
            ("users", "user", self.users),
        ):
            for name, value in _list_named_entries(content, key, part):
                known.setdefault(name, _with_absolute_paths(value, folder))


def _list_named_entries(content: Raw, key: str, part: str) -> Iterator[tuple[str, Raw]]:
    for item in as_list(content.get(key), key):
        entry = as_map(item, f"an entry of {key}")
        yield as_str(entry.get("name")), as_map(entry.get(part), f"{part} in {key}")


def _with_absolute_paths(value: Raw, folder: Path) -> Raw:
    """Return a cluster or a user with absolute paths."""
    paths = {key: str(folder / as_str(value[key])) for key in _PATHS if value.get(key)}
    plugin = as_map(value.get("exec"), "exec")
    command = as_str(plugin.get("command"))
    # A command without a slash is looked for on PATH.
    if os.sep in command:
        return {**value, **paths, "exec": {**plugin, "command": str(folder / command)}}
    return {**value, **paths}


def _with_kubeconfig_variable(user: Raw, files: Sequence[Path]) -> Raw:
    """Return a user whose exec plugin finds the kubeconfig of the run, as kubectl would start it.

    Some plugins look for their cache or their login beside the kubeconfig.
    """
    plugin = as_map(user.get("exec"), "exec")
    if not plugin:
        return user
    variables = as_list(plugin.get("env"), "env")
    names = {as_str(entry.get("name")) for entry in variables if isinstance(entry, Mapping)}
    if "KUBECONFIG" in names:
        return user
    paths = os.pathsep.join(str(file.absolute()) for file in files)
    origin = {"name": "KUBECONFIG", "value": paths}
    return {**user, "exec": {**plugin, "env": [*variables, origin]}}
