"""Asks the exec plugin of a kubeconfig for credentials, as client-go does.

The plugin writes to pic's standard error, since it may ask the user to log in. Its standard output
is a secret, which no error quotes.
"""

import base64
import json
import math
import os
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime

from pic.cluster.endpoint import ServerAccess
from pic.cluster.pinned import make_no_access_error, require_text
from pic.core import file_variables, text_files, yaml_text
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_list, as_map

_GROUP = "client.authentication.k8s.io"
_V1 = f"{_GROUP}/v1"
_BETA = f"{_GROUP}/v1beta1"
_KIND = "ExecCredential"
# At a terminal, the plugin may wait for its user to log in.
SECONDS = 120
LOGIN_SECONDS = 600


@dataclass(frozen=True, slots=True, kw_only=True)
class Plugin:
    """The `exec` of a user; `mode` is its `interactiveMode`."""

    command: str
    version: str
    mode: str
    hint: str
    wants_cluster: bool
    arguments: tuple[str, ...] = field(repr=False)
    variables: Mapping[str, str] = field(repr=False)


def parse(value: Raw) -> Plugin:
    """Return the plugin that an `exec` describes.

    Raises:
        ClusterError: kubectl would refuse it.
        MalformedError: A value has the wrong form.
    """
    command = require_text(value.get("command"))
    version = require_text(value.get("apiVersion"))
    mode = require_text(value.get("interactiveMode")) or ("IfAvailable" if version == _BETA else "")
    entries = [as_map(variable, "env") for variable in as_list(value.get("env"), "env")]
    variables = {
        require_text(variable.get("name")): require_text(variable.get("value"))
        for variable in entries
    }
    for is_met, need in (
        (bool(command), "a command"),
        (version in (_V1, _BETA), f"the apiVersion {_V1} or {_BETA}"),
        (
            mode in ("Never", "IfAvailable", "Always"),
            "interactiveMode Never, IfAvailable or Always",
        ),
        ("" not in variables, "a name for each entry of env"),
    ):
        if not is_met:
            raise make_no_access_error(f"the exec plugin of the user needs {need}")
    return Plugin(
        command=command,
        version=version,
        mode=mode,
        hint=require_text(value.get("installHint")),
        wants_cluster=value.get("provideClusterInfo") is True,
        arguments=tuple(map(require_text, as_list(value.get("args"), "args"))),
        variables=variables,
    )


def run(
    plugin: Plugin, access: ServerAccess, cluster: Raw, environment: Mapping[str, str]
) -> ServerAccess:
    """Return an access with the credentials of a plugin.

    Raises:
        ClusterError: The plugin is missing, fails, or gives no credentials.
    """
    interactive = plugin.mode != "Never" and os.isatty(0)
    if plugin.mode == "Always" and not interactive:
        raise _make_plugin_error(plugin, "needs a terminal, since its interactiveMode is Always")
    # The PATH of the plugin's own `env` does not say where the plugin is.
    program = shutil.which(plugin.command, path=environment.get("PATH"))
    if program is None:
        hint = "".join(filter(str.isprintable, " ".join(plugin.hint.split())))
        raise _make_plugin_error(plugin, f"is not found, or not executable. {hint or 'Install it'}")
    spec: dict[str, object] = {"interactive": interactive}
    if plugin.wants_cluster:
        spec["cluster"] = _build_cluster_info(access, cluster)
    info = json.dumps({"kind": _KIND, "apiVersion": plugin.version, "spec": spec}, default=str)
    variables = file_variables.hide_in_environment({**environment, **plugin.variables})
    try:
        result = subprocess.run(  # noqa: S603 - the user's kubeconfig names it
            [program, *plugin.arguments],
            stdin=None if interactive else subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            env={**variables, "KUBERNETES_EXEC_INFO": info},
            check=False,
            timeout=LOGIN_SECONDS if interactive else SECONDS,
        )
    except subprocess.TimeoutExpired as error:
        raise _make_plugin_error(
            plugin, f"gave no answer in {error.timeout:g} s. Log in, and try again"
        ) from None
    except OSError as error:
        raise _make_plugin_error(plugin, f"cannot be started: {error.strerror}") from error
    if result.returncode:
        raise _make_plugin_error(
            plugin, f"failed with exit code {result.returncode}. Log in, and try again"
        )
    try:
        return _with_exec_credential(
            plugin, access, _decode_output(text_files.decode(result.stdout))
        )
    except ValueError, yaml_text.YamlError:
        raise _make_plugin_error(plugin, f"printed no {_KIND}") from None


def _decode_output(output: str) -> Raw:
    try:
        return as_map(json.loads(output), _KIND)
    except json.JSONDecodeError:
        return as_map(yaml_text.parse(output), _KIND)


def _with_exec_credential(plugin: Plugin, access: ServerAccess, output: Raw) -> ServerAccess:
    if (output.get("apiVersion", plugin.version), output.get("kind", _KIND)) != (
        plugin.version,
        _KIND,
    ):
        raise _make_plugin_error(plugin, f"printed no {_KIND} of {plugin.version}")
    status = as_map(output.get("status"), "status")
    token, certificate, key = (
        require_text(status.get(name))
        for name in ("token", "clientCertificateData", "clientKeyData")
    )
    if bool(certificate) != bool(key) or not (token.strip() or certificate):
        raise _make_plugin_error(plugin, "must print a token, or a certificate with its key")
    end = status.get("expirationTimestamp")
    return replace(
        access,
        authorization=f"Bearer {token.strip()}" if token else "",
        certificate=certificate,
        key=key,
        expires=datetime.fromisoformat(str(end)).timestamp() if end else math.inf,
    )


def _build_cluster_info(access: ServerAccess, cluster: Raw) -> Raw:
    extensions = [
        as_map(extension, "extension") for extension in as_list(cluster.get("extensions"), "them")
    ]
    configs = (
        extension.get("extension")
        for extension in extensions
        if extension.get("name") == f"{_GROUP}/exec"
    )
    values = {
        "server": cluster.get("server"),
        "tls-server-name": access.server_name,
        "insecure-skip-tls-verify": not access.verify,
        "certificate-authority-data": base64.b64encode(access.authority.encode()).decode(),
        "proxy-url": cluster.get("proxy-url"),
        "disable-compression": cluster.get("disable-compression"),
    }
    return {
        **{name: value for name, value in values.items() if value},
        "config": next(configs, None),
    }


def _make_plugin_error(plugin: Plugin, problem: str) -> ClusterError:
    return ClusterError(
        f"cannot connect to the cluster: the exec plugin {plugin.command} of the kubeconfig"
        f" {problem}"
    )
