"""Implements the ways to get the programs of a control plane; each reports what it lacks."""

from pathlib import Path

from dev.toolchain import build, conda, versions
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.model import ControlPlaneBinaries
from dev.toolchain.parts import CONTROLPLANE

ASSETS = "KUBEBUILDER_ASSETS"
# In the order of the fields of ControlPlaneBinaries.
_PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kubectl")
_PACKAGES = (
    f"kubernetes-server={versions.PACKAGED_KUBERNETES}",
    f"kubernetes-client={versions.PACKAGED_KUBERNETES}",
    "etcd>=3.4.16",
)


def from_assets(context: Context, assets: Path) -> ControlPlaneBinaries:
    """Use the programs of envtest, which has no controller manager; PATH adds what they lack.

    Raises:
        ToolchainError: A program other than the controller manager is missing.
    """
    paths = {
        name: assets / name if (assets / name).exists() else context.which(name)
        for name in _PROGRAMS
    }
    manager = paths.pop("kube-controller-manager")
    if missing := [name for name, path in paths.items() if path is None]:
        raise ToolchainError(
            f"{ASSETS} is {assets}, which has no {', '.join(missing)}: "
            f"add what is missing, or unset {ASSETS}"
        )
    etcd, apiserver, kubectl = ((str(path),) for path in paths.values())
    return ControlPlaneBinaries(etcd, apiserver, (str(manager),) if manager else None, kubectl)


def on_path(context: Context) -> ControlPlaneBinaries:
    """Use the programs on PATH.

    Raises:
        ToolchainError: One is missing, or the tests do not support this Kubernetes.
    """
    if missing := [name for name in _PROGRAMS if context.which(name) is None]:
        raise ToolchainError(f"no {', '.join(missing)} on PATH")
    binaries = ControlPlaneBinaries(*((str(context.which(name)),) for name in _PROGRAMS))
    oldest, newest = versions.PACKAGED_KUBERNETES, versions.KUBERNETES
    version = context.read_version(Path(binaries.apiserver[0]))
    if not versions.parse_version(oldest) <= version <= versions.parse_version(newest):
        raise ToolchainError(f"kube-apiserver on PATH has no version from {oldest} to {newest}")
    return binaries


def installed(context: Context) -> ControlPlaneBinaries | None:
    """Return the programs that an earlier run has installed from conda-forge, if any."""
    return from_conda(context) if conda.installed(context, _PACKAGES) else None


def from_conda(context: Context) -> ControlPlaneBinaries:
    """Install the programs from conda-forge.

    Raises:
        ToolchainError: No installer is on PATH, or it fails.
    """
    folder = conda.install(context, _PACKAGES)
    return ControlPlaneBinaries(*((str(folder / name),) for name in _PROGRAMS))


def built(context: Context) -> ControlPlaneBinaries | None:
    """Return the programs that an earlier run has built, if any."""
    return from_modules(context) if build.cached(context, CONTROLPLANE) else None


def from_modules(context: Context) -> ControlPlaneBinaries:
    """Build one binary that has all programs.

    Raises:
        ToolchainError: Go is missing or too old, the disk is too full, or the build fails.
    """
    binary = build.ensure(context, CONTROLPLANE)
    return ControlPlaneBinaries(*((str(binary), name) for name in _PROGRAMS))
