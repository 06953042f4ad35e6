"""`pic doctor` only warns of what newer versions of Pangolin bring."""

import pytest

from dev.pangolin_api import V1_24, V1_27, V1_29, Pangolin
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api import doctor_versions, reading
from tests.support.api import ingress
from tests.support.facts import mentions
from tests.support.publishing import HOST, settings_for


def examine(version, rules="", forbidden=()):
    raw = RawSnapshot({"Ingress": [ingress("web", HOST, **({"rules": rules} if rules else {}))]})
    with Pangolin(version=version) as server:
        server.forbid(*forbidden)
        environment = {"PANGOLIN_API_KEY": server.key}
        reader = reading.open_reader(settings_for(server.url), environment, None)
        return list(doctor_versions.check_newer_features(reader, raw))


@pytest.mark.parametrize(
    ("action", "label"),
    [("listRedirects", "List Redirects"), ("attachLabelToItem", "Attach Label")],
)
def test_a_missing_permission_is_a_warning_where_pangolin_has_it(action, label):
    [finding] = examine(V1_29, forbidden=[action])

    assert (finding.is_failure, mentions(finding.message, label)) == (False, True)
    assert examine(V1_24, forbidden=[action]) == []


@pytest.mark.parametrize("rules", ["deny path /admin/*", "pass path /admin/*, allow path /*"])
def test_a_rule_that_guards_a_path_gets_the_advice_to_upgrade(rules):
    [finding] = examine(V1_27, rules)

    assert not finding.is_failure
    assert mentions(f"{finding.message} {finding.remedy}", "prod/web", "1.29")
    assert examine(V1_29, rules) == []


@pytest.mark.parametrize(
    "rules", ["", "allow path /api/*", "deny country NL", "pass path /app/*, deny path /*"]
)
def test_other_rules_get_no_such_advice(rules):
    assert examine(V1_27, rules) == []
