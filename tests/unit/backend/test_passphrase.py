"""Tests when pic gives the CLI the empty passphrase."""

import pytest

from pic.backend import passphrase
from pic.backend.passphrase import FILE_VARIABLE, VARIABLE


@pytest.mark.parametrize("environment", [{}, {FILE_VARIABLE: ""}])
def test_without_a_passphrase_it_is_empty_and_a_refusal_means_missing(environment) -> None:
    assert passphrase.make_variables(environment)[VARIABLE] == ""
    assert passphrase.is_missing("error: incorrect passphrase", environment)


@pytest.mark.parametrize("variable", [VARIABLE, FILE_VARIABLE])
def test_that_of_the_user_is_left_alone(variable) -> None:
    assert passphrase.make_variables({variable: "mine"}) == {}
    assert not passphrase.is_missing("error: incorrect passphrase", {variable: "mine"})
