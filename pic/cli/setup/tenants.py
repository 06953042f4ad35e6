"""Asks who uses the cluster, and warns about `pic:tenants: one` without `pic:maxWeakened`."""

from collections.abc import Iterator, Mapping, Sequence

from pic.core import wording
from pic.report.findings import Finding, make_warning
from pic.settings.parse import Settings, Tenants
from pic.targets.base.setup import Ask, ask_for_setting

QUESTION = """Who uses this cluster?
  many  Several teams. No namespace can take a host from another.
  one   One team, as in a home lab. Hosts move freely between namespaces.
[many] """
_CAUSE = "pic:tenants is one and pic:maxWeakened is not set"
_EFFECT = "hosts can lose their login and become public without approval"


def choose(given: Mapping[str, object], ask: Ask) -> Mapping[str, object]:
    """Return the settings for the user's answer; none if the given ones already answer."""
    # A stack that is bound to its cluster has had this question, and Enter leaves no setting.
    if "tenants" in given or "clusterId" in given:
        return {}
    answer = ask_for_setting(ask, QUESTION, "tenants")
    if not answer:
        return {}
    if answer.lower() == Tenants.ONE and "maxWeakened" not in given:
        # The question is only about moves, so the answer must not lift the hold of a lost login.
        return {"tenants": answer, "maxWeakened": 0}
    return {"tenants": answer}


def list_advice(settings: Settings) -> Sequence[str]:
    """Return the warning of `pic init`, if one applies."""
    if not _weakens_by_default(settings):
        return ()
    return (
        "",
        f"Warning: {_CAUSE}, so",
        f"{_EFFECT}.",
        "To hold such changes, run:",
        f"  {wording.format_stack_command('init')} --config maxWeakened=0",
    )


def examine(settings: Settings) -> Iterator[Finding]:
    """Yield the warning of `pic doctor`, if one applies."""
    if _weakens_by_default(settings):
        remedy = (
            f"set {wording.name_setting('maxWeakened')} to 0, or to the number of"
            " hosts that one run may open"
        )
        yield make_warning("approvals", f"{_CAUSE}, so {_EFFECT}", remedy)


def _weakens_by_default(settings: Settings) -> bool:
    if not settings.capabilities.hosts:
        return False  # A DNS record has no login.
    return settings.tenants is Tenants.ONE and settings.max_weakened is None
