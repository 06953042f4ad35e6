import pytest

from pic.model.plan import Target
from pic.planning.sources.paths import served_path


@pytest.mark.parametrize(
    ("targets", "path"),
    [
        ([Target("a", 80)], "/"),
        ([Target("a", 80, path="/x", match="prefix"), Target("a", 80)], "/"),
        ([Target("a", 80, path="/", match="prefix")], "/"),
        ([Target("a", 80, path="/x", match="exact"), Target("a", 80, path="/y")], "/x"),
        ([Target("a", 80, path=r"^/docs/v1\.2(/|$)", match="regex")], "/docs/v1.2"),
        ([Target("a", 80, path="^/v[0-9]+(/|$)", match="regex")], ""),
        ([Target("a", 80, path="^/v1/.*$", match="regex")], ""),
        ([Target("a", 80, path="/a b", match="exact")], ""),
        ([], ""),
    ],
)
def test_a_path_that_is_served_is_found(targets: list[Target], path: str) -> None:
    assert served_path(targets) == path
