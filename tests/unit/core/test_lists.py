"""Tests the spellings of a list, and that each annotation and setting takes all of them."""

import json
from textwrap import indent

import pytest
import yaml

from pic.core import lists
from pic.model.ingress import Ingress
from pic.model.notices import Reason
from pic.model.snapshot import Snapshot
from pic.planning.decision_log import DecisionLog
from pic.planning.dns import records, requests
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import access_values, annotations
from pic.settings.parse import find_value_problems, parse
from tests.support.wording import says

API = {"targets": "pangolin-api"}
SPELLINGS = {
    "commas": ", ".join,
    "lines": lambda items: "\n".join(items) + "\n",
    "lines of Windows": "\r\n".join,
    "lines with commas": ",\n".join,
    "YAML": lambda items: "".join(f"- {it}\n" for it in items),
    "YAML with comments": lambda items: "# all\n" + "".join(f"- '{it}' # a or b\n" for it in items),
    "YAML in brackets": lambda items: f"[{', '.join(items)}]",
    "JSON": json.dumps,
    "JSON in lines": lambda items: json.dumps(items, indent=2),
}


@pytest.fixture(params=SPELLINGS)
def spelt(request):
    return SPELLINGS[request.param]


@pytest.mark.parametrize(
    "name",
    [
        "Home lab",
        "C# team",
        "Team #1",
        "#12",
        "Dev: Berlin",
        "Bob's",
        "[Ops] team",
        "*@a.org",
        "-x",
    ],
)
def test_a_name_may_have_what_yaml_would_take_for_syntax(name):
    for text in (f"{name}, b", f"{name}\nb", f"- {name}\n- b", json.dumps([name, "b"])):
        assert lists.split_items(text) == [name, "b"]


@pytest.mark.parametrize(
    ("text", "items"),
    [
        ("", []),
        ("[]", []),
        (" , a,,\n\n", ["a"]),
        ("- a\n#- b\n# - c\n-\n", ["a"]),
        ("[a, b] # c, d", ["a", "b"]),
        ('["a, b", "]", "# c"]', ["a, b", "]", "# c"]),
        (r"""'Bob''s', "K\u00f6ln", "a\d", "" """, ["Bob's", "Köln", r"a\d", ""]),
        ("[a, b", ["[a", "b"]),
    ],
)
def test_quotes_keep_an_item_whole_and_comments_add_none(text, items):
    assert lists.split_items(text) == items


def test_a_name_with_a_comma_stays_as_it_is_written():
    assert lists.format_with_commas("Home,Berlin") == "Home,Berlin"
    assert lists.format_with_commas("Home\nBerlin") == "Home, Berlin"


@pytest.mark.parametrize(
    ("name", "items"),
    [
        ("tunnel-name", ["home", "Main office"]),
        ("sso-roles", ["Devs", "Ops"]),
        ("sso-users", ["ann@example.com", "bob"]),
        ("whitelist-emails", ["*@example.com", "bob@example.org"]),
        ("rules", ["allow cidr 10.0.0.0/8", "deny path /*"]),
    ],
)
def test_an_annotation_takes_each_spelling(spelt, name, items):
    options, plain = (
        annotations.read({annotations.PREFIX + name: it}) for it in (spelt(items), ", ".join(items))
    )

    assert (options, options.problems) == (plain, ())
    assert options != annotations.read({annotations.PREFIX + name: items[0]})


