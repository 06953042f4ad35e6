"""Makes the `.venv` of a project, in which a plain `pulumi up` finds the packages of this pic.

It is a real folder, because `pulumi install` runs `python -m venv` on it, which refuses a link.
"""

import os
import shutil
import sys
import sysconfig
import venv
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

from pic.cli import naming

NAME = ".venv"


def create(root: Path) -> Iterator[str]:
    """Make the folder unless the project has one, and yield what was done."""
    # Pulumi runs `python -m pip list` there, and an environment of uv has no pip. Without the
    # folder, Pulumi builds its own from requirements.txt.
    if sys.prefix != sys.base_prefix and find_spec("pip") and not os.path.lexists(root / NAME):
        _make(root / NAME)
        yield f"made {NAME} with the packages of pic, for a plain pulumi up"


def repair(root: Path) -> Iterator[str]:
    """Replace the link that an earlier release made, and yield what was done or is left to do."""
    link = root / NAME
    if not link.is_symlink():
        return
    # A process that was started through the link still imports through it.
    is_in_use = Path(sys.prefix).parent.resolve() == root.resolve()
    if link.resolve() != Path(sys.prefix).resolve() or is_in_use:
        yield f"{NAME} is a link, which pulumi install refuses. Remove it before that command"
        return
    link.unlink()
    _make(link)
    yield f"replaced the link {NAME}, which pulumi install refuses, by a folder"


def _make(folder: Path) -> None:
    own = {"base": str(folder), "platbase": str(folder)}
    # Unlike a bare path, addsitedir also follows an editable installation.
    lines = {
        f"import site; site.addsitedir({os.path.realpath(sysconfig.get_path(kind))!a})\n"
        for kind in ("purelib", "platlib")
    }
    try:
        venv.create(folder, symlinks=True)
        packages = Path(sysconfig.get_path("purelib", "venv", own))
        (packages / "pic-init.pth").write_text("".join(sorted(lines)), encoding="ascii")
        for name in (naming.FIRST, naming.SECOND):
            if (command := Path(sysconfig.get_path("scripts"), name)).exists():
                (folder / "bin" / name).symlink_to(command.resolve())
    except BaseException:
        # Pulumi would take half a folder for a whole one.
        shutil.rmtree(folder, ignore_errors=True)
        raise
