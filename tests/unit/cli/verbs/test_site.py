"""Tests `pic site`, with a fake cluster and a simulated Pangolin."""

import pytest
import yaml

from dev.pangolin_api import Pangolin
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer, serving
from tests.support.command_line import complains
from tests.support.fakes import run_pic
from tests.support.stored import Stored
from tests.support.wording import says


@pytest.fixture
def server():
    with Pangolin() as pangolin:
        yield pangolin


@pytest.fixture
def site(server, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    with serving() as api:
        api.kubeconfig(tmp_path / "config")
        api.set_answers("/api/v1/", Answer({"message": "Healthy"}))

        def run(*words, has_endpoint=True):
            flags = ("--endpoint", api.server, *words) if has_endpoint else words
            return run_pic(capsys, "site", *flags, PANGOLIN_API_KEY=server.key)

        run.stored = Stored(api)
        yield run


def test_the_verb_needs_no_project_and_prints_no_secret(site, server):
    words = ("edge", "--pangolin-url", server.url, "--pangolin-org", "home", "-n", "tunnel")

    (code, out, err), again = site(*words), site(*words)

    assert (code, again[:2]) == (0, (0, out))
    assert says([err, again[2]], "edge", "tunnel/newt-edge")
    assert [*site.stored.objects] == ["/api/v1/namespaces/tunnel/secrets/newt-edge"]
    assert yaml.safe_load(out)["metadata"]["namespace"] == "tunnel"
    ((_, newt),) = server.store.newts.items()
    assert newt["secret"] not in out + err


@pytest.mark.parametrize(("cluster", "code"), [(CLUSTER, 0), ("9" + CLUSTER[1:], 3)])
def test_a_stack_gives_the_server_and_keeps_to_its_cluster(site, server, tmp_path, cluster, code):
    settings = {"pangolinUrl": server.url, "pangolinOrg": "home", "defaultTunnel": "edge"}
    StackFile(tmp_path, "prod").write_settings({"clusterId": cluster, **settings})

    assert site("edge")[0] == code
    assert len(server.writes) == len(site.stored.objects) == (code == 0)


def test_all_wrong_flags_are_named_at_once(site):
    result = site("My Site", "--endpoint", "pangolin.example.com", "--namespace", "default")

    assert complains(result, 2, 40, "--endpoint", "default", "--pangolin-url", "--pangolin-org")


@pytest.mark.parametrize("path", ["", "/api/v1/integration"])
def test_the_address_of_the_dashboard_needs_no_endpoint(site, server, path):
    server.has_api_host = False
    flags = "--pangolin-url", server.url + path, "--pangolin-org", "home"

    code, out, _ = site("edge", *flags, has_endpoint=False)

    [container] = yaml.safe_load(out)["spec"]["template"]["spec"]["containers"]
    assert code == 0
    assert {"name": "PANGOLIN_ENDPOINT", "value": server.url} in container["env"]


def test_an_api_on_a_host_of_its_own_needs_an_endpoint(site, server):
    flags = "--pangolin-url", server.url, "--pangolin-org", "home"

    assert complains(site("edge", *flags, has_endpoint=False), 2, "--endpoint")
    assert server.writes == []
