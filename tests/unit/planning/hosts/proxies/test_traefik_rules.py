import pytest

from pic.planning.hosts.proxies import traefik_rules as rules

HOST = "a.example.com"
ALL = ["prefix /"]
PATHS = {
    "Host(`a.example.com`)": ALL,
    'Host("A.example.com.")': ALL,
    "Host(`b.example.com`)": [],
    "Host(`b.example.com`, `a.example.com`)": ALL,
    "Host(`*.example.com`)": ALL,
    "Host(`a.example.com`) && (Path(`/x`) || PathPrefix(`/y`))": ["exact /x", "prefix /y"],
    "Host(`b.example.com`) && Path(`/x`) || PathPrefix(`/y`)": ["prefix /y"],
    "Host(`b.example.com`) || Host(`a.example.com`)": ALL,
    "Host(`a.example.com`) && !PathPrefix(`/x`)": ALL,
    "!Host(`a.example.com`)": [],
    "!(Host(`a.example.com`) && Path(`/x`))": ALL,
    "PathRegexp(`^/x`) || Path(`/{id:[0-9]+}`)": ["expression ^/x", "expression /{id:[0-9]+}"],
    r"HostRegexp(`^(a|b)\.example\.com$`)": ALL,
    r'HostRegexp("^.+\\.example\\.org$")': [],
    "HostRegexp(`{name:[a-z]{1,3}}.example.com`)": ALL,
    "HostRegexp(`{name:.+}.example.org`)": [],
    "HostRegexp(`^(.*)*x$`)": [],
    "HostRegexp(`(`)": ALL,
    "Header(`X-Token`, `hunter2`) && Query(`key=hunter2`)": ALL,
}
UNREADABLE = {
    "Host(`a.example.com`) && Header(`X-Token`, `hunter2": ALL,
    "Host(`b.example.com`) && Moon(`full`)": [],
    "Host(`b.example.com`) || Moon(`full`)": ALL,
    "Host(`b.example.com`, `a.example.com`) &&": ALL,
    "!Host(`b.example.com`) &&": ALL,
    "Host(b.example.com)": [],
    "Host(`b.example.com`))": [],
    "(" * 2000: ALL,
    "": ALL,
}


@pytest.mark.parametrize("kept", [str, rules.redact_rule])
@pytest.mark.parametrize("text", [*PATHS, *UNREADABLE], ids=lambda it: it[:60])
def test_a_rule_fits_these_paths_of_a_host_also_in_a_snapshot(text, kept):
    term, expected = rules.parse(kept(text)), (PATHS | UNREADABLE)[text]

    assert [f"{it.kind} {it.path}" for it in rules.find_paths(term, HOST)] == expected
    assert rules.is_readable(term) == (text in PATHS)
    assert not expected or HOST in (rules.find_hosts(term) or [HOST])
    assert "hunter2" not in rules.redact_rule(text)
    assert rules.redact_rule(kept(text)) == rules.redact_rule(text)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Host(`a`) && !ClientIP(`10.0.0.0/8`)", True),
        ("HeaderRegexp(`X-Real-Ip`, `^10`)", True),
        ("Header(`Accept`, `ClientIP`)", False),
    ],
)
def test_a_rule_can_check_the_address(text, expected):
    assert rules.checks_address(rules.parse(rules.redact_rule(text))) == expected
