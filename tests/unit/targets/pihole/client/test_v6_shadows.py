"""Tests what Pi-hole answers for a host in place of its record."""

from dev.pihole import PiHole
from pic.targets.pihole.client.v6 import parse_shadows
from tests.support.pihole_fakes import a
from tests.support.pihole_v6 import logged_in
from tests.support.wording import says


def test_a_cname_answers_for_each_of_its_aliases() -> None:
    records = ["App.lan,nas.lan", "a.lan, b.lan. ,target.lan,300"]

    shadows = parse_shadows(records, ())

    assert list(shadows) == ["app.lan", "a.lan", "b.lan"]
    assert says(shadows["app.lan"], "nas.lan", "dns.cnameRecords")
    assert says(shadows["a.lan"], "target.lan", "dns.cnameRecords")
    assert shadows["b.lan"] == shadows["a.lan"]


def test_only_lines_that_answer_for_a_host_with_a_record_count() -> None:
    lines = [
        "cname=app.lan,nas.lan  # by hand",
        "--host-record=web.lan,www.lan,10.0.0.4,fe80::4,60",
        "address=/other.lan/10.0.0.5",
        "# cname=no.lan,nas.lan",
        "",
    ]

    shadows = parse_shadows((), lines)

    assert list(shadows) == ["app.lan", "web.lan", "www.lan"]
    assert says(shadows["app.lan"], "nas.lan", "misc.dnsmasq_lines")
    assert says(shadows["web.lan"], "10.0.0.4", "fe80::4", "misc.dnsmasq_lines")
    assert shadows["www.lan"] == shadows["web.lan"]


def test_pihole_shows_both_settings_and_a_record_stays_next_to_them() -> None:
    with PiHole(cname_records=["web,nas"], dnsmasq_lines=["cname=tv,nas"]) as server:
        with logged_in(server) as hosts:
            shadows = hosts.read_shadows()
            assert shadows.keys() == {"web", "tv"}
            assert says(shadows["web"], "nas", "dns.cnameRecords")
            assert says(shadows["tv"], "nas", "misc.dnsmasq_lines")
            assert hosts.apply_edits([a("web")]) == {}
        assert len(server.lines) == 1
