"""Tests that each reader of a user's file takes what editors and shells write."""

import codecs
import io
import json

import pytest

from dev.harness.workspace import ROOT
from pic.cli import main
from pic.cli.doctor import toolchain
from pic.cli.project_files import requirements
from pic.cluster import credentials as cluster_credentials
from pic.cluster.pinned import Pinned, pin_context
from pic.core import credentials, text_files
from pic.core.errors import ManifestError, PicError
from pic.snapshot.files import manifest_files, variable_files
from tests.support.api import kubeconfig

FORMS = {
    "PowerShell": lambda text: codecs.BOM_UTF16_LE + text.replace("\n", "\r\n").encode("utf-16-le"),
    "Notepad": lambda text: codecs.BOM_UTF8 + text.replace("\n", "\r\n").encode(),
    "UTF-16 big-endian": lambda text: codecs.BOM_UTF16_BE + text.encode("utf-16-be"),
    "UTF-16 without a mark": lambda text: text.encode("utf-16-le"),
    "UTF-32": lambda text: text.encode("utf-32"),
}


@pytest.fixture(params=FORMS)
def encode(request):
    return FORMS[request.param]


@pytest.fixture
def save(encode, tmp_path):
    def save(name, text):
        (tmp_path / name).write_bytes(encode(text))
        return tmp_path / name

    return save


@pytest.mark.parametrize("text", ["", "a", "a: Küche 🍳\nb: 2\n"])
def test_each_form_gives_the_same_text(encode, text):
    assert text_files.decode(encode(text)) == text


@pytest.mark.parametrize(
    ("data", "encoding"),
    [
        ("a\nb\nsécret\n".encode("latin-1"), "UTF-8"),
        (codecs.BOM_UTF8 + "a\r\nb\r\nsécret".encode("latin-1"), "UTF-8"),
        ("\u010a\nb\nsecret".encode("utf-16")[:-1], "UTF-16"),
    ],
)
def test_bytes_that_are_no_text_get_their_line_and_are_not_shown(data, encoding):
    with pytest.raises(text_files.NotTextError) as raised:
        text_files.decode(data)

    assert (raised.value.line, raised.value.__cause__) == (3, None)
    assert encoding in str(raised.value)
    assert "cret" not in str(raised.value)


def test_a_search_goes_past_bytes_that_are_no_text(tmp_path):
    (tmp_path / "file").write_bytes("# café\nours\n".encode("latin-1"))

    assert text_files.read_for_search(tmp_path / "file").endswith("\nours\n")
    assert text_files.read_for_search(tmp_path / "absent") == ""


@pytest.mark.parametrize("text", ["", "\n", "# nothing\n---\n"])
def test_an_empty_pipe_is_no_wish_for_an_empty_plan(encode, text):
    with pytest.raises(ManifestError, match="is empty"):
        list(manifest_files.read_contents(["-"], io.BytesIO(encode(text))))


def test_a_kubeconfig_is_read(save):
    file = save("config", json.dumps(kubeconfig("https://127.0.0.1:1"), indent=1))

    assert pin_context([file], "").server == "https://127.0.0.1:1"


def read_token(file):
    pinned = Pinned("a", {"server": "https://127.0.0.1:1"}, {"tokenFile": str(file)})
    return cluster_credentials.read(pinned, {}, str).authorization


def test_a_token_file_is_read(save):
    assert read_token(save("token", "abc\n")) == "Bearer abc"


def test_a_token_file_that_is_no_text_is_named_with_its_line(tmp_path):
    (tmp_path / "token").write_bytes(b"ab\xe9\n")

    with pytest.raises(PicError, match="token:1: this is not UTF-8"):
        read_token(tmp_path / "token")


def test_a_key_file_is_read(save):
    assert credentials.read("KEY", {"KEY_FILE": str(save("key", "id.secret\n"))}) == "id.secret\n"


def test_a_file_of_variables_is_read(save):
    assert variable_files.read_variables([], [str(save("env", "A=1\n"))]) == {"A": "1"}


def test_a_snapshot_is_read(save, monkeypatch, capsys):
    release = ROOT / "tests/releases/f18a3dab"
    saved = save("snapshot.json", (release / "snapshot.json").read_text())
    monkeypatch.chdir(release)

    def plan(file):
        code = main.main(["plan", "--snapshot", str(file), "--output", "json"], {})
        return code, json.loads(capsys.readouterr().out)["resources"]

    assert plan(saved) == (0, plan("snapshot.json")[1])


def test_requirements_are_read_as_pip_reads_them(save):
    line = "pangolin-ingress-controller @ git+https://git.example/pic@1f3a9c2e"
    file = save("requirements.txt", f"{line}\npulumi-kubernetes==1.0\n")

    assert requirements.find_pic_line(requirements.read_file(file.parent)) == line
    assert "pulumi-kubernetes==1.0" in repr(list(toolchain._check_packages(file)))  # noqa: SLF001 - the verb needs a cluster
