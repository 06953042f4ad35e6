"""A frozen class behaves as a frozen dataclass does, and mypy rejects an assignment."""

from dataclasses import field, replace

import pytest

from pic.core.frozen import frozen


@frozen
class Login:
    user: str
    password: str = field(default="", repr=False)
    note: str = field(default="", compare=False)


@frozen
class Guest(Login):
    days: int = 0


@frozen
class Nothing:
    def __repr__(self) -> str:
        return "nothing"


def test_values_are_equal_by_their_class_and_their_compared_fields() -> None:
    distinct = [Login("a"), Login("b"), Login("a", "x"), Guest("a"), Guest("a", days=1), Nothing()]
    again = [Login("a", note="other"), replace(Guest("b"), user="a"), Nothing()]

    assert list(dict.fromkeys([*distinct, *again])) == distinct
    assert [distinct.count(value) for value in distinct] == [1] * 6


def test_a_hidden_field_is_not_printed_and_a_method_of_the_class_stays() -> None:
    assert repr([Guest("a", "x"), Nothing()]) == "[Guest(user='a', note='', days=0), nothing]"


def test_a_value_takes_no_other_attribute() -> None:
    login = Login("a")
    # `make lint` fails on a needless ignore, so this line proves that mypy rejects it.
    login.user = "b"  # type: ignore[misc]

    with pytest.raises(AttributeError):
        login.other = 1  # type: ignore[attr-defined]


def test_the_first_value_takes_its_arguments_as_a_dataclass_does() -> None:
    @frozen
    class Route:
        host: str
        paths: list[str] = field(default_factory=list)
        port: int = field(default=80, kw_only=True)
        tries: int = field(default=0, init=False)
        url: str = field(init=False)

        def __post_init__(self) -> None:
            self.url = f"{self.host}:{self.port}"  # type: ignore[misc]

    first, second = Route("a"), Route("b", ["/"], port=81)

    assert (first.paths, first.tries, first.url) == ([], 0, "a:80")
    assert (second.paths, second.url) == (["/"], "b:81")
    assert first.paths is not Route("a").paths
    with pytest.raises(TypeError, match=r"Route.__init__\(\) takes"):
        Route("a", [], 81)  # type: ignore[call-arg]
