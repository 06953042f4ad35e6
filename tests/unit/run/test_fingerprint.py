"""Tests what identifies a deployment."""

from dataclasses import replace

from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.resources import Record
from pic.run import fingerprint
from pic.settings.parse import PiholeApi, Settings, TargetName
from pic.snapshot.operator_object import OperatorObject
from tests.support.deployed import CLUSTER, A, make_context, wanted

OWNER = Owner("lab", "web", "uid-web")
NAS = Record("nas.lan", "192.0.2.7", (OWNER,))
HOST = Plan(resources=(wanted(A),))


def digest(*records: Record) -> str:
    return fingerprint.compute_digest(replace(HOST, records=records), Settings())


def test_the_digest_depends_on_the_records() -> None:
    assert digest(NAS) != digest()
    assert digest(NAS) != digest(replace(NAS, ip="192.0.2.8"))
    assert digest(NAS) != digest(replace(NAS, host="tv.lan"))


def test_the_digest_ignores_what_the_record_in_pihole_does_not_show() -> None:
    assert digest(NAS) == digest(replace(NAS, kept=True)) == digest(replace(NAS, owners=()))


def test_the_conditions_name_pihole_only_if_it_is_a_target() -> None:
    one = Settings(cluster_id=CLUSTER, pihole_url="http://pi.hole")
    both = replace(
        one,
        targets=(TargetName.PIHOLE, TargetName.PANGOLIN),
        pihole_api=PiholeApi.DNS_LOCAL,
    )

    pangolin_only, with_pihole = (
        fingerprint.collect_conditions(make_context((), (), settings)) for settings in (one, both)
    )

    assert with_pihole == {
        **pangolin_only,
        "targets": "pangolin, pihole",
        "piholeUrl": "http://pi.hole",
        "piholeApi": "dns-local",
    }
    assert "piholeUrl" not in pangolin_only


def test_the_digest_depends_on_what_is_being_deleted() -> None:
    first, second = (OperatorObject("prod", name, "uid", host=A) for name in ("a", "b"))

    digests = {
        fingerprint.compute_digest(HOST, Settings(), going) for going in ((), (first,), (second,))
    }

    assert len(digests) == 3
