"""How the engine reaches a provider, apart from what each provider does."""

from pic.core.errors import FailureClass, PangolinError, PiholeError
from pic.targets.base import serving


def test_a_checkout_without_the_distribution_has_a_version_too() -> None:
    assert serving.read_provider_version("no-such-distribution") == "0.0.0"


def test_a_candidate_reports_its_version_as_pulumi_spells_it(monkeypatch):
    monkeypatch.setattr(serving, "version", lambda _: "1.2.3rc1")

    assert serving.read_provider_version() == "1.2.3-rc.1"


def test_a_rejected_credential_is_explained_at_one_resource_and_fails_each():
    servicer = serving.Servicer([], "1", None, "")
    rejected = PiholeError("wrong password", kind=FailureClass.AUTH)

    first, second = (servicer.shorten_repeated_rejection(rejected, f"urn::{name}") for name in "ab")

    assert first is rejected
    assert (second.kind, str(second).split()[-1]) == (FailureClass.AUTH, "a")


def test_any_other_failure_keeps_its_cause_at_each_resource():
    servicer, failure = serving.Servicer([], "1", None, ""), PangolinError("no answer")

    assert {servicer.shorten_repeated_rejection(failure, name) for name in "ab"} == {failure}
