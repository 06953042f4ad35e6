"""Finds the Pulumi CLI and its Kubernetes plugin, and has Pulumi's installers fetch them."""

import os
import re
import shutil
import subprocess
from collections.abc import Mapping
from http.client import HTTPException
from pathlib import Path
lazy from importlib import metadata

lazy from pulumi import automation

from pic.core import file_variables, wording
from pic.core.errors import EngineError
from pic.core.version import spell_for_pulumi

type Version = tuple[int, int, int]

PLUGIN = "resource-kubernetes"
PLUGIN_SDK = "pulumi-kubernetes"
_VERSION = re.compile(r"v?(\d+)\.(\d+)\.(\d+)")


def parse_version(text: str) -> Version | None:
    """Read a text that begins with a version such as `v1.2.3`; None if it does not."""
    match = _VERSION.match(text)
    return (int(match[1]), int(match[2]), int(match[3])) if match else None


def get_pulumi_home(environment: Mapping[str, str]) -> Path:
    """Return the folder in which Pulumi keeps its plugins and versions."""
    named = environment.get("PULUMI_HOME")
    return Path(named) if named else Path(environment.get("HOME", "")) / ".pulumi"


def find_cli(environment: Mapping[str, str]) -> str | None:
    """Return the CLI on PATH, or else the newest that an installer has left; None without one."""
    return shutil.which("pulumi", path=build_search_path(environment))


def build_search_path(environment: Mapping[str, str]) -> str:
    """Return PATH, followed by the folders of Pulumi's installers."""
    folder = get_pulumi_home(environment)
    versions = sorted(
        folder.glob("versions/*"), key=lambda path: parse_version(path.name) or (0, 0, 0)
    )
    # Without a home the folder lies in the project, and a branch must not bring its own CLI.
    roots = [*reversed(versions), folder] if folder.is_absolute() else []
    installed = (str(root / "bin") for root in roots if (root / "bin" / "pulumi").is_file())
    return os.pathsep.join([environment.get("PATH", os.defpath), *installed])


def find_cached_plugins(environment: Mapping[str, str]) -> set[Version]:
    """Return the versions of the plugin that the engine accepts from its cache."""
    versions = set()
    for folder in (get_pulumi_home(environment) / "plugins").glob(f"{PLUGIN}-v*"):
        # Pulumi creates this file while it installs a plugin, and deletes it at the end.
        is_partial = folder.with_name(f"{folder.name}.partial").exists()
        if (folder / f"pulumi-{PLUGIN}").is_file() and not is_partial:
            versions.add(parse_version(folder.name.removeprefix(f"{PLUGIN}-")))
    return {version for version in versions if version}


def has_plugin(environment: Mapping[str, str]) -> bool:
    """Say whether the engine has the plugin, in the version of the Python package or on PATH."""
    on_path = shutil.which(f"pulumi-{PLUGIN}", path=build_search_path(environment))
    needed = parse_version(metadata.version(PLUGIN_SDK))
    return bool(on_path) or needed in find_cached_plugins(environment)


def install_cli(environment: Mapping[str, str]) -> str:
    """Download the CLI in the version of the Python package, and return its path.

    Raises:
        EngineError: The installer failed.
    """
    root = get_pulumi_home(environment).absolute() / "versions" / metadata.version("pulumi")
    try:
        return automation.PulumiCommand.install(root=str(root)).command
    except (OSError, HTTPException, subprocess.SubprocessError) as error:
        reason = find_installer_reason(getattr(error, "output", None) or b"") or error
        raise EngineError(
            f"Pulumi's installer failed: {reason}. It needs get.pulumi.com, and curl."
            f" Run {wording.format_command('init')} --install-pulumi again,"
            " or put a Pulumi CLI on PATH: https://www.pulumi.com/docs/install/"
        ) from error


def find_installer_reason(output: bytes) -> str:
    """Return the errors in the output of Pulumi's install script, on one line."""
    text = re.sub(r"\x1b\[[\d;]*m", "", output.decode(errors="replace"))
    # The script ends each failure with the same apology.
    text = text.partition("We're sorry, but it looks like something")[0]
    # Each step begins with such a line. An earlier one may have failed without harm.
    last_step = re.split(r"(?m)^\+ .*", text)[-1]
    # The error of curl stands between its progress meter and general advice.
    if curl_error := re.search(r"curl: [^\r\n]*", last_step):
        return curl_error[0]
    return " ".join(last_step.split())


def install_plugin(cli: str, environment: Mapping[str, str]) -> None:
    """Download the plugin in the version of the Python package.

    Raises:
        EngineError: The CLI failed.
    """
    version = spell_for_pulumi(metadata.version(PLUGIN_SDK))
    arguments = ["plugin", "install", "resource", "kubernetes", version]
    reason = try_command([cli, *arguments, "--non-interactive"], environment)
    if reason is not None:
        raise EngineError(
            f"Pulumi could not install its Kubernetes plugin: {reason or 'it gave no reason'}."
            f" Run {wording.format_command('init')} --install-pulumi again, or bring the plugin's"
            f" archive here and run {cli} {' '.join(arguments)} --file ARCHIVE"
        )


def try_command(
    command: list[str], environment: Mapping[str, str], timeout: float | None = None
) -> str | None:
    """Run Pulumi's CLI, and return its last line of error; None if it succeeds."""
    result = subprocess.run(  # noqa: S603 - the user's CLI, without a shell
        command,
        env={**file_variables.hide_in_environment(environment), "PULUMI_SKIP_UPDATE_CHECK": "true"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
        timeout=timeout,
    )
    if result.returncode == 0:
        return None
    return result.stderr.strip().rpartition("\n")[2].removeprefix("error: ")
