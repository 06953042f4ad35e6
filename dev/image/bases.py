"""Makes the two base images of deploy/Containerfile from Debian's packages and the toolchain."""

import tempfile
from pathlib import Path

from dev.image.store import Store, named
from dev.toolchain import layout
from dev.toolchain.model import Engine, plugin_binary

SUITE = "bookworm"
PYTHON = "3.11"  # the version in that suite
_HERE = Path(__file__).parent
_HOST = "pulumi-language-python"
_BOOTSTRAP = (
    "--variant=essential",
    "--include=python3-venv,python-is-python3",
    # The official image has these too. The wheel of gRPC links to libstdc++.
    "--include=ca-certificates,libstdc++6,netbase,passwd,tzdata",
    *(f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("man", "info", "locale")),
    # These name the mirror, the name server and the machine of the build.
    '--customize-hook=cd "$1" && rm -rf etc/apt/sources.list* etc/hostname etc/resolv.conf',
)


def python_base(store: Store, mirrors: list[str]) -> str:
    """Return the name of an image with Debian and its Python; make it if the store lacks it."""
    file = _HERE / "python.Containerfile"
    image = named("pic-python", [SUITE, *_BOOTSTRAP, file.read_bytes()])
    if not store.has(image):
        store.echo(f"image: installing Debian {SUITE} with Python {PYTHON}")
        with tempfile.TemporaryDirectory() as folder:
            archive = Path(folder, "debian.tar")
            store.run(["mmdebstrap", "--quiet", *_BOOTSTRAP, SUITE, archive, *mirrors])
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
