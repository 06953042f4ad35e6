"""What a document says of a Pangolin: its words, its fields, and whether it is too old."""

import pytest

from dev.pangolin_api import NEWEST, V1_17, V1_18, V1_19, V1_22
from dev.pangolin_api.openapi import document
from pic.core.errors import FailureClass
from pic.targets.pangolin_api.client import openapi
from tests.support.pangolin_client import fails

URL = "https://api.example.com"


@pytest.mark.parametrize(
    ("version", "word", "has_mode"),
    [
        (V1_17, "resource", False),
        (V1_18, "resource", False),
        (V1_19, "resource", True),
        (V1_22, "public-resource", True),
        (NEWEST, "public-resource", True),
    ],
)
def test_the_newest_word_and_the_fields_are_read(
    version: tuple[int, int],
    word: str,
    has_mode: bool,  # noqa: FBT001 - a parameter of the test
) -> None:
    dialect = openapi.parse_dialect(document(version), URL)
    assert (dialect.resource_segment, "mode" in dialect.create) == (word, has_mode)
    assert {"sso", "niceId"} < dialect.update
    assert {"ip", "hcEnabled"} < dialect.backend


@pytest.mark.parametrize("other", [None, [], {}, {"paths": []}, {"paths": {"/pets": {}}}])
def test_another_server_is_no_pangolin(other: object) -> None:
    with fails(FailureClass.INVALID, URL):
        openapi.parse_dialect(other, URL)


def test_a_document_of_another_form_has_no_fields() -> None:
    parameters = [None, {"name": "pageSize"}]
    path = "/org/{orgId}/resources"
    paths: dict[str, object] = {path: {"get": {"parameters": parameters}}}
    dialect = openapi.parse_dialect({"paths": paths}, URL)
    assert dialect == openapi.Dialect("resource", frozenset(), frozenset(), frozenset())
    paths[path] = {"get": {"parameters": "none"}}
    with fails(FailureClass.INVALID, "1.17"):
        openapi.parse_dialect({"paths": paths}, URL)
