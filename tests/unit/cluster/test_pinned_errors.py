"""A kubeconfig that does not parse or has the wrong shape is never quoted."""

import errno
import os
import traceback
from pathlib import Path

import pytest
import yaml

from pic.cluster import listing
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.support.api import kubeconfig
from tests.support.planted import TOKEN, leaks
from tests.support.wording import says

SERVER = "http://127.0.0.1:1"


def refusal(file: Path, *, in_subprocess: bool = False) -> ClusterError:
    environment = {"KUBECONFIG": str(file)}
    with pytest.raises(ClusterError) as raised:
        listing.connect_to_cluster(
            listing.resolve_access(Settings(), environment, in_subprocess=in_subprocess)
        ).get("/version")
    return raised.value


@pytest.mark.parametrize(
    "text",
    [
        f"users:\n- name: u\n  user: {{token: {TOKEN}: x}}\n",
        f"users:\n- name: u\n  user: {{token: *{TOKEN}}}\n",
        f"users:\n- name: u\n  user: {TOKEN}\n",
        f"users: {TOKEN}\n",
        TOKEN,
    ],
    ids=["syntax", "alias", "user", "users", "text"],
)
def test_a_kubeconfig_that_does_not_parse_is_not_quoted(tmp_path: Path, text: str) -> None:
    file = tmp_path / "config"
    file.write_text(text)

    error = refusal(file)

    assert says(error, file)
    assert leaks("".join(traceback.format_exception(error))) == []


@pytest.mark.parametrize("in_subprocess", [False, True])
@pytest.mark.parametrize(
    ("cluster", "user"),
    [
        pytest.param({}, {"token": f"a\n{TOKEN}"}, id="line feed"),
        pytest.param({}, {"token": f"ü{TOKEN}"}, id="umlaut"),
        pytest.param({}, {"tokenFile": TOKEN}, id="no file"),
        pytest.param(
            {"server": "https://a", "certificate-authority-data": f"{TOKEN}ü"}, {}, id="authority"
        ),
        pytest.param({"proxy-url": f"http://u:{TOKEN}@[proxy"}, {}, id="proxy"),
        pytest.param({"proxy-url": f"{TOKEN}://proxy"}, {}, id="scheme"),
    ],
)
def test_a_value_of_the_wrong_form_is_not_quoted(
    tmp_path: Path,
    cluster: dict[str, object],
    user: dict[str, object],
    *,
    in_subprocess: bool,
) -> None:
    content = kubeconfig(SERVER)
    content["clusters"][0]["cluster"].update(cluster)
    content["users"] = [{"name": "u", "user": user}]
    file = tmp_path / "config"
    file.write_text(yaml.safe_dump(content))

    error = refusal(file, in_subprocess=in_subprocess)

    assert says(error, *user.keys() & {"tokenFile"}, varying={os.strerror(errno.ENOENT): "<error>"})
    assert leaks(str(error)) == []
