"""Builds deploy/Containerfile on bases from Debian and the toolchain, and runs it once."""

import argparse
import shlex
import sys

from dev.image import bases, stages
from dev.image.store import Store
from dev.toolchain.choice import resolve_engine
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.lock import one_at_a_time
from pic.core.version import RELEASE


def make(context: Context, image: str, mirrors: list[str]) -> None:
    """Build and check the image, and say how to get it out of the store.

    Raises:
        ToolchainError: A program is missing, or a step fails.
    """
    if missing := " ".join(name for name in ("buildah", "mmdebstrap") if not context.which(name)):
        raise ToolchainError(
            f"this needs Linux and {missing}. On Debian: apt-get install {missing}"
        )
    files = bases.pulumi_files(resolve_engine(context), context.checkout)
    echo = context.echo
    store = Store(context.cache / "image", echo)
    with one_at_a_time(store.root, "image", echo):
        python = bases.python_base(store, mirrors)
        pulumi = bases.pulumi_base(store, python, files)
        stages.build(store, context.checkout, image, python, pulumi)
        echo(stages.check(store, context.checkout, image))
    echo(f"image: {image} works. To copy it to a registry, run:")
    echo(f"  {shlex.join(store.command)} push {image} REGISTRY/NAME:TAG")


def main() -> None:
    """Make the image; an expected error prints one message and no traceback."""
    parser = argparse.ArgumentParser(prog="python -m dev.image", description=__doc__)
    parser.add_argument("--tag", default=RELEASE, help="the tag of localhost/pic")
    parser.add_argument("--mirror", action="append", default=[], help="a mirror of Debian")
    parser.add_argument("--optimised", action="store_true", help="use the benchmarks' Pulumi")
    options = parser.parse_args()
    context = Context(echo=lambda line: print(line, flush=True), optimised=options.optimised)
    try:
        make(context, f"localhost/pic:{options.tag}", options.mirror)
    except (ToolchainError, OSError) as error:
        sys.exit(f"image: {error}")
    except KeyboardInterrupt:
        sys.exit("image: interrupted; run it again to continue")


if __name__ == "__main__":
    main()
