"""Tests the init container of the chart, with a fake cluster and a simulated Pangolin."""

import errno
import json
import os
import socket

import pytest

from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from pic.cli.setup import pod_checks
from pic.cluster.listing import PANGOLIN
from pic.run import stack_config
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer, serving, tunnel
from tests.support.command_line import OS_ERRORS
from tests.support.fakes import run_pic
from tests.support.stored import Stored
from tests.support.wording import says


class Pod:
    def __init__(self, api, server, folder, capsys):
        self.server, self.stored, self.capsys = server, Stored(api), capsys
        self.api, self.variables = api, {}
        self.file, self.key = StackFile(folder, "prod"), server.key
        self.settings = {
            "targets": ["pangolin-api"],
            "pangolinUrl": server.url,
            "pangolinOrg": "home",
            "registerNamespace": "pic",
            "defaultTunnel": "pic,pic-2",
        }
        self.values = {"endpoint": api.server, "sites": ["pic", "pic-2"], "keySecret": "pic-key"}

    def start(self, *flags):
        """Start a new pod, which has no stack file yet."""
        self.file.path.unlink(missing_ok=True)
        content = json.dumps({**self.values, "settings": self.settings})
        (self.file.root / "setup.json").write_text(content)
        words = ("init", "--from-chart=setup.json", "--log-format=json", *flags)
        variables = {"PANGOLIN_API_KEY": self.key, "POD_NAME": "pic-watch-1", "POD_UID": "uid-1"}
        variables |= {"PULUMI_BACKEND_URL": f"file://{self.file.root}", "PATH": str(self.file.root)}
        code, out, err = run_pic(self.capsys, *words, **variables | self.variables)
        assert out == ""
        return code, [json.loads(line)["msg"] for line in err.splitlines()]

    def complaint(self):
        """Return the exit code, and the one message that both the log and an Event have."""
        code, lines = self.start()
        (event,) = self.stored.named("events").values()
        assert (event["type"], event["reason"]) == ("Warning", "SetupFailed")
        assert event["involvedObject"] == {
            "apiVersion": "v1",
            "kind": "Pod",
            "namespace": "pic",
            "name": "pic-watch-1",
            "uid": "uid-1",
        }
        assert event["message"] == lines[-1]
        assert "pic:" not in lines[-1]
        return code, lines[-1]


