"""A message names the likely cause, and a rule that it proposes is accepted and does its job."""

import json
import re

import pytest

from tests.support.narrowing import HOST, OFFICE, new_host

ADD, INSTEAD = r"adds (deny path .+)$", r"[Ww]rite (.+) instead\b"
DENIALS = r"(deny cidr \S+) and (deny cidr \S+)"
WHOLE_LIST = r"write the rules (.+)$"
# A rule, where its message has the proposal, the annotation with that, and who then stays out.
ADVICE = [
    ("deny path /admin/(.*)", ADD, "{rule}, {0}", "ops/admin/x/y"),
    ("deny path /admin/(.+)$", ADD, "{rule}, {0}", "ops/admin/x/y"),
    ("deny path /admin/**", ADD, "{rule}, {0}", "ops/admin/x/y"),
    ("deny path /admin*", r"adds (.+?),? and (.+)$", "{rule}, {0}, {1}", "ops/administration/x"),
    ("deny path /admin/", r"Write (\S+) to include", "deny path {0}", "ops/admin/x"),
    ("deny path /admin/", r"or else (\S+)$", "deny path {0}", "ops/admin"),
    ("deny path /tax%20returns/*", INSTEAD, "{0}", "ops/tax%20returns/x"),
    ("deny path /admin/*,/metrics", INSTEAD, "{0}", "ops/metrics"),
    ("deny path '/admin/*';", INSTEAD, "{0}", "ops/admin/x"),
    ("deny path /tiles/1,2;/b", INSTEAD, "{0}", "ops/tiles/1,2"),
    ("allow path /a;/b", INSTEAD, "{0}", "stranger/c"),
    ("allow country NL", WHOLE_LIST, "{0}", "stranger"),
    ("deny path /tiles/1,2\n- allow country NL", WHOLE_LIST, "{0}", "ops/tiles/1,2"),
    ("deny cidr 192.0.2.7/24", r"Write ([\d./]+\d)", "deny cidr {0}", "vpn"),
]
ADVICE_WITHOUT_LOGIN = [OFFICE, f"{OFFICE}, deny country ALL"]


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def list_notices(host):
    notices = json.loads(host.ask("plan", "--output", "json").out)["notices"]
    return [notice for notice in notices if notice["object"]["name"] == "a"]


def find_proposal(host, pattern):
    [found] = filter(None, (re.search(pattern, row["message"]) for row in list_notices(host)))
    return found.groups()


@pytest.mark.parametrize(("rule", "pattern", "template", "refused"), ADVICE)
@pytest.mark.slow
def test_a_proposed_rule_is_accepted_and_does_its_job(host, rule, pattern, template, refused):
    host.apply(sso_roles="Ops", rules=f"- {rule}")
    rules = template.format(*find_proposal(host, pattern), rule=rule)

    assert host.deploy(sso_roles="Ops", rules=rules).code == 0

    assert list_notices(host) == []
    assert (host.admits("ops/shop"), host.admits(refused)) == (True, False)


@pytest.mark.parametrize("rules", ADVICE_WITHOUT_LOGIN)
def test_the_proposed_end_of_an_allow_list_keeps_all_others_out(host, rules):
    host.apply(rules=rules)

    assert host.deploy(rules=", ".join((rules, *find_proposal(host, DENIALS)))).code == 0

    assert (list_notices(host), host.admitted) == ([], {"office"})


@pytest.mark.parametrize(
    ("name", "reasons"),
    [("https-gui", ["SchemeGuess"]), ("web-https", ["SchemeGuess"]), ("httpserver", [])],
)
def test_a_port_with_https_in_its_name_gets_a_remark(host, name, reasons):
    host.site.put("Service", "red", "web", {"spec": {"ports": [{"name": name, "port": 80}]}})
    host.apply()

    assert [notice["reason"] for notice in list_notices(host)] == reasons


@pytest.mark.parametrize("words", [("status",), ("explain", HOST)])
def test_a_failing_health_check_is_explained_with_its_host_header(host, words):
    host.deploy(health_check_path="/status.php")
    host.server.report_health("unhealthy")

    [target] = host.server.store.targets_of(host.lab.ids[HOST])
    assert not target["hcHeaders"]
    assert "host-header" in host.ask(*words).out
