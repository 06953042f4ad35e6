"""Asks who uses the cluster."""

from collections.abc import Mapping

from pic.targets.base.setup import Ask, ask_for_setting

QUESTION = """Who uses this cluster?
  many  Several teams. No namespace can take a host from another.
  one   One team, as in a home lab. Hosts move freely between namespaces.
[many] """


def choose(given: Mapping[str, object], ask: Ask) -> Mapping[str, object]:
    """Return the settings for the user's answer; none if the given ones already answer."""
    # A stack that is bound to its cluster has had this question, and Enter leaves no setting.
    if "tenants" in given or "clusterId" in given:
        return {}
    answer = ask_for_setting(ask, QUESTION, "tenants")
    return {"tenants": answer} if answer else {}
