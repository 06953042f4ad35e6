"""Tests what `make image` builds and keeps. A stand-in replaces buildah and mmdebstrap."""

import shutil
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from dev.image import bases, stages
from dev.image.__main__ import make
from dev.image.store import Store, Words, execute
from dev.toolchain import Engine, ToolchainError, layout
from dev.toolchain.context import Context
from dev.toolchain.model import plugin_binary
from tests.support.containerfile import instructions

IMAGE = "localhost/pic:1"
ALL = ["pic-python", "pic-pulumi", "pic-runtime", "pic"]


class Programs:
    """Notes each command, and lists the images that were built."""

    def __init__(self) -> None:
        self.commands: list[list[str]] = []

    def __call__(self, command: Words) -> str:
        self.commands.append(words := [str(word) for word in command])
        if "run" in words:
            raise ToolchainError("the check failed")
        return "\n".join(self.values("--tag")) if "images" in words else "container"

    def values(self, option: str) -> list[str]:
        pairs = (word.partition("=") for words in self.commands for word in words)
        return [value for name, _, value in pairs if name == option]


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    for name in ("deploy/Containerfile", *stages.LOCKS, "dev/__init__.py"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    layout.write(tmp_path / "dev/languagehost/server.py", "host")
    return tmp_path


def engine_in(folder: Path) -> Engine:
    engine = Engine(folder / "bin", folder / "home")
    for name in ("pulumi", "pulumi-language-python", layout.RUNNER):
        layout.write(engine.bin / name, name)
    if folder.name == ".toolchain":
        layout.write_host(Context(checkout=folder.parent), engine.bin / "pulumi-language-python")
    layout.write(plugin_binary(engine.home), "plugin")
    return engine


def build(programs: Programs, checkout: Path, engine: Engine, *mirrors: str) -> list[str]:
    """Return the repositories of the images that one run builds."""
    store, before = Store(checkout / "store", run=programs), len(programs.values("--tag"))
    python = bases.python_base(store, list(mirrors))
    pulumi = bases.pulumi_base(store, python, bases.pulumi_files(engine, checkout))
    stages.build(store, checkout, IMAGE, python, pulumi)
    return [it.removeprefix("localhost/").split(":")[0] for it in programs.values("--tag")[before:]]


@pytest.mark.parametrize(
    ("changed", "rebuilt"),
    [
        ("deploy/Containerfile", ALL[3:]),  # the new line belongs to the last stage
        ("requirements.txt", ALL[2:]),
        ("deploy/backends.txt", ALL[2:]),
        (".toolchain/bin/pulumi", ALL[1:]),
        ("dev/languagehost/server.py", ALL[1:]),
    ],
)
def test_a_change_rebuilds_only_what_depends_on_it(
    checkout: Path, changed: str, rebuilt: list[str]
) -> None:
    programs, engine = Programs(), engine_in(checkout / ".toolchain")
    first = build(programs, checkout, engine)
    (checkout / changed).write_text((checkout / changed).read_text() + "# changed\n")

    assert (first, build(programs, checkout, engine)) == (ALL, rebuilt)


def test_a_change_to_an_earlier_stage_rebuilds_the_kept_one(checkout: Path) -> None:
    programs, engine = Programs(), engine_in(checkout / ".toolchain")
    build(programs, checkout, engine)
    file = checkout / "deploy/Containerfile"
    file.write_text(file.read_text().replace("--gid 65532", "--gid 1000"))

    assert build(programs, checkout, engine) == ALL[2:]


def test_the_containerfile_has_the_arguments_and_the_stage_that_the_build_names(
    checkout: Path,
) -> None:
    programs = Programs()
    build(programs, checkout, engine_in(checkout / ".toolchain"))

    *earlier, last = (words for words in instructions() if words[0] == "FROM")
    given = {f"${{{it.partition('=')[0]}}}" for it in programs.values("--build-arg")}
    assert {words[1] for words in earlier} == given
    assert programs.values("--target") == [earlier[-1][-1]] == last[1:]
    assert programs.values("--pull") == ["never"] * len(ALL)


def test_only_the_installation_of_debian_learns_the_mirror(checkout: Path) -> None:
    programs, mirror = Programs(), "https://mirror.example/debian"
    build(programs, checkout, engine_in(checkout / ".toolchain"), mirror)

    assert [words[0] for words in programs.commands if mirror in str(words)] == ["mmdebstrap"]


def test_a_built_engine_gets_a_language_host_without_paths_of_this_machine(checkout: Path) -> None:
    files = bases.pulumi_files(engine_in(checkout / ".toolchain"), checkout)

    assert str(checkout) not in files[Path("bin/pulumi-language-python")].read_text()
    assert Path("bin/pulumi-language-python-host/dev/languagehost/server.py") in files


def test_an_official_engine_keeps_its_language_host(checkout: Path) -> None:
    folder = (checkout / "download").resolve()

    files = bases.pulumi_files(engine_in(folder), checkout)

    assert len(files) == 4
    assert [name for name, source in files.items() if not source.is_relative_to(folder)] == []


def test_a_failed_check_leaves_no_container(checkout: Path) -> None:
    programs = Programs()

    with pytest.raises(ToolchainError, match="the check failed"):
        stages.check(Store(checkout, run=programs), checkout, IMAGE)

    assert programs.commands[-1][-2:] == ["rm", "container"]


def test_a_failed_command_shows_its_output() -> None:
    with pytest.raises(ToolchainError, match="code 3\nthe reason"):
        execute([sys.executable, "-c", "print('the reason'); raise SystemExit(3)"])


def test_missing_programs_are_named_before_anything_is_built(tmp_path: Path) -> None:
    with pytest.raises(ToolchainError, match="apt-get install buildah mmdebstrap"):
        make(Context(environ={"PATH": str(tmp_path)}), IMAGE, [])
