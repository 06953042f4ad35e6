"""Makes the two base images of deploy/Containerfile from Debian, conda-forge and the toolchain."""

import shlex
import sys
import tempfile
from pathlib import Path

from dev.image.store import Store, named
from dev.setup import conda_python
from dev.toolchain import layout
from dev.toolchain.model import Engine, plugin_binary
from pic.core.version import PYTHON

SUITE = "trixie"
_HERE = Path(__file__).parent
_HOST = "pulumi-language-python"
_BOOTSTRAP = (
    "--variant=essential",
    # The official image has these too. The wheel of gRPC links to libstdc++.
    "--include=ca-certificates,libstdc++6,netbase,passwd,tzdata",
    *(f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("man", "info", "locale")),
    # The official image has its Python there.
    "--customize-hook=for name in python python3; do"
    f' ln -s {conda_python.INTERPRETER} "$1/usr/local/bin/$name"; done',
    # These name the mirror, the name server and the machine of the build.
    '--customize-hook=cd "$1" && rm -rf etc/apt/sources.list* etc/hostname etc/resolv.conf',
)


def python_base(store: Store, mirrors: list[str]) -> str:
    """Return the name of an image with Debian and Python; make it if the store lacks it."""
    file = _HERE / "python.Containerfile"
    image = named("pic-python", [SUITE, PYTHON, *_BOOTSTRAP, file.read_bytes()])
    if not store.has(image):
        store.echo(f"image: installing Debian {SUITE} with Python {PYTHON}")
        with tempfile.TemporaryDirectory() as folder:
            archive = Path(folder, "debian.tar")
            install = shlex.join([sys.executable, conda_python.__file__])
            hook = f'--customize-hook={install} "$1"'
            store.run(["mmdebstrap", "--quiet", *_BOOTSTRAP, hook, SUITE, archive, *mirrors])
            store.build(image, file, Path(folder))
    return image


def pulumi_files(engine: Engine, checkout: Path) -> dict[Path, Path]:
    """Return the source of each file that the base image of Pulumi gets from the toolchain."""
    names = ("pulumi", _HOST, layout.RUNNER)
    files = {Path("bin", name): (engine.bin / name).resolve() for name in names}
    plugin = plugin_binary(engine.home)
    files[plugin.relative_to(engine.home)] = plugin
    # The language host of a built engine is a script that names paths of this machine.
    if (engine.bin / _HOST).read_bytes().startswith(b"#!"):
        files[Path("bin", _HOST)] = _HERE / _HOST
        for module in (checkout / "dev/__init__.py", *checkout.glob("dev/languagehost/*.py")):
            files[Path("bin", f"{_HOST}-host", module.relative_to(checkout))] = module
    return files


def pulumi_base(store: Store, python: str, files: dict[Path, Path]) -> str:
    """Return the name of an image with those files; make it if the store lacks it."""
    file = _HERE / "pulumi.Containerfile"
    contents = (part for name in sorted(files) for part in (str(name), files[name].read_bytes()))
    image = named("pic-pulumi", [python, file.read_bytes(), *contents])
    if not store.has(image):
        store.echo("image: adding Pulumi and its Kubernetes plugin")
        with tempfile.TemporaryDirectory() as folder:
            for name, source in files.items():
                layout.link_or_copy(source, folder / name)
            store.build(image, file, Path(folder), f"--build-arg=PYTHON_IMAGE={python}")
    return image