@pytest.mark.parametrize(
    ("text", "ignored"),
    [
        ("ann, # kim, bob", ["# kim, bob"]),
        ("ann  # the owner\n", ["# the owner"]),
        ("- ann #- kim - bob", ["#- kim - bob"]),
        ("[ann, # kim, bob]", ["# kim, bob"]),
        ("[ann, bob] #kim", ["#kim"]),
        ("ann, # owner bob,\nkim", ["# owner bob,"]),
        ("- ann # owner - bob\n- kim", ["# owner - bob"]),
        ("ann,  # the owner\nbob", []),
        ("ann,\n# kim, eve,\nbob", []),
        ("- ann\n# - kim\n- # eve, joe\n- bob", []),
        ("C# team, Team #1, #k3x9", []),
        ("- Ops  # on call\n", []),
        ("- ann  # owner, lead\n- bob", []),
        ("- ann, # owner bob", ["# owner bob"]),
        ("- ann, bob # owners, kim", ["# owners, kim"]),
        ("- ann\n# the others - kim", []),
        ("\"a # b\", 'c # d'", []),
    ],
)
def test_a_comment_that_may_have_swallowed_items_is_found(text, ignored):
    assert lists.find_doubtful_comments(text) == ignored


@pytest.mark.parametrize(
    ("name", "first", "rest"),
    [
        ("sso-roles", "Devs,", "# Ops, Support"),
        ("sso-users", "ann@example.com,", "# kim@example.com, bob@example.com"),
        ("whitelist-emails", "*@example.com,", "# partners bob@example.org"),
        ("rules", "deny path /admin/*,", "# staff only deny path /metrics"),
        ("rules", "- deny path /admin/*", "#staff - deny path /metrics"),
        ("rules", '["deny path /a#b"]', "# was: deny path /b"),
    ],
)
def test_an_annotation_warns_of_such_a_comment_and_is_read_without_it(name, first, rest):
    key = annotations.PREFIX + name

    options = annotations.read({key: f"{first} {rest}"})

    (problem,) = options.problems
    assert (options, problem.reason) == (annotations.read({key: first}), Reason.RULE_DOUBTFUL)
    assert says(problem.message, rest, key, "below |")


@pytest.mark.parametrize(
    ("sign", "lines", "is_doubted"),
    [
        (">-", ["deny path /a,", "", "# monitoring", "deny path /b"], True),
        (">-", ["- deny path /a", "", "# monitoring", "- deny path /b"], True),
        (">-", ["- deny path /a", "", "# ------", "- deny path /b"], True),
        (">-", ["deny path /a,", "", "# deny path /b,", "deny path /c"], True),
        (">-", ["deny path /a,  # staff", "deny COUNTRY_IS_NOT DE"], True),
        (">-", ["deny path /a,  # office", "allow cidr 10.0.0.0/8"], True),
        (">-", ["deny path /a  # staff only, ticket 12"], False),
        ("|", ["# We only allow IP ranges of the office", "deny path /a,", "deny path /b"], False),
        ("|", ["- allow cidr 10.0.0.0/8  # office, 2nd floor - until March"], False),
        ("|", ["- deny method POST,PUT  # was: deny path /b"], False),
        ("|", ["# off for the scraper: deny path /b", "- deny path /a"], False),
        ("|", ["- deny path /a", "# - deny path /b  # for the scraper"], False),
        ("|", ["- deny path /a", "#- [deny, path, /b]"], False),
        ("|", ["deny path /a,", "# deny path /b,"], False),
        ("|", ["[", '  # "deny path /b",', '  "deny path /a"', "]"], False),
        # Folding gives the same text as these two have.
        ("|", ["deny path /a", "# was: deny path /b"], True),
        ("|", ["deny path /a,", "# deny path /b, deny path /c"], True),
    ],
)
def test_a_comment_among_rules_is_doubted_for_the_rule_that_it_may_contain(sign, lines, is_doubted):
    def read_problems(body, above=""):
        manifest = f"{above}\n{annotations.PREFIX}rules: {sign}\n" + indent("\n".join(body), "  ")
        return [problem.reason for problem in annotations.read(yaml.safe_load(manifest)).problems]

    assert read_problems(lines) == [Reason.RULE_DOUBTFUL] * is_doubted
    # This follows the warning's advice.
    comments = "\n".join(f"#{line.partition('#')[2]}" for line in lines)
    assert read_problems([line.partition("#")[0].rstrip() for line in lines], comments) == []


