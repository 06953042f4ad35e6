"""An Ingress of a controller gets its record from the address in its status."""

import pytest

from pic.model.ingress import Ingress, Rule
from pic.model.snapshot import Snapshot
from pic.planning.dns.requests import REGISTER, TARGET_IP, collect_requests
from pic.planning.notice_log import NoticeLog
from pic.settings.parse import parse
from tests.support.controllers import HOST, TRAEFIK


def addresses(*status, class_name="traefik", annotation=None, **values):
    settings, _ = parse({"targets": "pihole", "controllers": [TRAEFIK], **values}, {})
    annotations = {REGISTER: "true"} | ({TARGET_IP: annotation} if annotation else {})
    ingress = Ingress(
        "red",
        "web",
        "1",
        created="",
        class_name=class_name,
        labels={},
        annotations=annotations,
        rules=(Rule(HOST),),
        addresses=status,
    )
    (request,) = collect_requests(Snapshot(ingresses=(ingress,)), settings, NoticeLog()).requests
    return request.addresses


def test_the_annotation_wins_then_the_setting_and_then_the_status():
    assert addresses("10.0.0.3", annotation="10.0.0.1", piholeTargetIp="10.0.0.2") == ("10.0.0.1",)
    assert addresses("10.0.0.3", piholeTargetIp="10.0.0.2") == ("10.0.0.2",)
    assert addresses("10.0.0.4", "fd00::3", "10.0.0.3") == ("10.0.0.3", "fd00::3")


@pytest.mark.parametrize("status", [(), ("127.0.0.1",), ("lb.example.com",)])
def test_a_status_without_a_usable_address_keeps_the_record(status):
    assert addresses(*status) is None


def test_unusable_addresses_beside_a_usable_one_are_left_out():
    status = "127.0.0.1", "192.0.2.1", "lb.example.com", "fd00::1%eth0", "FD00:0::2"
    assert addresses(*status) == ("192.0.2.1", "fd00::2")


def test_the_status_of_a_purely_local_controller_counts():
    assert addresses("10.0.0.3", class_name="internal") == ("10.0.0.3",)
    assert addresses("10.0.0.3", controllers=[], piholeTargetIp="status") == ("10.0.0.3",)


def test_the_status_of_a_class_of_pic_does_not_count():
    assert addresses("10.0.0.3", class_name="pangolin") is None
