"""Checks the Pulumi CLI, its Kubernetes plugin, and the Python packages."""

import sys
from collections.abc import Iterator, Sequence
from importlib import metadata
from pathlib import Path

from pic.backend.installation import PLUGIN_SDK, cached_plugins, home, parse_version
from pic.cli.project_files import requirements
from pic.core import wording
from pic.report.findings import Finding, failed, passed, run_check, skipped, warned
from pic.targets.base.doctor_context import DoctorContext

# The first with an exit code for a stack that does not exist. Pulumi.yaml demands the same.
CLI_MINIMUM = (3, 227, 0)
PLUGIN_MINIMUM = (4, 25, 0)
PLUGIN_END = (5, 0, 0)
SDK = PLUGIN_SDK
REQUIREMENTS = "requirements.txt"


def examine(context: DoctorContext) -> Iterator[Finding]:
    """Yield the findings on the toolchain."""
    yield from run_check("pulumi", lambda: _cli(context))
    yield from run_check("plugin", lambda: _plugin(context))
    yield from run_check("packages", lambda: _packages(context.root / REQUIREMENTS))


def _as_text(version: Sequence[int]) -> str:
    return ".".join(map(str, version))


def _cli(context: DoctorContext) -> Iterator[Finding]:
    name = "pulumi"
    remedy = f"install Pulumi {_as_text(CLI_MINIMUM)} or newer"
    if not context.pulumi:
        remedy = (
            f"{remedy} with {wording.for_stack('init')} --install-pulumi, or add its folder to PATH"
        )
        yield failed(name, "there is no pulumi on PATH", remedy)
        return
    result = context.run_pulumi("version")
    version = parse_version(result.stdout.strip())
    if version is None:
        yield failed(name, f"{context.pulumi} does not print its version", remedy)
    elif version < CLI_MINIMUM:
        yield failed(name, f"{_as_text(version)} at {context.pulumi} is too old", remedy)
    else:
        yield passed(name, f"{_as_text(version)} at {context.pulumi}")


def _plugin(context: DoctorContext) -> Iterator[Finding]:
    name = "plugin"
    cached = cached_plugins(context.environment)
    sdk = _installed(SDK)
    version = parse_version(sdk or "")
    if version is None:
        yield failed(name, f"the Python package {SDK} is missing", f"install {REQUIREMENTS}")
    elif not PLUGIN_MINIMUM <= version < PLUGIN_END:
        versions = f">={_as_text(PLUGIN_MINIMUM)},<{_as_text(PLUGIN_END)}"
        yield failed(name, f"pic is not tested with {SDK} {sdk}", f'pip install "{SDK}{versions}"')
    elif version in cached:
        yield passed(name, f"kubernetes {sdk}")
    else:
        versions = ", ".join(map(_as_text, sorted(cached))) or "no version"
        # The engine needs exactly the version of the Python package.
        yield failed(
            name,
            f"kubernetes {sdk} is missing. {home(context.environment)}/plugins has {versions}",
            f"pulumi plugin install resource kubernetes {sdk}",
        )


def _packages(file: Path) -> Iterator[Finding]:
    name = "packages"
    remedy = f"pip install -r {REQUIREMENTS}"
    if not file.is_file():
        yield skipped(name, f"{REQUIREMENTS} is not in this folder")
        return
    written = file.read_text(encoding="utf-8")
    pins = requirements.pins(written)
    installed = {package: _installed(package) for package in pins}
    missing = sorted(package for package, version in installed.items() if version is None)
    different = sorted(
        package for package, version in installed.items() if version not in (None, pins[package])
    )
    if SDK in different:
        remedy = f"install {SDK}=={pins[SDK]} beside pic, with the tool that installed pic"
        yield warned(name, requirements.other_plugin(written), remedy)
    elif (missing or different) and not _runs_in(file.parent):
        # pipx and uv tool choose the versions themselves, and pip does not reach them.
        yield passed(name, f"pic brings its own packages. {REQUIREMENTS} is for clones and CI")
    elif missing:
        yield failed(name, f"missing: {', '.join(missing)}", remedy)
    elif different and not (file.parent / "pic").is_dir():
        # pip has chosen these versions for the wheel, within the ranges that pic supports.
        message = f"{len(pins)} installed, {len(different)} of them not in the pinned version"
        yield passed(name, message, f"to use the same versions as CI, run {remedy}")
    elif different:
        message = (
            f"of {len(pins)} packages, these are not in the pinned version: {', '.join(different)}"
        )
        yield warned(name, message, remedy)
    else:
        yield passed(name, f"{len(pins)} installed in their pinned versions")


def _runs_in(root: Path) -> bool:
    """Say whether this Python is an environment in the folder of the project."""
    return Path(sys.prefix).parent.resolve() == root.resolve()


def _installed(package: str) -> str | None:
    """Return the version of an installed package; None if it is not installed."""
    try:
        return metadata.version(package)
    except metadata.PackageNotFoundError:
        return None
