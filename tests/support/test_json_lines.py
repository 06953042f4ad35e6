import json

from hypothesis import given
from hypothesis import strategies as st

from dev.harness.workspace import ROOT
from tests.support.json_lines import format_json

VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(max_size=3),
    lambda inner: st.lists(inner) | st.dictionaries(st.text(max_size=3), inner),
    max_leaves=10,
)


def test_each_object_of_a_list_has_a_line():
    document = {"head": {"names": ["a", "b"]}, "state": {"rows": [{"in": [{"id": 1}]}, {}]}}

    assert format_json(document).splitlines() == [
        "{",
        ' "head": {"names": ["a", "b"]},',
        ' "state": {',
        '  "rows": [',
        '   {"in": [{"id": 1}]},',
        "   {}",
        "  ]",
        " }",
        "}",
    ]


@given(VALUES)
def test_a_document_keeps_its_values_and_their_order(document):
    assert json.dumps(json.loads(format_json(document))) == json.dumps(document)


def test_the_recordings_have_this_form():
    """A snapshot stays as its release has written it, because users keep that very file."""
    files = [it for it in ROOT.glob("tests/releases/**/*.json") if it.name != "snapshot.json"]

    assert files
    assert [it for it in files if (text := it.read_text()) != format_json(json.loads(text))] == []
