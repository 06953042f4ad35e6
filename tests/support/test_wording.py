import pytest

from pic.core.errors import SettingsError
from tests.support.wording import says


def test_a_message_is_a_text_an_error_or_lines(tmp_path):
    assert says(f"{tmp_path}/a.yaml has 1,200 hosts.", "a.yaml", 1200)
    assert says(SettingsError(["http://127.0.0.1:40123 is wrong"]), "http://127.0.0.1")
    assert says(["one", "after 3.2 s"], "one", varying={r"\d\.\d s": "<time>"})


@pytest.mark.parametrize("fact", ["shop", 5, 1, 200])
def test_a_fact_that_the_message_lacks_fails_whatever_the_expected_file_says(fact):
    with pytest.raises(AssertionError, match=str(fact)):
        says("web has 15 hosts after 0.5 s, of 1,200", fact)
