"""Tests that no error about the cluster's access quotes a credential, not even in its causes."""

import json
import traceback

import pytest

from pic.cluster.access import find_plugin_problems, resolve_access
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.support.api import kubeconfig
from tests.support.misplaced import WORD, each_form, find_leaks

SERVER = "https://127.0.0.1:1"


def read_failure(settings, environment):
    with pytest.raises(ClusterError) as raised:
        resolve_access(settings, environment).read_initial_credentials()
    return "".join(traceback.format_exception(raised.value))


@each_form
@pytest.mark.parametrize("context", ["", "other"])
def test_content_in_place_of_a_kubeconfig_is_hidden(tmp_path, secret, context):
    (tmp_path / "empty").write_text("{}")

    for value in (secret, f"{tmp_path}/empty:{secret}"):
        named = Settings(kubeconfig=value, context=context)
        assert find_leaks(read_failure(Settings(context=context), {"KUBECONFIG": value})) == []
        assert find_leaks(read_failure(named, {})) == []
        assert find_leaks(str(find_plugin_problems(named, {}))) == []


@each_form
@pytest.mark.parametrize(
    "key", ["tokenFile", "client-key", "client-certificate", "certificate-authority"]
)
def test_content_in_a_path_within_a_kubeconfig_is_hidden(tmp_path, key, secret):
    content = kubeconfig(SERVER)
    (tmp_path / "pem").write_text("text")
    user = content["users"][0]["user"] = {"client-certificate": "pem", "client-key": "pem"}
    holder = content["clusters"][0]["cluster"] if key == "certificate-authority" else user
    holder[key] = secret
    (tmp_path / "config").write_text(json.dumps(content))

    failure = read_failure(Settings(), {"KUBECONFIG": str(tmp_path / "config")})

    assert (key in failure.splitlines()[-1], find_leaks(failure)) == (True, [])


def test_the_client_of_an_auth_provider_quotes_no_key(tmp_path):
    content = kubeconfig(SERVER)
    content["users"][0]["user"] = {"auth-provider": {"name": "none"}, "client-key": WORD}
    (tmp_path / "config").write_text(json.dumps(content))

    assert find_leaks(read_failure(Settings(), {"KUBECONFIG": str(tmp_path / "config")})) == []


def test_a_missing_entry_of_a_list_is_still_left_out(tmp_path):
    (tmp_path / "config").write_text(json.dumps(kubeconfig(SERVER)))

    access = resolve_access(Settings(), {"KUBECONFIG": f"lost:{tmp_path}/config"})

    assert access.pinned.server == SERVER
