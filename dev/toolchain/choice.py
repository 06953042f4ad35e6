"""Decides which toolchain to use, and reports which one and why."""

import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import assert_never

from dev.toolchain import conda, envtest, golang, kubernetes, ways
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.model import ControlPlaneBinaries, Echo, Engine, Toolchain
from dev.toolchain.parts import CONTROLPLANE
from dev.toolchain.ways import Way

_FORCE = "PIC_TOOLCHAIN"
type _Sources[Tool] = tuple[tuple[str, Callable[[Context], Tool | None]], ...]
_AT_HAND: _Sources[ControlPlaneBinaries] = (
    ("path", kubernetes.on_path),
    ("conda-forge", kubernetes.installed),
    ("modules", kubernetes.built),
)
_CONTROL_PLANES: _Sources[ControlPlaneBinaries] = (
    *_AT_HAND,
    ("conda-forge", kubernetes.from_conda),
    ("modules", kubernetes.from_modules),
)


def resolve(echo: Echo = print, context: Context | None = None) -> Toolchain:
    """Return a Pulumi engine and a control plane; build what is missing.

    Raises:
        ToolchainError: A part can be neither found nor built.
    """
    context = context or Context(echo=echo)
    return Toolchain(resolve_engine(context), resolve_controlplane(context=context))


def resolve_for_demo(context: Context) -> Toolchain:
    """Return a toolchain whose control plane may lack the controller manager.

    Raises:
        ToolchainError: A part can be neither found nor built.
    """
    if context.environ.get(kubernetes.ASSETS):
        binaries = resolve_controlplane(context=context)
        return Toolchain(resolve_engine(context), binaries)
    # The last two only look for their program. So a machine that can get no control plane learns
    # that before Pulumi's download, and one that can get no Pulumi before a long installation.
    sources: _Sources[object] = (
        *_AT_HAND,
        ("download", envtest.download),
        ("conda-forge", conda.find_installer),
        ("modules", lambda context: golang.find(context, CONTROLPLANE)),
    )
    found, _ = _first(context, "control plane", sources)
    if isinstance(found, ControlPlaneBinaries):
        return Toolchain(resolve_engine(context), found)
    return resolve(context=context)


def resolve_optimised() -> Toolchain:
    """Return a toolchain for benchmarks, and report on standard error.

    Raises:
        ToolchainError: A part can be neither found nor built.
    """
    return resolve(context=Context(echo=lambda line: print(line, file=sys.stderr), optimised=True))


def resolve_engine(context: Context) -> Engine:
    """Return a Pulumi engine by the way that PIC_TOOLCHAIN names, or by the first one that works.

    Raises:
        ToolchainError: No way works; the message has the reason for each.
    """
    match _forced(context):
        case None:
            return _first_engine(context)
        case Way.PATH:
            return _forced_way(context, Way.PATH, lambda: ways.on_path(context))
        case Way.DOWNLOAD:
            return _forced_way(
                context, Way.DOWNLOAD, lambda: ways.downloaded(context) or ways.download(context)
            )
        case Way.MODULES:
            return _forced_way(context, Way.MODULES, lambda: ways.from_modules(context))
        case unknown:
            assert_never(unknown)


def _forced(context: Context) -> Way | None:
    name = context.environ.get(_FORCE)
    if not name:
        return None
    try:
        return Way(name)
    except ValueError as error:
        allowed = ", ".join(way.value for way in Way)
        raise ToolchainError(
            f"{_FORCE} is {name!r}: set it to one of {allowed}, or unset it"
        ) from error


def _forced_way(context: Context, way: Way, find: Callable[[], Engine]) -> Engine:
    try:
        engine = find()
    except ToolchainError as error:
        raise ToolchainError(f"pulumi: {_FORCE}={way.value}, but {error}") from error
    return _report(context, engine, f"{way.value}, as {_FORCE} is set")


def _first_engine(context: Context) -> Engine:
    attempts: tuple[tuple[str, Callable[[Context], Engine | None]], ...] = (
        ("path", ways.on_path),
        ("download", ways.downloaded),
        ("modules", ways.built),
        ("download", ways.download),
        ("modules", ways.from_modules),
    )
    return _report(context, *_first(context, "pulumi", attempts))


def _first[Tool](
    context: Context, what: str, attempts: Iterable[tuple[str, Callable[[Context], Tool | None]]]
) -> tuple[Tool, str]:
    """Return the result and the name of the first attempt that has one.

    Callers list finished downloads and builds before new ones. A machine that has built once
    because it cannot download then does not retry the download in every run.
    """
    reasons: list[str] = []
    for name, find in attempts:
        try:
            tool = find(context)
        except ToolchainError as error:
            reason = f"{name}: {error}"
            if reason not in reasons:
                context.echo(f"{what}: skipped {reason}")
                reasons.append(reason)
            continue
        if tool is not None:
            return tool, name
    raise ToolchainError(
        f"{what}: none of its sources works\n" + "\n".join(f"  {line}" for line in reasons)
    )


def _report(context: Context, engine: Engine, how: str) -> Engine:
    context.echo(f"pulumi: {engine.bin} (from {how})")
    return engine


def resolve_controlplane(
    echo: Echo = print, context: Context | None = None
) -> ControlPlaneBinaries:
    """Return the commands of a control plane: packaged programs if possible, else our own build.

    Raises:
        ToolchainError: KUBEBUILDER_ASSETS is incomplete, or no way works.
    """
    context = context or Context(echo=echo)
    if assets := context.environ.get(kubernetes.ASSETS):
        binaries, how = kubernetes.from_assets(context, Path(assets).absolute()), kubernetes.ASSETS
    else:
        binaries, how = _first(context, "control plane", _CONTROL_PLANES)
    context.echo(f"control plane: {Path(binaries.apiserver[0]).parent} (from {how})")
    return binaries
