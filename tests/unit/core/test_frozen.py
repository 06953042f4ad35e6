"""A frozen class behaves as a frozen dataclass does."""

import copy
import pickle
from dataclasses import FrozenInstanceError, field, replace

import pytest

from pic.core.frozen import frozen
from pic.model.policy import OPEN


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


@pytest.mark.parametrize("name", ["user", "days", "other"])
def test_no_attribute_can_be_set_or_deleted(name) -> None:
    guest = Guest("a")

    with pytest.raises(FrozenInstanceError, match=f"{name}, because Guest is frozen"):
        setattr(guest, name, "b")
    with pytest.raises(FrozenInstanceError):
        delattr(guest, name)
    assert guest == Guest("a")


def test_the_policy_that_all_public_hosts_share_cannot_be_changed() -> None:
    with pytest.raises(FrozenInstanceError):
        OPEN.sso = True


@pytest.mark.parametrize("value", [Guest("a", "x", days=2), Nothing()])
def test_a_value_can_be_copied_and_pickled(value) -> None:
    unpickled = pickle.loads(pickle.dumps(value))  # noqa: S301 - the test's own bytes

    assert [copy.copy(value), copy.deepcopy(value), unpickled] == [value] * 3


def test_the_first_value_takes_its_arguments_as_a_dataclass_does() -> None:
    @frozen
    class Route:
        host: str
        paths: list[str] = field(default_factory=list)
        port: int = field(default=80, kw_only=True)
        tries: int = field(default=0, init=False)
        url: str = field(init=False)

        def __post_init__(self) -> None:
            object.__setattr__(self, "url", f"{self.host}:{self.port}")

    first, second = Route("a"), Route("b", ["/"], port=81)

    assert (first.paths, first.tries, first.url) == ([], 0, "a:80")
    assert (second.paths, second.url) == (["/"], "b:81")
    assert first.paths is not Route("a").paths
    with pytest.raises(TypeError, match=r"Route.__init__\(\) takes"):
        Route("a", [], 81)  # type: ignore[call-arg]
