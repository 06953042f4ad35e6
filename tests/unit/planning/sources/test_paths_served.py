import pytest

from pic.model.backends import Backend
from pic.planning.sources.paths import choose_served_path


@pytest.mark.parametrize(
    ("targets", "path"),
    [
        ([Backend("a", 80)], "/"),
        ([Backend("a", 80, path="/x", match="prefix"), Backend("a", 80)], "/"),
        ([Backend("a", 80, path="/", match="prefix")], "/"),
        ([Backend("a", 80, path="/x", match="exact"), Backend("a", 80, path="/y")], "/x"),
        ([Backend("a", 80, path=r"^/docs/v1\.2(/|$)", match="regex")], "/docs/v1.2"),
        ([Backend("a", 80, path="^/v[0-9]+(/|$)", match="regex")], ""),
        ([Backend("a", 80, path="^/v1/.*$", match="regex")], ""),
        ([Backend("a", 80, path="/a b", match="exact")], ""),
        ([], ""),
    ],
)
def test_a_path_that_is_served_is_found(targets: list[Backend], path: str) -> None:
    assert choose_served_path(targets) == path
