"""The watcher runs with the allocator of the C library."""

import pytest

from pic.cli.allocator import choose_allocator


@pytest.mark.parametrize(
    ("words", "allocator", "restarts", "inherited"),
    [
        (["watch"], {}, [{"A": "1", "PYTHONMALLOC": "malloc"}], {}),
        (["watch"], {"PYTHONMALLOC": "malloc"}, [], {}),
        (["help", "watch"], {"PYTHONMALLOC": "debug"}, [], {"PYTHONMALLOC": "debug"}),
        ([], {}, [], {}),
    ],
)
def test_only_the_watcher_starts_again_with_malloc_and_only_once(
    words: list[str], allocator: dict[str, str], restarts: object, inherited: dict[str, str]
) -> None:
    environment, started = {"A": "1", **allocator}, list[object]()

    choose_allocator(words, environment, lambda _path, _command, given: started.append(given))

    assert (started, environment) == (restarts, {"A": "1", **inherited})