@pytest.mark.parametrize(("first", "count"), [("- deny path /a", 0), ("- deny path /a,", 1)])
def test_among_dashes_a_rule_without_its_dash_counts_only_after_a_comma(first, count):
    assert len(access_values.find_doubtful_rule_comments(f"{first} # staff deny path /b")) == count


def test_the_names_for_pihole_warn_of_such_a_comment():
    asked = {requests.REGISTER: "true", requests.HOSTS: "a.lan, # old.lan, b.lan"}
    ingress = Ingress("lab", "nas", "uid", annotations=asked)
    settings, _ = parse({"targets": "pihole", "piholeTargetIp": "192.0.2.7"}, {})
    log = DecisionLog()

    planned = records.plan_records(Snapshot(ingresses=(ingress,)), settings, log).records

    (notice,) = log.list_notices()
    assert [record.host for record in planned] == ["a.lan"]
    assert says(notice.message, "# old.lan, b.lan", requests.HOSTS)


@pytest.mark.parametrize(
    ("comment", "rules"),
    [
        ("# old deny ip 192.0.2.1,deny path admin/*", {"deny ip 192.0.2.1", "deny path /admin/*"}),
        ("# - DENY method PUT,POST - allow path /x", {"deny method POST,PUT", "allow path /x"}),
        ('# "pass path /a", ["deny", "country", "nl"]]', {"pass path /a", "deny country NL"}),
        ("# deny everyone else, and pass it on", set()),
    ],
)
def test_the_rules_in_a_comment_are_found_in_each_spelling(comment, rules):
    found = set(map(str, access_values.find_rules_in_comment(comment)))

    assert found >= rules
    assert bool(found) == bool(rules)


def test_the_annotations_of_pihole_take_each_spelling(spelt):
    hosts, addresses = ["a.lan", "b.lan"], ["192.0.2.7", "2001:db8::7"]
    asked = {requests.HOSTS: spelt(hosts), requests.TARGET_IP: spelt(addresses)}
    ingress = Ingress("lab", "nas", "uid", annotations={requests.REGISTER: "true", **asked})
    settings, _ = parse({"targets": "pihole"}, {})

    planned = records.plan_records(Snapshot(ingresses=(ingress,)), settings, NoticeLog()).records

    assert [(it.host, it.ip) for it in planned] == [(a, b) for a in hosts for b in addresses]


@pytest.mark.parametrize(
    ("key", "items", "value"),
    [
        ("ingress_classes", ["pangolin", "*-public"], ("pangolin", "*-public")),
        ("default_tunnel", ["home", "Main office"], "home, Main office"),
        ("acknowledge", ["0a1b", "2c3d"], "0a1b,2c3d"),
    ],
)
def test_a_setting_takes_each_spelling_and_a_list_of_the_stack_file(spelt, key, items, value):
    first, *rest = key.split("_")
    for written in (spelt(items), items):
        settings, _ = parse({**API, first + "".join(map(str.title, rest)): written}, {})

        assert getattr(settings, key) == value


def test_a_class_and_a_gateway_may_have_a_list_of_sites():
    sites = ["home", "office"]
    values = {
        "tunnelClassMapping": {"eu": sites},
        "gateways": [{"gateway": "edge/public", "tunnel": sites}],
    }

    settings, _ = parse({**API, **values}, {})

    assert (settings.tunnel_class_mapping["eu"], settings.gateways[0].tunnel) == (
        "home, office",
    ) * 2


@pytest.mark.parametrize("sites", [[], "[]", [["home"]], ["home", None], ["a\nb"], ["net/home"]])
def test_what_is_no_list_of_sites_is_refused(sites):
    (problem,) = find_value_problems({**API, "defaultTunnel": sites})

    assert says(problem, "pic:defaultTunnel")
