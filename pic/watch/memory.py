"""Frees memory after the imports and after planning, so that an idle watcher stays small.

docs/performance.md has the figures.
"""

import contextlib
import ctypes
import gc
from collections.abc import Iterator
from types import FunctionType

from pic.model import names
from pic.planning.sources import paths


def trim() -> None:
    """Collect garbage, and make the allocator return its free pages."""
    # One live object keeps its page, and these entries are spread over all pages of a plan.
    for cached in (names.normalise_host, names.find_registrable_domain, paths.translate):
        cached.cache_clear()
    gc.collect()
    # glibc keeps freed memory for later allocations. malloc_trim returns it to the system. Other C
    # libraries, such as musl and that of macOS, do not have the function.
    with contextlib.suppress(AttributeError):
        ctypes.CDLL(None).malloc_trim(0)


@contextlib.contextmanager
def pause_garbage_collection() -> Iterator[None]:
    """Collect no garbage within the block: a plan makes many objects, and needs nearly all."""
    gc.disable()
    try:
        yield
    finally:
        gc.enable()


def drop_annotations() -> None:
    """Free the code that would compute the annotations of pic's functions. Nothing asks for it."""
    # Python keeps a second function for each annotated one. For pic, that makes about 4 MB.
    for found in gc.get_objects():
        if type(found) is FunctionType and str(found.__module__).startswith("pic."):
            found.__annotate__ = None
    gc.collect()


def freeze() -> None:
    """Exclude all current objects, such as the loaded modules, from every later collection."""
    # They live as long as the process, and a collection would look at all of them each time.
    gc.collect()
    gc.freeze()