@pytest.fixture
def chart(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    # pic reads a state in a folder itself, so the CLI only has to exist.
    (tmp_path / "pulumi").touch(0o755)
    with serving() as api, Pangolin() as server:
        api.kubeconfig(tmp_path / "config")
        api.set_answers("/api/v1/", Answer({"message": "Healthy"}))
        yield Pod(api, server, tmp_path, capsys)


@pytest.fixture
def pihole(chart):
    with PiHole() as server:
        chart.settings |= {"piholeUrl": server.url, "piholeTargetIp": "192.168.1.10"}
        chart.settings["targets"].append("pihole")
        described = {"namespace": "pic", "secret": "pic-key", "piholeSecret": "pic-pihole"}
        chart.variables |= {"PIHOLE_PASSWORD": server.password, "PIC_CHART": json.dumps(described)}
        yield server


@pytest.fixture
def down():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{closed.getsockname()[1]}"


def leave_out_pangolin(chart, **settings):
    for key in ("pangolinUrl", "pangolinOrg", "defaultTunnel"):
        del chart.settings[key]
    chart.settings |= settings
    chart.values, chart.key = {"endpoint": "", "sites": [], "keySecret": ""}, ""


def test_each_pod_writes_the_same_stack_and_only_the_first_creates_sites(chart):
    code, lines = chart.start()
    first = chart.file.read_settings()

    assert (code, chart.start()[0]) == (0, 0)
    assert says(lines, "pic/newt-pic", "pic/newt-pic-2")
    assert first == chart.file.read_settings()
    assert chart.server.writes == ["PUT /org/home/site"] * 2
    assert first.items() >= {**chart.settings, "clusterId": CLUSTER}.items()
    known = [it["secret"] for it in chart.server.store.newts.values()]
    assert not any(it in f"{lines} {first}" for it in (*known, chart.key))


def test_the_id_of_a_stack_never_changes_and_differs_between_installations():
    # Hosts in Pangolin carry the id. With another one, an upgrade would disown them all.
    assert stack_config.derive_stack_id(CLUSTER, "pic", "acme/prod") == "e6ca77014bd216ae"
    others = [("other", "pic", "prod"), (CLUSTER, "edge", "prod"), (CLUSTER, "pic", "lab")]
    assert (
        len({stack_config.derive_stack_id(*it) for it in [(CLUSTER, "pic", "prod"), *others]}) == 4
    )


def test_an_existing_stack_and_site_can_be_brought_along(chart):
    chart.settings |= {"stackId": "0a0a0a0a", "defaultTunnel": "home"}
    chart.values |= {"sites": [], "endpoint": "https://unused.invalid"}

    assert chart.start()[0] == 0
    assert chart.file.read_settings()["stackId"] == "0a0a0a0a"
    assert (chart.server.writes, chart.stored.objects) == ([], {})


@pytest.mark.parametrize(
    ("settings", "code", "fact"),
    [
        ({"pangolinOrg": "acme"}, 5, "pangolin.org"),
        ({"tenants": "three", "maxMoves": -1}, 2, "settings.tenants"),
        ({"clusterId": "99999999-2222-3333-4444-555555555555"}, 3, "settings.clusterId"),
    ],
    ids=["organisation", "settings", "cluster"],
)
def test_a_wrong_value_is_named_and_creates_nothing(chart, settings, code, fact):
    chart.settings |= settings

    result = chart.complaint()

    assert result[0] == code
    assert says(result[1], fact)
    assert (chart.server.writes, chart.stored.named("secrets")) == ([], {})


@pytest.mark.parametrize("key", ["wrong.key", "half"])
def test_a_wrong_key_is_named_by_its_secret(chart, key):
    chart.key = key

    assert says(chart.complaint()[1], "pic-key")


def test_a_key_that_may_not_create_sites_names_the_permission(chart):
    chart.server.forbid("createSite")

    assert says(chart.complaint()[1], "pic-key", "Create Site")


@pytest.mark.parametrize("value", ["pangolin.apiUrl", "pangolin.url"])
@pytest.mark.parametrize("answers", [True, False], ids=["swapped", "down"])
def test_a_wrong_address_is_named(chart, down, value, answers):
    if value == "pangolin.url":
        chart.values["endpoint"] = chart.server.url if answers else down
    else:
        chart.settings["pangolinUrl"] = chart.values["endpoint"] if answers else down

    code, message = chart.complaint()

    assert code == 5
    assert says(message, value, varying=OS_ERRORS)
    assert chart.server.writes == []


def test_the_state_of_another_cluster_is_used_only_for_a_stack_that_has_moved(chart, tmp_path):
    stack = {
        "urn": "urn:pulumi:prod::pic::pulumi:pulumi:Stack::pic-prod",
        "type": "pulumi:pulumi:Stack",
        "outputs": {"deployed": {"cluster": "other"}},
    }
    (folder := tmp_path / ".pulumi" / "stacks" / "pic").mkdir(parents=True)
    (folder / "prod.json").write_text(
        json.dumps({"version": 3, "checkpoint": {"latest": {"resources": [stack]}}})
    )

    code, message = chart.complaint()

    assert (code, chart.server.writes) == (3, [])
    assert says(message, "other", "settings.stackId")
    chart.settings["stackId"] = "0a0a0a0a"
    assert chart.start()[0] == 0


def test_a_missing_site_of_the_user_is_named(chart):
    chart.values["sites"] = []

    assert says(chart.complaint()[1], "site.name", "home")


def test_the_log_has_the_reason_even_if_no_event_may_be_written(chart):
    chart.stored.forbidden, chart.key = {"POST"}, "wrong.key"

    code, lines = chart.start()

    assert (code, "pic-key" in lines[-1]) == (5, True)


@pytest.mark.parametrize("flag", ["--from-chart=absent.json", "--site=home"])
def test_the_file_is_the_only_source(chart, flag):
    code, lines = chart.start(flag)

    assert code == 2
    assert says(lines, flag.partition("=")[0], varying=OS_ERRORS)


def test_pihole_alone_needs_no_pangolin(chart, pihole):
    leave_out_pangolin(chart, targets=["pihole"])

    assert chart.start()[0] == 0
    assert chart.file.read_settings()["targets"] == ["pihole"]
    assert (chart.stored.objects, pihole.writes, pihole.sessions) == ({}, 0, 0)


@pytest.mark.parametrize("fact", ["pic-pihole", "settings.piholeUrl", "settings.piholeTargetIp"])
def test_a_wrong_value_for_pihole_alone_is_named(chart, pihole, down, fact):
    leave_out_pangolin(chart, targets=["pihole"])
    if fact == "pic-pihole":
        pihole.change_password("another")
    elif fact == "settings.piholeUrl":
        chart.settings["piholeUrl"] = down
    else:
        chart.settings["piholeTargetIp"] = "127.0.0.1"

    code, message = chart.complaint()

    assert code == 5
    assert says(message, fact, varying=OS_ERRORS)


def test_a_wrong_password_of_pihole_does_not_stop_the_hosts(chart, pihole):
    pihole.change_password("another")

    code, message = chart.complaint()

    assert (code, len(chart.server.writes)) == (0, 2)
    assert says(message, "pic-pihole")


@pytest.mark.usefixtures("pihole")
@pytest.mark.parametrize(
    ("has_sites", "silent", "code"),
    [
        (True, ("pangolin.url", "pangolin.apiUrl"), 0),
        (True, ("pangolin.apiUrl",), 0),
        (True, ("pangolin.url",), 5),
        (False, ("pangolin.url", "pangolin.apiUrl"), 5),
        (False, ("pangolin.apiUrl",), 5),
    ],
)
def test_pihole_waits_for_pangolin_only_until_the_sites_exist(chart, down, has_sites, silent, code):
    if has_sites:
        assert chart.start()[0] == 0
    if "pangolin.url" in silent:
        chart.api.set_answers("/api/v1/", Answer({}, status=502))
    if "pangolin.apiUrl" in silent:
        chart.settings["pangolinUrl"] = down

    result = chart.complaint()

    assert (result[0], silent[0] in result[1]) == (code, True)


@pytest.mark.parametrize(
    ("settings", "names", "facts"),
    [
        ({"tunnelNamespace": "edge"}, ["default"], ()),
        ({"tunnelNamespace": "edge", "tunnelClassMapping": {"pangolin": "home"}}, ["home"], ()),
        ({"tunnelNamespaces": ["."]}, [], ()),
        ({"tunnelNamespace": "edge"}, ["home"], ("settings.defaultTunnel", "home")),
        ({"tunnelNamespace": "edge"}, [], ("settings.tunnelNamespace", "edge")),
        ({}, [], ("settings.tunnelNamespace",)),
        ({"tunnelNamespace": "edge", "pangolinOrg": "home"}, [], ("settings.targets",)),
    ],
    ids=["default", "mapped", "of tenants", "other name", "no tunnel", "no namespace", "meant API"],
)
def test_an_operator_needs_its_tunnel(chart, settings, names, facts):
    leave_out_pangolin(chart, targets=["pangolin"], **settings)
    items = [tunnel("edge", it) for it in names]
    tunnels = Answer({"kind": "PangolinTunnelList", "metadata": {}, "items": items})
    chart.api.set_answers(f"{PANGOLIN}/namespaces/edge/pangolintunnels", tunnels)

    if facts:
        code, message = chart.complaint()
        assert code == 2
        assert says(message, *facts)
    else:
        assert (chart.start()[0], chart.stored.objects) == (0, {})


def test_a_volume_that_cannot_be_written_is_named_before_anything_is_created(chart):
    # Even root cannot write below a file.
    chart.variables["PULUMI_BACKEND_URL"] = "file:///dev/null"
    chart.variables["PIC_CHART"] = '{"namespace": "pic", "secret": "", "claim": "pic-state"}'

    code, message = chart.complaint()

    assert (code, chart.server.writes) == (5, [])
    assert says(message, "pic-state", varying={r"user \d+": "user <id>", **OS_ERRORS})


@pytest.mark.parametrize(
    ("number", "fact"), [(errno.EACCES, "pod.user"), (errno.ENOSPC, "state.volume.size")]
)
def test_the_remedy_for_a_volume_fits_the_cause(number, fact):
    remedy = pod_checks.describe_volume_remedy(OSError(number, os.strerror(number)))

    assert says(remedy, fact, varying={r"-R \d+": "-R <id>"})
