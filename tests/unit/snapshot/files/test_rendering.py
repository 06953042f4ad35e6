"""Tests how folders are rendered with the user's own tools. The tools here are scripts."""

import os
import time
from pathlib import Path

import pytest

from pic.core.errors import ManifestError
from pic.snapshot.files import rendering
from pic.snapshot.files.bounded_reading import MIB
from pic.snapshot.files.rendering import Rendering, Tool
from tests.support.waiting import is_gone
from tests.support.wording import says


@pytest.fixture
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder on PATH, in front of all others."""
    folder = tmp_path / "bin"
    folder.mkdir()
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")
    return folder


def program(folder: Path, name: str, script: str) -> None:
    file = folder / name
    file.write_text(f"#!/bin/sh\n{script}\n")
    file.chmod(0o755)


def only(*names: str) -> Rendering:
    return Rendering(Tool.KUSTOMIZE, find=lambda name: f"/bin/{name}" if name in names else None)


def refusal(render: Rendering, limit: int = MIB) -> str:
    with pytest.raises(ManifestError) as caught:
        render("/app", limit)
    return str(caught.value)


def test_kustomize_gets_the_folder_as_one_argument(programs: Path) -> None:
    program(programs, "kustomize", 'printf "%s|" "$@"')

    assert Rendering(Tool.KUSTOMIZE, "shop")("/my app; x", MIB) == (
        "kustomize build /my app; x",
        b"build|/my app; x|",
    )


def test_without_kustomize_kubectl_does_the_same(programs: Path) -> None:
    program(programs, "kubectl", 'printf "%s|" "$@"')

    assert only("kubectl")("/app", MIB) == ("kubectl kustomize /app", b"kustomize|/app|")


WITHOUT_VERSIONS = 'for it; do [ "$it" = --api-versions ] && break; printf "%s|" "$it"; done'


def test_helm_gets_the_namespace(programs: Path) -> None:
    program(programs, "helm", WITHOUT_VERSIONS)

    assert Rendering(Tool.HELM)("/app", MIB)[1] == b"template|/app|"
    assert Rendering(Tool.HELM, "shop")("/app", MIB) == (
        "helm template /app",
        b"template|/app|--namespace|shop|",
    )


def test_helm_gets_the_name_of_the_release(programs: Path) -> None:
    program(programs, "helm", WITHOUT_VERSIONS)

    assert Rendering(Tool.HELM, release="shop")("/app", MIB)[1] == b"template|shop|/app|"


def test_kustomize_runs_helm_only_if_the_user_says_so(programs: Path) -> None:
    script = '[ "$2" = --enable-helm ] || { echo must specify --enable-helm >&2; exit 1; }; echo a'
    program(programs, "kustomize", script)

    assert says(refusal(Rendering(Tool.KUSTOMIZE)), "--render kustomize-helm")
    assert Rendering(Tool.KUSTOMIZE_HELM)("/app", MIB)[1] == b"a\n"


def test_a_missing_tool_is_named_with_what_to_do() -> None:
    assert says(refusal(only()), "/app", "--render kustomize", "kubectl", "PATH", "--manifests -")
    assert says(refusal(Rendering(Tool.HELM, find=lambda _: None)), "/app", "--render helm", "PATH")


def test_the_error_of_a_tool_that_fails_has_its_last_words(programs: Path) -> None:
    program(
        programs,
        "kustomize",
        'head -c 5000 /dev/zero | tr "\\0" x >&2; echo "no\nfile" >&2; exit 3',
    )

    problem = refusal(Rendering(Tool.KUSTOMIZE))

    assert says(problem, "kustomize build /app", 3, "xxxno file", varying={"x{100,}": "<x>"})
    assert len(problem) < rendering.LONGEST_MESSAGE + 100


def test_a_tool_that_fails_without_a_word_is_reported(programs: Path) -> None:
    program(programs, "kustomize", "exit 1")

    assert says(refusal(Rendering(Tool.KUSTOMIZE)), 1)


def test_warnings_of_a_tool_that_succeeds_are_not_read_as_objects(programs: Path) -> None:
    program(programs, "kustomize", "echo warning >&2; echo a: 1")

    assert Rendering(Tool.KUSTOMIZE)("/app", MIB)[1] == b"a: 1\n"


def test_output_without_end_is_refused_and_the_tool_ended(programs: Path) -> None:
    program(programs, "kustomize", "exec cat /dev/zero")

    assert says(refusal(Rendering(Tool.KUSTOMIZE)), "kustomize build /app", "1 MiB")


def test_a_tool_that_does_not_end_is_ended_with_its_children(programs: Path) -> None:
    program(programs, "kustomize", f"sleep 60 & echo $! > {programs}/pid; wait")

    assert says(refusal(Rendering(Tool.KUSTOMIZE, seconds=0.5)), "kustomize build /app")
    child = int((programs / "pid").read_text())
    for _ in range(100):
        if is_gone(child):
            break
        time.sleep(0.05)
    else:
        pytest.fail("the child of the tool still runs")


def test_a_tool_that_cannot_be_started_is_an_error(
    programs: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The search would go on to a kustomize of the machine.
    monkeypatch.setenv("PATH", str(programs))
    (programs / "kustomize").write_text("")
    (programs / "kustomize").chmod(0o755)
    render = Rendering(Tool.KUSTOMIZE, find=lambda name: name)
    (programs / "kustomize").write_bytes(b"\x7fELF")

    assert says(refusal(render), "kustomize build /app", varying={r"Exec format error.*": "<OS>"})
