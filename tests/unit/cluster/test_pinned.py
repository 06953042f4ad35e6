"""Merging kubeconfig files, and pinning one context of them."""

import errno
import os
from pathlib import Path
from typing import Any

import pytest
import yaml

from pic.cluster.pinned import Pinned, pin_context
from pic.core.errors import ClusterError
from tests.support.api import kubeconfig
from tests.support.wording import says

ONE, TWO = "https://one.example.com", "https://two.example.com"


def write(path: Path, content: object) -> Path:
    path.parent.mkdir(exist_ok=True)
    path.write_text(yaml.safe_dump(content))
    return path


def with_user(user: dict[str, Any]) -> dict[str, Any]:
    return {**kubeconfig(ONE), "users": [{"name": "u", "user": user}]}


def problem(*files: Path, context: str = "") -> str:
    with pytest.raises(ClusterError) as raised:
        pin_context(files, context)
    assert "KUBECONFIG" in str(raised.value)
    return str(raised.value)


def test_the_current_context_is_pinned(tmp_path: Path) -> None:
    file = write(tmp_path / "a", {**kubeconfig(ONE, "x", "y")})

    pinned = pin_context([file], "")

    assert pinned is not None
    assert (pinned.context, pinned.server) == ("x", ONE)
    assert pin_context([file], "y") == Pinned("y", pinned.cluster, pinned.user)


def test_the_first_file_with_a_name_wins(tmp_path: Path) -> None:
    first = write(tmp_path / "a", {"clusters": kubeconfig(ONE)["clusters"]})
    second = write(tmp_path / "b", kubeconfig(TWO, "second"))

    pinned = pin_context([first, tmp_path / "none", second], "")

    assert pinned is not None
    assert (pinned.context, pinned.server) == ("second", ONE)


def test_without_a_current_context_nothing_is_pinned(tmp_path: Path) -> None:
    content = kubeconfig(ONE)
    del content["current-context"]

    assert pin_context([write(tmp_path / "a", content)], "") is None
    assert pin_context([write(tmp_path / "b", None)], "") is None
    assert pin_context([tmp_path / "none"], "") is None


def test_paths_are_relative_to_their_file(tmp_path: Path) -> None:
    content = with_user(
        {
            "client-certificate": "user.pem",
            "client-key": "/keys/user.key",
            "tokenFile": "",
            "exec": {"command": "./bin/login", "args": ["--now"]},
        }
    )
    content["clusters"][0]["cluster"]["certificate-authority"] = "../ca.pem"
    file = write(tmp_path / "kube" / "config", content)

    pinned = pin_context([file], "")

    assert pinned is not None
    assert pinned.cluster == {
        "server": ONE,
        "certificate-authority": f"{tmp_path}/kube/../ca.pem",
    }
    assert pinned.user == {
        "client-certificate": f"{tmp_path}/kube/user.pem",
        "client-key": "/keys/user.key",
        "tokenFile": "",
        "exec": {
            "command": f"{tmp_path}/kube/bin/login",
            "args": ["--now"],
            "env": [{"name": "KUBECONFIG", "value": str(file)}],
        },
    }


def test_an_exec_plugin_keeps_its_command_and_its_environment(tmp_path: Path) -> None:
    plugin = {"command": "login", "env": [{"name": "KUBECONFIG", "value": "own"}]}
    other = {"command": "login", "env": [{"name": "PROFILE", "value": "prod"}]}
    files = [write(tmp_path / "a", with_user({"exec": other})), tmp_path / "none"]

    own = pin_context([write(tmp_path / "b", with_user({"exec": plugin}))], "")
    added = pin_context(files, "")

    assert own is not None
    assert added is not None
    assert own.user == {"exec": plugin}
    origin = {"name": "KUBECONFIG", "value": os.pathsep.join(map(str, files))}
    assert added.user == {"exec": {**other, "env": [*other["env"], origin]}}


def test_a_context_without_a_user_sends_no_credentials(tmp_path: Path) -> None:
    pinned = pin_context([write(tmp_path / "a", {**kubeconfig(ONE), "users": None})], "")

    assert pinned is not None
    assert pinned.user == {}


@pytest.mark.parametrize(
    ("content", "fact"),
    [
        ([], "list"),
        ({"contexts": 3}, "contexts"),
        ({"users": ["u"]}, "users"),
        ({"clusters": [{"cluster": 1}]}, "clusters"),
        ({"current-context": "x"}, "'x'"),
        ({**kubeconfig(ONE), "clusters": []}, "'here'"),
    ],
)
def test_a_file_of_the_wrong_shape_is_an_error(tmp_path: Path, content: object, fact: str) -> None:
    file = write(tmp_path / "a", content)

    assert says(problem(file), file, fact)


def test_a_context_that_no_file_has_is_an_error(tmp_path: Path) -> None:
    files = (write(tmp_path / "a", kubeconfig(ONE)), tmp_path / "none")

    assert says(problem(*files, context="moon"), "moon", *files)


def test_a_file_that_cannot_be_read_is_an_error(tmp_path: Path) -> None:
    assert says(problem(tmp_path), tmp_path, varying={os.strerror(errno.EISDIR): "<error>"})


def test_a_pinned_context_is_a_kubeconfig_with_all_its_names() -> None:
    pinned = Pinned("here", {"server": ONE}, {"token": "t"})

    assert yaml.safe_load(pinned.format_kubeconfig({"old", "here"})) == {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "here",
        "contexts": [
            {"name": "here", "context": {"cluster": "cluster", "user": "user"}},
            {"name": "old", "context": {"cluster": "cluster", "user": "user"}},
        ],
        "clusters": [{"name": "cluster", "cluster": {"server": ONE}}],
        "users": [{"name": "user", "user": {"token": "t"}}],
    }


def test_the_representation_shows_no_secret() -> None:
    assert repr(Pinned("here", {"server": ONE}, {"token": "t"})) == "Pinned(context='here')"
