"""Tests which values a message may quote."""

import pytest

from pic.core.named_files import describe_needed_file, is_plain_path
from tests.support.misplaced import each_form, find_leaks
from tests.support.wording import says


@each_form
@pytest.mark.parametrize("before", ["", "/etc/lost.yaml:"], ids=["alone", "in a list"])
def test_a_credential_is_never_quoted(before, secret):
    assert find_leaks(describe_needed_file("KUBECONFIG", "not found", before + secret)) == []


@pytest.mark.parametrize(
    "value", ["hunter", "two words", "ab/cd", "/ab+/cd==", "abcdef.0123456789abcdef", "a\n/b.yaml"]
)
def test_a_short_secret_is_no_path(value):
    assert not is_plain_path(value)


@pytest.mark.parametrize(
    "path",
    [
        "lost.yaml",
        "kubeconfig",
        "./prod",
        "/nowhere",
        "~/My Clusters/prod",
        "$HOME/.kube/prod",
        "/builds/ops/site.tmp/KUBECONFIG",
        "/lost/Jörg/k3s.yaml:~/.kube/config:",
    ],
)
def test_a_missing_path_is_named(path):
    assert path in describe_needed_file("KUBECONFIG", "not found", path)


def test_a_folder_that_exists_may_have_any_name(tmp_path):
    folder = tmp_path / ("aB3=" * 60)
    folder.mkdir()

    assert is_plain_path(str(folder / "lost"))
    assert not is_plain_path(str(folder / ("aB3" * 10)))


@pytest.mark.parametrize("value", ["", "lost.yaml"], ids=["hidden", "shown"])
def test_the_description_asks_for_a_file(value):
    assert says(describe_needed_file("KUBECONFIG", "not found", value), "KUBECONFIG", "file")
