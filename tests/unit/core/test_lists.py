"""Tests the spellings of a list, and that each annotation and setting takes all of them."""

import json

import pytest

from pic.core import lists
from pic.model.ingress import Ingress
from pic.model.snapshot import Snapshot
from pic.planning.dns import records, requests
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import annotations
from pic.settings.parse import find_value_problems, parse
from tests.support.wording import says

API = {"targets": "pangolin-api"}
SPELLINGS = {
    "commas": ", ".join,
    "lines": lambda items: "\n".join(items) + "\n",
    "lines of Windows": "\r\n".join,
    "lines with commas": ",\n".join,
    "YAML": lambda items: "".join(f"- {it}\n" for it in items),
    "YAML with comments": lambda items: "# all\n" + "".join(f"- '{it}' # a, b\n" for it in items),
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
