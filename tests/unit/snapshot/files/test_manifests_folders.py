"""Tests how the files of folders are read."""

import io
import os
from pathlib import Path

import pytest

from pic.core.errors import ManifestError
from pic.model.files import FilesRead
from pic.snapshot.files import manifests
from pic.snapshot.files.manifest_parser import Document
from pic.snapshot.files.manifests import FileOptions
from tests.support.wording import says

NOTHING = io.StringIO()
WEB = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\n"


def read(
    paths: list[str],
    stdin: io.StringIO | io.BytesIO | io.TextIOWrapper,
    options: FileOptions | None = None,
) -> tuple[Document, ...]:
    return manifests.read(paths, stdin, options).documents


def names(documents: tuple[Document, ...] | list[Document]) -> list[tuple[str, object]]:
    return [(document.where, _name(document)) for document in documents]


def _name(document: Document) -> object:
    metadata = document.body["metadata"]
    assert isinstance(metadata, dict)
    return metadata["name"]


def service(name: str) -> str:
    return WEB.replace("web", name)


def refusal(paths: list[str], stdin: io.StringIO | io.BytesIO | io.TextIOWrapper = NOTHING) -> str:
    with pytest.raises(ManifestError) as caught:
        read(paths, stdin)
    return str(caught.value)


def test_the_objects_of_a_folder_come_in_the_order_of_its_files(tmp_path: Path) -> None:
    for name in ("b.yaml", "a/z.yml", "a/y.json", "notes.txt"):
        file = tmp_path / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(service(f"n{file.stem}"), encoding="utf-8")

    assert names(read([str(tmp_path)], NOTHING)) == [
        (f"{tmp_path}/a/y.json:1", "ny"),
        (f"{tmp_path}/a/z.yml:1", "nz"),
        (f"{tmp_path}/b.yaml:1", "nb"),
    ]


def test_objects_come_in_the_order_of_the_paths(tmp_path: Path) -> None:
    file = tmp_path / "any name"
    file.write_text(service("b"), encoding="utf-8")
    expected = [("stdin:1", "a"), (f"{file}:1", "b")]
    raw = service("a").encode()

    for stdin in (io.BytesIO(raw), io.StringIO(service("a")), io.TextIOWrapper(io.BytesIO(raw))):
        assert names(read(["-", str(file)], stdin)) == expected


def test_a_file_that_is_named_twice_is_read_once(tmp_path: Path) -> None:
    file = tmp_path / "web.yaml"
    file.write_text(WEB, encoding="utf-8")

    assert names(read([str(file), str(tmp_path)], NOTHING)) == [(f"{file}:1", "web")]


def test_the_error_for_an_unreadable_path_names_it(tmp_path: Path) -> None:
    absent = str(tmp_path / "absent.yaml")

    assert says(refusal([absent]), absent, "No such file")
    assert says(refusal([""]))
    assert says(refusal(["-", "-"]), "-")
    assert says(refusal([str(tmp_path)]), tmp_path, ".json", ".yaml", ".yml")


def test_the_error_for_an_unreadable_subfolder_names_it(tmp_path: Path) -> None:
    # Linux refuses paths over 4,096 bytes, and root has no exception from that.
    below = os.open(tmp_path, os.O_DIRECTORY)
    for _ in range(20):
        os.mkdir("d" * 250, dir_fd=below)
        above, below = below, os.open("d" * 250, os.O_DIRECTORY, dir_fd=below)
        os.close(above)
    os.close(below)

    assert says(refusal([str(tmp_path)]), "File name too long", varying={"(/d{250})+": "/<deep>"})


class Broken(io.BytesIO):
    def read(self, size: int | None = -1, /) -> bytes:
        raise OSError(f"{size} bytes")


def test_the_error_for_broken_standard_input_names_it() -> None:
    assert says(refusal(["-"], Broken()), "stdin", "33554433 bytes")


INGRESS = """
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: NAME, namespace: prod}
spec: {ingressClassName: CLASS}
"""


