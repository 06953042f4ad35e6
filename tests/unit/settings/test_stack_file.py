"""Tests how a stack file is read and written, and that the example in the repository is valid."""

import re
from pathlib import Path

import pytest
import yaml

from pic.core.errors import SettingsError
from pic.settings.parse import ForeignProtection, Settings, TargetName, find_value_problems, parse
from pic.settings.stack_file import EXAMPLE, FOLDER, PROJECT, StackFile, list_stacks
from tests.support.wording import says

EXAMPLE_FILE = Path(__file__).parents[3] / FOLDER / f"Pulumi.{EXAMPLE}.yaml"


def write(root: Path, text: str, stack: str = "prod") -> StackFile:
    file = StackFile(root, stack)
    file.path.parent.mkdir(exist_ok=True)
    file.path.write_text(text)
    return file


def problem(file: StackFile) -> str:
    with pytest.raises(SettingsError) as caught:
        file.read_settings()
    return str(caught.value)


def test_a_file_gives_the_settings_of_this_project_without_the_prefix(tmp_path: Path) -> None:
    text = "config: {pic:domains: [a.org], pic:adopt: true, aws:region: x, pic:context: null}\n"

    assert write(tmp_path, text).read_settings() == {
        "domains": ["a.org"],
        "adopt": True,
        "context": None,
    }


@pytest.mark.parametrize("text", ["", "config:\n", "config: {}\n", "secretsprovider: x\n"])
def test_a_file_can_have_no_settings(tmp_path: Path, text: str) -> None:
    assert write(tmp_path, text).read_settings() == {}


def test_the_error_for_a_missing_file_lists_the_stacks(tmp_path: Path) -> None:
    write(tmp_path, "", "prod")
    write(tmp_path, "", "dev.eu")

    assert says(
        problem(StackFile(tmp_path, "test")),
        "stacks/Pulumi.test.yaml",
        "dev.eu",
        "prod",
        "pic init --stack test",
    )
    assert list_stacks(tmp_path) == ["dev.eu", "prod"]


def test_the_error_for_a_missing_first_file_suggests_init(tmp_path: Path) -> None:
    assert says(
        problem(StackFile(tmp_path, "test")), "stacks/Pulumi.test.yaml", "pic init --stack test"
    )


@pytest.mark.parametrize(
    ("text", "facts"),
    [
        ("- a\n", ()),
        ("config: [a]\n", (":1:", "config")),
        (
            "config: {pic:adopt: {secure: v1:x}, pic:context: {secure: v1:y}}\n",
            (":1:", "pic:adopt", "pic:context"),
        ),
        ("a: b: c\n", (1, 5)),
    ],
    ids=["list", "config as list", "secure", "syntax"],
)
def test_a_file_that_is_wrong_is_refused(
    tmp_path: Path, text: str, facts: tuple[object, ...]
) -> None:
    assert says(problem(write(tmp_path, text)), "stacks/Pulumi.prod.yaml", *facts)


@pytest.mark.parametrize(
    ("body", "line", "keys"),
    [
        ("pic:adopt:true", 2, ["pic:adopt"]),
        ("pic:adopt=true|pic:context: a", 2, ["pic:adopt"]),
        ("pic:context: a|pic:adopt:true", 3, ["pic:adopt"]),
        ("pic:context: a|pic:adopt true|pic:events: no", 3, ["pic:adopt"]),
        ("pic:hostPolicy:|  a: [a.org]|  pic:adopt: true", 4, ["pic:adopt", "pic:hostPolicy"]),
        ("pic:hostPolicy:|  a: [a.org]|  maxMoves: 1", 4, ["pic:maxMoves", "pic:hostPolicy"]),
        ("pic:domains:|- a.org|- pic:adopt: true", 4, ["pic:adopt", "pic:domains"]),
        ("aws:tags:|  a: b|  pic:adopt: true", 4, ["pic:adopt", "aws:tags"]),
        ("aws:note: >|  a|  pic:adopt: true", 2, ["pic:adopt", "aws:note"]),
        ("- pic:adopt: true", 1, ["config"]),
    ],
)
def test_a_misplaced_setting_is_named_with_its_line(
    tmp_path: Path, body: str, line: int, keys: list[str]
) -> None:
    file = write(tmp_path, f"config:|{body}".replace("|", "\n  "))

    assert says(problem(file), f"stacks/Pulumi.prod.yaml:{line}:", *keys)


@pytest.mark.parametrize("text", ["0123456789012389", "12345678901234e5", "08", "0o10", "no"])
def test_a_text_that_looks_like_another_value_is_quoted(tmp_path: Path, text: str) -> None:
    file = StackFile(tmp_path, "prod")

    file.write_settings({"stackId": text})

    assert file.path.read_text() == f"config:\n  pic:stackId: '{text}'\n"


def test_an_id_that_a_release_wrote_without_quotes_stays_text(tmp_path: Path) -> None:
    file = write(tmp_path, "config:\n  pic:stackId: 0123456789012389\n")

    assert file.read_settings() == {"stackId": "0123456789012389"}


def test_a_file_that_is_not_text_is_refused(tmp_path: Path) -> None:
    file = write(tmp_path, "")
    file.path.write_bytes(b"config: \xff")

    assert says(problem(file), "stacks/Pulumi.prod.yaml", 1, "UTF-8")


