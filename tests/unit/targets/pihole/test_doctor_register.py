"""Tests which records of the register Pi-hole has lost."""

from dataclasses import replace
from pathlib import Path

from dev.pihole import PiHole
from pic.cluster.listing import Timeouts
from pic.model import names
from pic.model.register import Bucket, RecordEntry, Register, RegisterStatus, choose_bucket
from pic.settings.parse import Settings
from pic.snapshot import register
from pic.targets.pihole import doctor
from tests.support.api import REGISTER, REGISTER_NAMESPACE, STACK_ID, Api, fill_cluster, serving
from tests.support.check_lines import verdicts, words
from tests.support.doctor_contexts import FakeCheckout
from tests.support.pihole_cluster import PASSWORD, pihole_settings
from tests.support.pihole_fakes import no_sleep
from tests.support.wording import says

FAST = Timeouts(connect=0.2, read=5.0, retries=0)


def serve_register(api: Api, stack_id: str = STACK_ID) -> None:
    """Let the register have a live record, a missing one and one that is gone."""
    entries = [
        RecordEntry("web.lan/A", "192.0.2.1", "prod"),
        RecordEntry("tv.lan/A", "192.0.2.1", "prod"),
        RecordEntry("old.lan/A", "192.0.2.1", "prod", gone="2026-01-01T00:00:00Z"),
    ]
    buckets = {choose_bucket(entry.host): Bucket(stack_id, "", 1) for entry in entries}
    stored = Register(RegisterStatus.READ, {}, {it.record: it for it in entries}, buckets)
    bodies = [
        {
            "metadata": {
                "name": f"pic-prod-{digit}",
                "namespace": REGISTER_NAMESPACE,
                "labels": {names.STACK_LABEL: "pic.prod", names.BUCKET_LABEL: digit},
            },
            "data": data,
        }
        for digit, data in register.serialise_buckets(stored).items()
    ]
    fill_cluster(api, [])
    api.set_objects(REGISTER, *bodies)


def made(tmp_path: Path, settings: Settings) -> frozenset[str]:
    environment = {"KUBECONFIG": str(tmp_path / "config")}
    return doctor.read_registered_record_ids(settings, environment, FAST)


def test_only_the_register_of_the_stack_counts(tmp_path: Path) -> None:
    settings = pihole_settings("http://pi.hole")
    with serving() as api:
        api.kubeconfig(tmp_path / "config")
        serve_register(api)
        assert made(tmp_path, settings) == {"web.lan/A", "tv.lan/A"}
        assert not made(tmp_path, replace(settings, register_namespace=""))
        assert not made(tmp_path, replace(settings, stack_id="another"))

    assert not made(tmp_path, settings)


def test_the_doctor_says_what_is_missing_and_what_the_cause_may_be(tmp_path: Path) -> None:
    with serving() as api, PiHole(password=PASSWORD) as server:
        api.kubeconfig(tmp_path / "config")
        serve_register(api)
        environment = {"KUBECONFIG": str(tmp_path / "config"), "PIHOLE_PASSWORD": PASSWORD}
        context = FakeCheckout(tmp_path).context(environment, seconds=10.0)

        *_, last = doctor.check_pihole(context, pihole_settings(server.url), no_sleep)

    assert verdicts([last]) == [("pihole records", "pass", 0)]
    assert says(words(last), 0, 2, "tv.lan/A", "pic up", "/etc/pihole")


def test_lines_of_an_earlier_version_belong_to_the_stack_that_remembers_them(
    tmp_path: Path,
) -> None:
    with serving() as api, PiHole(password=PASSWORD) as server:
        api.kubeconfig(tmp_path / "config")
        serve_register(api)
        settings = pihole_settings(server.url)
        hosts = ("web.lan", "tv.lan", "other.lan")
        server.lines = [f"192.0.2.1 {host} # k8s:{settings.cluster_id}" for host in hosts]
        environment = {"KUBECONFIG": str(tmp_path / "config"), "PIHOLE_PASSWORD": PASSWORD}
        context = FakeCheckout(tmp_path).context(environment, seconds=10.0)

        *_, last = doctor.check_pihole(context, settings, no_sleep)

    assert verdicts([last]) == [("pihole records", "pass", 0)]
    assert says(words(last), 2, 0, 1)
    assert not last.remedy
