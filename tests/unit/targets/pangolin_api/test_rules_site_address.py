"""Tests the warning about a private host on a site whose address newt rejects."""

import json

import pytest

from tests.support.homelab import HOME, Homelab
from tests.support.wording import says

pytestmark = pytest.mark.slow

BARE = "100.90.128.0"


def deploy_host(folder, address, visibility):
    lab = Homelab(folder)
    lab.server.store.sites[HOME]["address"] = address
    lab.project()
    lab.ingress("red/a", "a", class_name="pangolin", visibility=visibility)
    assert lab.deploy().code == 0
    return lab


def list_notices(lab, *flags):
    return json.loads(lab.pic("diff", "--output", "json", *flags).out)["notices"]


def test_each_report_warns_of_an_address_without_a_prefix_length(tmp_path):
    lab = deploy_host(tmp_path, BARE, "private")

    [notice] = list_notices(lab)
    status = lab.pic("status")

    assert says(notice["message"], "home")
    assert notice["level"] == "Warning"
    assert status.code == 0
    assert "prefix length" in status.out
    assert lab.pic("explain", "a.example.com").out.count("prefix length") == 1


@pytest.mark.parametrize(
    ("address", "visibility"), [(f"{BARE}/24", "private"), (None, "private"), (BARE, "public")]
)
def test_other_hosts_and_sites_get_no_warning(tmp_path, address, visibility):
    lab = deploy_host(tmp_path, address, visibility)

    assert list_notices(lab) == []
    assert "prefix length" not in lab.pic("status").out


def test_a_snapshot_keeps_the_warning(tmp_path):
    lab = deploy_host(tmp_path, BARE, "private")
    file = tmp_path / "snapshot.json"
    file.write_text(lab.pic("snapshot").out)

    assert [row["reason"] for row in list_notices(lab, "--snapshot", str(file))] == [
        "TunnelNotReady"
    ]
