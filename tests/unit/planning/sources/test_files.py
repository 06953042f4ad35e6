"""Tests the notices about the files of a plan; a scenario shows all of them."""

from pic.model.files import FilesRead
from pic.planning.sources.files import make_notices
from tests.support.wording import says


def messages(files: FilesRead | None) -> list[str]:
    return [notice.message for notice in make_notices(files)]


def test_without_files_and_without_anything_to_say_there_are_no_notices() -> None:
    assert messages(None) == []
    assert messages(FilesRead(files=3, objects=5)) == []


def test_a_single_object_or_file_has_no_plural() -> None:
    assumed, excluded = messages(FilesRead(assumed=1, excluded=1))

    assert says(assumed, 1)
    assert says(excluded, 1)


def test_the_command_for_a_kustomization_works_as_copied() -> None:
    (message,) = messages(FilesRead(kustomizations=("my app",)))

    command = "kustomize build 'my app' | pic plan --offline --manifests -"
    assert says(message, "--render kustomize", command)
