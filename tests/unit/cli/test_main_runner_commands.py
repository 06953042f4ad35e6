"""A tenant's text reaches a reader escaped, and a program unchanged."""

import re

import pytest

from tests.support.rebuilding import new_lab


@pytest.fixture(params=["::error::boo", "##[error]boo"])
def text(request):
    return request.param


@pytest.fixture
def lab(text):
    with new_lab() as lab:
        lab.expose("a", dns=True, bare={"pihole.io/hosts": text})
        yield lab


@pytest.mark.parametrize("words", ["plan", "diff", "up --yes", "up --log-only --log-format=text"])
def test_a_text_of_a_tenant_is_no_command(lab, words):
    result = lab.pic(*words.split())

    assert "boo" in result.out + result.err
    assert not re.search(r"(?m)^\s*::|##\[", result.out + result.err)


def test_json_has_the_text_as_it_is(lab, text):
    assert text in lab.pic("diff", "--output=json").out
