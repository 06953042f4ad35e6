"""Tests what annotations mean, and what happens while one cannot be read."""

import pytest

from pic.model.access_control.access import Access, Rewrite
from pic.model.backends import HealthCheck
from pic.model.notices import Problem, Reason
from pic.model.pass_through import OPTIONS
from pic.planning.sources.annotations import (
    KEYS,
    NAMES,
    NO_OPTIONS,
    PREFIX,
    WHO_PASSES,
    IngressOptions,
    Switch,
    parse_switch,
    read,
)
from tests.support.pass_through import passing
from tests.support.unworded import sentences, unworded
from tests.support.wording import says


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        *((word, Switch.ON) for word in ("true", "True", "YES", "on", "1", " true ", "\ttrue\n")),
        *((word, Switch.OFF) for word in ("false", "FALSE", "no", "Off", "0", " 0 ")),
        *((word, Switch.UNREADABLE) for word in ("", " ", "t", "2", "enabled", "wahr", "t rue")),
        (None, Switch.ABSENT),
    ],
)
def test_a_switch_is_read_in_any_usual_spelling(value: str | None, expected: Switch) -> None:
    assert parse_switch({"key": value}, "key") is expected


def test_a_missing_switch_is_absent() -> None:
    assert parse_switch({}, "key", null=Switch.UNREADABLE) is Switch.ABSENT


def test_the_caller_decides_what_a_null_counts_as() -> None:
    assert parse_switch({"key": None}, "key", null=Switch.UNREADABLE) is Switch.UNREADABLE


def test_annotations_with_other_prefixes_have_no_effect() -> None:
    assert read({"nginx.ingress.kubernetes.io/rewrite-target": "/"}) is NO_OPTIONS


def test_every_annotation_is_read() -> None:
    values = ("yes", " main ", "Example.COM.", "A.b", "1", "yes", "on", "true", "HTTPS")
    access = ("Ops, Devs", "ann", "A@Example.com", "[]", "a", "shop/b", "c.d", "Private")
    requests = ("In.example.com", "b", "on", "/up", "30s", "8080", "HTTP", "204")
    written = (*values, *access, *requests, "/app", "strip-prefix", "5432", "53")

    # The first three options are enough here, since a round trip tests every pass-through option.
    further = {option.annotation for option in OPTIONS[3:]}
    keys = (f"{PREFIX}{name}" for name in NAMES if name not in further)
    options = read(dict(zip(keys, written, strict=True)), namespace="shop")

    assert options == IngressOptions(
        enabled=Switch.ON,
        tunnel="main",
        domain="example.com",
        subdomain="a.b",
        sso=True,
        require_login=True,
        block_access=True,
        path_regex=True,
        scheme="https",
        access=Access(
            ("Devs", "Ops"),
            ("ann",),
            ("a@example.com",),
            (),
            passing(host_header="in.example.com", tls_server_name="b", sticky_session=True),
            password="shop/a",  # noqa: S106 - a name
            pincode="shop/b",
            basic_auth="shop/c.d",
            private=True,
        ),
        health=HealthCheck("/up", 30, 8080, status=204),
        rewrite=Rewrite("/app", "stripPrefix"),
    )
    assert options.problems == ()


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        (
            "enabled",
            "maybe",
            IngressOptions(enabled=Switch.UNREADABLE, is_kept=True, stops_host=True),
        ),
        ("tunnel-name", "", IngressOptions(is_kept=True)),
        ("domain-name", "com", IngressOptions(is_kept=True, hosts_unknown=True)),
        ("subdomain", "*", IngressOptions(is_kept=True, hosts_unknown=True)),
        ("sso", "maybe", IngressOptions(sso=True)),
        ("block-access", "maybe", IngressOptions(block_access=True, block_by_mistake=True)),
        ("path-regex", "maybe", IngressOptions(is_kept=True)),
        ("backend-scheme", "tcp", IngressOptions(is_kept=True)),
        ("sso-roles", " , ", IngressOptions(sso=True, is_kept=True, stops_host=True)),
        ("sso-users", "a\x00b", IngressOptions(sso=True, is_kept=True, stops_host=True)),
        ("whitelist-emails", "a@example.com, b", IngressOptions(is_kept=True, stops_host=True)),
        ("rules", "- open ip 10.0.0.1", IngressOptions(is_kept=True, stops_host=True)),
        ("host-header", "a b", IngressOptions(is_kept=True)),
        ("tls-server-name", "", IngressOptions(is_kept=True)),
        ("sticky-session", "maybe", IngressOptions()),
        ("health-check-path", "up", IngressOptions()),
        ("health-check-interval", "0", IngressOptions()),
        ("health-check-port", "65536", IngressOptions()),
        ("rewrite-path", "app", IngressOptions(is_kept=True)),
        ("rewrite-path", "/a`b", IngressOptions(is_kept=True)),
        ("rewrite-type", "prefix", IngressOptions(is_kept=True)),
        ("rewrite-type", "suffix", IngressOptions(is_kept=True)),
    ],
)
def test_an_unreadable_value_protects_or_holds_and_is_reported(
    name: str, value: str, expected: IngressOptions
) -> None:
    options = read({f"{PREFIX}{name}": value})

    assert options == expected
    assert [problem.reason for problem in options.problems] == [Reason.INVALID_ANNOTATION]


@pytest.mark.parametrize("name", WHO_PASSES)
def test_a_null_and_a_look_alike_of_what_says_who_may_pass_hold(name: str) -> None:
    null = read({f"{PREFIX}{name}": None})
    alike = read({f"pangolin.io/{name}": "anything"})

    assert (null.is_kept, alike.is_kept) == (True, True)
    assert [it.reason for it in alike.problems] == [Reason.UNKNOWN_ANNOTATION]
    assert says(alike.problems[0].message, f"pangolin.io/{name}")


def test_named_members_require_a_login_whatever_sso_says() -> None:
    options = read({f"{PREFIX}sso": "false", f"{PREFIX}sso-roles": "Devs"})

    assert (options.sso, options.is_kept) == (True, False)
    assert says(sentences(options.problems), f"{PREFIX}sso", "false", "sso-roles")


def test_a_long_value_is_cut_in_the_message() -> None:
    (problem,) = read({f"{PREFIX}path-regex": "x" * 200}).problems

    assert says(problem.message, f"{PREFIX}path-regex", "x" * 79)
    assert "x" * 80 not in problem.message


def test_an_unknown_annotation_is_reported_with_the_nearest_name() -> None:
    problems = read({f"{PREFIX}subdomains": "x", f"{PREFIX}Enabled": "on"}).problems

    assert unworded(problems) == (Problem(Reason.UNKNOWN_ANNOTATION, ""),) * 2
    assert says(problems[0].message, f"{PREFIX}Enabled", f"{PREFIX}enabled")
    assert says(problems[1].message, f"{PREFIX}subdomains")


def test_each_annotation_is_fully_documented() -> None:
    assert [key.name for key in KEYS if not (key.values and key.meaning and key.unreadable)] == []


def test_the_report_of_an_annotation_with_a_variable_names_the_variable() -> None:
    (problem,) = read({f"{PREFIX}subdomain": "${SUB}"}).problems

    assert says(problem.message, f"{PREFIX}subdomain", "${SUB}")