def test_a_file_that_cannot_be_opened_is_refused(tmp_path: Path) -> None:
    file = StackFile(tmp_path, "prod")
    file.path.mkdir(parents=True)

    assert says(problem(file), "stacks/Pulumi.prod.yaml", "Is a directory")


def test_a_file_that_is_nested_too_deeply_is_refused(tmp_path: Path) -> None:
    message = problem(write(tmp_path, "[" * 1000))

    assert says(message, "stacks/Pulumi.prod.yaml")


@pytest.mark.parametrize("name", ["", "a/b/c", "a/", "../prod", "ü", "a b", "x" * 101])
def test_an_invalid_stack_name_is_refused(tmp_path: Path, name: str) -> None:
    with pytest.raises(SettingsError) as caught:
        StackFile(tmp_path, name)

    assert says(caught.value, repr(name), 100)


@pytest.mark.parametrize("name", ["acme/prod", "acme/pic/prod"])
def test_the_file_has_the_name_without_the_organization(tmp_path: Path, name: str) -> None:
    assert StackFile(tmp_path, name).path == StackFile(tmp_path, "prod").path


def test_a_new_file_keeps_the_order_of_the_settings(tmp_path: Path) -> None:
    file = StackFile(tmp_path, "prod")

    file.write_settings({"clusterId": "c-1", "context": "küche"})

    assert file.path.read_text(encoding="utf-8") == (
        "config:\n  pic:clusterId: c-1\n  pic:context: küche\n"
    )


def test_a_merge_keeps_everything_else_in_the_file(tmp_path: Path) -> None:
    file = write(tmp_path, "encryptionsalt: v1:x\nconfig:\n  aws:region: eu\n  pic:adopt: 'true'\n")

    file.write_settings({"adopt": "false", "clusterId": "c-1"})

    assert yaml.safe_load(file.path.read_text()) == {
        "encryptionsalt": "v1:x",
        "config": {"aws:region": "eu", "pic:adopt": False, "pic:clusterId": "c-1"},
    }


def test_a_merge_that_changes_nothing_keeps_the_comments(tmp_path: Path) -> None:
    text = "# a comment\nconfig:\n  pic:clusterId: c-1 # another\n"
    file = write(tmp_path, text)

    file.write_settings({"clusterId": "c-1"})

    assert file.path.read_text() == text


def test_a_file_that_cannot_be_written_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "stacks").write_text("in the way")

    with pytest.raises(SettingsError) as caught:
        StackFile(tmp_path, "prod").write_settings({"clusterId": "c-1"})

    assert says(caught.value, "stacks/Pulumi.prod.yaml", "File exists")


def test_the_example_does_not_count_as_a_stack(tmp_path: Path) -> None:
    for stack in ("prod", EXAMPLE):
        (tmp_path / FOLDER).mkdir(exist_ok=True)
        (tmp_path / FOLDER / f"Pulumi.{stack}.yaml").touch()

    assert list_stacks(tmp_path) == ["prod"]


def test_no_stack_can_be_called_like_the_example(tmp_path: Path) -> None:
    with pytest.raises(SettingsError) as caught:
        StackFile(tmp_path, EXAMPLE)

    assert says(caught.value, "stacks/Pulumi.example.yaml", "pic init --stack prod")


def example(text: str) -> Settings:
    config = yaml.safe_load(text)["config"]
    settings, notices = parse(
        {key.removeprefix(f"{PROJECT}:"): value for key, value in config.items()}, {}
    )
    assert notices == ()
    return settings


def test_the_example_holds_settings_that_exist() -> None:
    settings = example(EXAMPLE_FILE.read_text(encoding="utf-8"))

    assert settings == Settings(
        cluster_id="00000000-0000-0000-0000-000000000000",
        stack_id="0000000000000000",
        register_namespace="pic",
        targets=(TargetName.PANGOLIN_API,),
        pangolin_url="https://pangolin.example.com/api/v1/integration",
        pangolin_org="home",
        foreign_protection=ForeignProtection.HOLD,
    )


def test_the_example_with_every_line_uncommented_holds_settings_that_exist() -> None:
    text = EXAMPLE_FILE.read_text(encoding="utf-8")
    # A line of YAML is commented out with "# " before a setting, or before a nested key.
    uncommented = re.sub(r"^  # (?=pic:|  \S+: )", "  ", text, flags=re.MULTILINE)

    settings = example(uncommented)

    assert re.findall(r"# *pic:\w+:", uncommented) == []
    assert (settings.context, settings.namespaces) == ("prod-cluster", ("shop", "blog"))
    assert settings.tunnel_class_mapping == {"eu": "frankfurt"}
    assert settings.host_policy == {
        "shop": ("shop.example.com", "*.shop.example.com"),
        "blog": ("blog.example.com",),
    }
    assert settings.targets == (TargetName.PANGOLIN_API,)
    assert (settings.pihole_url, settings.pihole_target_ip) == (
        "http://192.168.1.2",
        "192.168.1.10",
    )


def test_a_key_without_a_value_is_not_set_unless_that_allows_every_host(tmp_path: Path) -> None:
    assert (
        find_value_problems(write(tmp_path, "config:\n  pic:maxRemovals:\n").read_settings()) == []
    )
    [refused] = find_value_problems(write(tmp_path, "config:\n  pic:hostPolicy:\n").read_settings())
    assert says(refused, "pic:hostPolicy")