def test_what_was_read_is_counted(tmp_path: Path) -> None:
    file = tmp_path / "web.yaml"
    legacy = INGRESS.replace("spec: {ingressClassName: CLASS}", "").replace(
        "prod}", "prod, annotations: {kubernetes.io/ingress.class: traefik}}"
    )
    odd = INGRESS.replace("{ingressClassName: CLASS}", "3").replace("{name", "[{name") + "]"
    texts = [
        INGRESS.replace("NAME", "a").replace("CLASS", "nginx"),
        legacy.replace("NAME", "b"),
        INGRESS.replace("NAME", "c").replace("CLASS", "''"),
        odd.replace("prod}\n", "prod}]\n").removesuffix("]"),
        WEB,
        "apiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n",
    ]
    file.write_text("---\n".join(texts))

    def files(namespace: str) -> FilesRead:
        return manifests.read([str(tmp_path)], NOTHING, FileOptions(namespace=namespace)).files

    classes = {"nginx": 1, "traefik": 1, "": 2}
    read = {"files": 1, "objects": 6, "classes": classes, "namespaces": {"prod"}}
    assert files("") == FilesRead(assumed=1, **read)
    assert files("shop") == FilesRead(assumed=0, **read)
    assert files("").ingresses == 4


def test_broken_files_are_skipped_as_a_whole_and_listed(tmp_path: Path) -> None:
    (tmp_path / "a.yaml").write_text(f"{WEB}{{{{- if .Values.on }}}}\nx: 1\n")
    (tmp_path / "b.yaml").write_text(service("b"))
    (tmp_path / "c.yaml").symlink_to("/etc/hostname")
    (tmp_path / "d.yaml").mkdir()
    (tmp_path / "e.yaml").symlink_to("nowhere")

    read_files = manifests.read([str(tmp_path)], NOTHING, FileOptions(skip_broken=True))

    assert names(read_files.documents) == [(f"{tmp_path}/b.yaml:1", "b")]
    assert [file.where for file in read_files.files.skipped] == [
        f"{tmp_path}/a.yaml:4",
        f"{tmp_path}/c.yaml",
        f"{tmp_path}/e.yaml",
    ]


def test_of_objects_that_differ_the_first_counts_if_broken_files_are_skipped(
    tmp_path: Path,
) -> None:
    (tmp_path / "a.yaml").write_text(WEB)
    (tmp_path / "b.yaml").write_text(f"{WEB}spec: {{}}\n---\n{service('b')}")

    result = manifests.read([str(tmp_path)], NOTHING, FileOptions(skip_broken=True))

    assert names(result.documents) == [
        (f"{tmp_path}/a.yaml:1", "web"),
        (f"{tmp_path}/b.yaml:6", "b"),
    ]
    (skipped,) = result.files.skipped
    assert skipped.where == f"{tmp_path}/b.yaml:1"
    assert says(skipped.problem, "default/web", f"{tmp_path}/a.yaml:1")


def test_a_folder_of_broken_files_alone_is_an_error(tmp_path: Path) -> None:
    for name in "ab":
        (tmp_path / f"{name}.yaml").write_text("[\n")

    with pytest.raises(ManifestError) as caught:
        manifests.read([str(tmp_path)], NOTHING, FileOptions(skip_broken=True))

    assert says(caught.value, f"{tmp_path}/a.yaml:2", "--skip-broken", 2)


def test_a_kustomization_of_flux_needs_no_rendering(tmp_path: Path) -> None:
    flux = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: x}\n"
    for name, text in (("a/kustomization.yaml", flux), ("b/x.yaml", flux), ("b/y.yaml", WEB)):
        file = tmp_path / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
    (tmp_path / "b" / "kustomization.yml").write_text("resources: [x.yaml]\n")

    files = manifests.read([str(tmp_path)], NOTHING).files

    assert files.kustomizations == (f"{tmp_path}/b",)
