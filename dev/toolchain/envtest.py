"""Downloads the official archive of envtest, which has etcd, kube-apiserver and kubectl.

Only the demo may use it. Without a controller manager, nothing collects garbage, deletes a
namespace or issues a token.
"""

import hashlib
import platform
import shutil
import tarfile
from pathlib import Path

from dev.toolchain import commands
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.lock import one_at_a_time
from dev.toolchain.model import ControlPlaneBinaries
from dev.toolchain.progress import Progress
from dev.toolchain.ways import require_download_programs

# The same Kubernetes as that of conda-forge, with which the tests run.
RELEASE = "envtest-v1.34.1"
# From envtest-releases.yaml of controller-tools. Each stands on one line, for a search.
SHA512 = {
    "darwin-amd64": "d9e0464dc1708c36ab41147b5e364c8b8e201eafc14c299dcbe58ebeaa82c651b8e834647167a951ded8c6d08c616aadbae1673a54743f9c8fa15a278c78c0c0",  # noqa: E501
    "darwin-arm64": "43d7c10b74100d20044df7c73be03e26f8243a9cb7c1d3035e581ee7bb0c7ffcaf759b9e182186b5bb2f47d1608835414ca443181a02d9ecb6c9cf04b43e3809",  # noqa: E501
    "linux-amd64": "c5e7c237ae18a8c65d0df1214b864ecd19aa9ff4f1383dbd477c202546d778c0f74efe15750ec38f57d8de26ba17cd62f404446cdd3c975399a5d4589de35cdd",  # noqa: E501
    "linux-arm64": "bf13d2456183e66d084e28e1c9eed6a408fb77a06d8d1fd0461a7d9bc0c90b63d29ea67870b28f80d1f992acb026007d6f43987753c859c81d6a78bc1ca2c903",  # noqa: E501
}
_RELEASES = "https://github.com/kubernetes-sigs/controller-tools/releases/download"
_PROGRAMS = ("etcd", "kube-apiserver", "kubectl")
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
_COMPLETE = ".complete"
# GitHub redirects to another host. A slow download may take its time, but a silent one ends.
_CURL = (
    *("curl", "--fail", "--location", "--silent", "--show-error"),
    *("--connect-timeout", "10", "--speed-limit", "1", "--speed-time", "10"),
)


def name_platform() -> str:
    """Return this machine's system and architecture, as the names of the archives have them."""
    machine = platform.machine()
    return f"{platform.system().lower()}-{_ARCHITECTURES.get(machine, machine)}"


def download(context: Context) -> ControlPlaneBinaries:
    """Return the programs of the archive; download it if the cache does not have them.

    Raises:
        ToolchainError: The download fails, or has another digest than the pinned one.
    """
    system = name_platform()
    if system not in SHA512:
        raise ToolchainError(f"no archive of envtest is pinned for {system}")
    # With the digest in its name, the folder serves no checkout that pins another archive.
    folder = context.cache / f"envtest-{SHA512[system][:16]}"
    with one_at_a_time(folder, "envtest", context.echo):
        if not (folder / _COMPLETE).exists():
            archive = folder / f"{RELEASE}-{system}.tar.gz"
            try:
                _fetch_archive(context, archive, SHA512[system])
                _unpack_programs(archive, folder)
            finally:
                archive.unlink(missing_ok=True)
            (folder / _COMPLETE).touch()
    etcd, apiserver, kubectl = ((str(folder / name),) for name in _PROGRAMS)
    return ControlPlaneBinaries(etcd, apiserver, None, kubectl)


def _fetch_archive(context: Context, archive: Path, pinned: str) -> None:
    require_download_programs(context)
    url = f"{_RELEASES}/{RELEASE}/{archive.name}"
    context.echo(f"control plane: downloading {RELEASE} into {context.cache}")
    result = commands.run(
        [*_CURL, "--output", archive, url],
        env=context.environ,
        cwd=archive.parent,
        progress=Progress("control plane: downloading", context.echo, context.line_every),
    )
    if result.code:
        # Advice follows the reason if a certificate is refused.
        reason = result.tail.partition("\n")[0] or f"exit code {result.code}"
        raise ToolchainError(f"the download of {url} failed: {reason}")
    with archive.open("rb") as file:
        digest = hashlib.file_digest(file, "sha512").hexdigest()
    if digest != pinned:
        raise ToolchainError(
            f"{url} is refused, because its SHA-512 digest is {digest[:16]}…, "
            f"and not the pinned {pinned[:16]}…"
        )


def _unpack_programs(archive: Path, folder: Path) -> None:
    with tarfile.open(archive) as members:
        for member in members:
            name = Path(member.name).name  # they lie in controller-tools/envtest
            if name in _PROGRAMS and (content := members.extractfile(member)):
                with (folder / name).open("wb") as program:
                    shutil.copyfileobj(content, program)
                (folder / name).chmod(0o755)
