"""Tests which settings a stack and the environment give together."""

import re
from collections.abc import Mapping
from datetime import timedelta

import pytest

from pic.core.errors import SettingsError
from pic.model.notices import Reason, Ref
from pic.settings.fields import FIELDS
from pic.settings.parse import (
    ForeignProtection,
    LogLevel,
    PathRouting,
    PiholeApi,
    ResourceSchema,
    Settings,
    TakeOver,
    TargetName,
    Tenants,
    Unpublish,
    describe_unknown_key,
    parse,
)
from tests.support.wording import says


def settings(
    values: Mapping[str, object], environment: Mapping[str, str] | None = None
) -> Settings:
    parsed, notices = parse(values, environment or {})
    assert notices == ()
    return parsed


def problems(
    values: Mapping[str, object], environment: Mapping[str, str] | None = None
) -> tuple[str, ...]:
    with pytest.raises(SettingsError) as caught:
        parse(values, environment or {})
    return caught.value.problems


def is_refused(key: str, value: object) -> bool:
    return not describe_unknown_key(key) and f"pic:{key}" in problems({key: value})[0]


def test_nothing_set_gives_the_defaults() -> None:
    assert parse({}, {}) == (Settings(), ())


def test_a_null_in_a_stack_file_counts_as_not_set() -> None:
    assert settings({row.key: None for row in FIELDS}) == Settings()


@pytest.mark.parametrize(
    ("value", "address"),
    [("off", ""), (False, ""), ("false", ""), ("", ""), ("192.0.2.1", "192.0.2.1"), ("::0", "::")],
)
def test_the_address_of_the_ingresses_may_be_off(value: object, address: str) -> None:
    assert settings({"ingressStatus": value}) == Settings(ingress_status=address)


@pytest.mark.parametrize("value", ["off", "OFF", False, "false"])
def test_the_word_off_may_be_what_yaml_makes_of_it(value: object) -> None:
    assert settings({"unpublish": value}).unpublish is Unpublish.OFF
    assert is_refused("unpublish", "yes")


def test_settings_of_every_type_can_be_written_as_text() -> None:
    values = {
        "ingressClasses": "pangolin, edge-*",
        "namespaces": "prod\ndev",
        "defaultTunnel": "site.eu",
        "tunnelClassMapping": "eu=site-eu\n us = site-us",
        "tunnelNamespace": "tunnels",
        "tunnelNamespaces": "a, ., b",
        "backendScheme": "HTTPS",
        "clusterDomain": "K8s.Lab.",
        "domains": "Example.COM., xn--bcher-kva.example",
        "hostPolicy": '{"prod": ["*.Example.com", "app.example.org"], "dev": "*"}',
        "allowExternalName": "Yes",
        "resourceSchema": "target",
        "pathRouting": "trusted",
        "foreignProtection": "hold",
        "operatorLimit": "0",
        "tenants": "One",
        "registerNamespace": "pic",
        "stackId": "0123456789abcdef",
        "maxRemovals": "0",
        "maxRemovalRatio": ".5",
        "removalWindow": "2h",
        "ephemeral": "preview-*, pr-?",
        "maxWeakened": "3",
        "maxMoves": "2",
        "moveAfter": "0",
        "maxRetargeted": "4",
        "acknowledge": "3f1c9a",
        "clusterId": "2f0c1b9a-7a53-4a6e-9c0d-6d1a1f2e3b4c",
        "adopt": "on",
        "adoptFrom": "pic.old",
        "context": "kubernetes-admin@lab",
        "kubeconfig": "~/.kube/lab config",
        "events": "off",
        "ingressStatus": "Pangolin.Example.com.",
        "targets": "pihole,pangolin",
        "resyncPeriod": "1h30m",
        "logLevel": "Debug",
        "ownerReferences": "0",
        "unpublish": "Block",
        "lockTimeout": "90",
        "fullHours": "24",
        "quietMs": "100",
        "quietMaxMs": "2000",
        "keepHistory": "7",
        "sources": "ingress",
        "gateways": "",
        "pangolinUrl": "https://api.example.com/v1",
        "pangolinOrg": "home",
        "pangolinCa": "/etc/pangolin ca.crt",
        "deepReadHours": "6",
        "readSecrets": "yes",
        "portPolicy": '{"db": ["TCP:15432", "udp:5000-5010"], "git": "tcp:22-22"}',
        "addressPolicy": '{"lan": ["NAS.lan.:05000", "192.168.1.20:80"]}',
        "clusterSites": "home, K3s Cluster",
        "takeOver": "Wiki.Example.com., tcp:15432",
        "defaultLogin": "on",
        "piholeUrl": "https://pihole.lan:8443/admin/",
        "piholeTargetIp": "192.168.1.10",
        "piholeAllowAddresses": "127.0.0.1, 169.254.0.0/16",
        "piholeApi": "dns-local",
        "piholeTakeOver": "1",
        "piholeAnnotate": "FALSE",
        "piholeCa": "/etc/pihole ca.crt",
        "piholeServerName": "Pi.Hole.",
        "piholeInsecure": "on",
    }

    assert settings(values) == Settings(
        ingress_classes=("pangolin", "edge-*"),
        namespaces=("prod", "dev"),
        default_tunnel="site.eu",
        tunnel_class_mapping={"eu": "site-eu", "us": "site-us"},
        tunnel_namespace="tunnels",
        tunnel_namespaces=("a", ".", "b"),
        backend_scheme="https",
        cluster_domain="k8s.lab",
        domains=("example.com", "xn--bcher-kva.example"),
        host_policy={"prod": ("*.example.com", "app.example.org"), "dev": ("*",)},
        allow_external_name=True,
        resource_schema=ResourceSchema.TARGET,
        path_routing=PathRouting.TRUSTED,
        foreign_protection=ForeignProtection.HOLD,
        operator_limit=0,
        tenants=Tenants.ONE,
        register_namespace="pic",
        stack_id="0123456789abcdef",
        max_removals=0,
        max_removal_ratio=0.5,
        removal_window=timedelta(hours=2),
        ephemeral=("preview-*", "pr-?"),
        max_weakened=3,
        max_moves=2,
        move_after=timedelta(0),
        max_retargeted=4,
        acknowledge="3f1c9a",
        cluster_id="2f0c1b9a-7a53-4a6e-9c0d-6d1a1f2e3b4c",
        adopt=True,
        adopt_from="pic.old",
        context="kubernetes-admin@lab",
        kubeconfig="~/.kube/lab config",
        events=False,
        ingress_status="pangolin.example.com",
        targets=(TargetName.PIHOLE, TargetName.PANGOLIN),
        resync_period=timedelta(minutes=90),
        log_level=LogLevel.DEBUG,
        owner_references=False,
        unpublish=Unpublish.BLOCK,
        lock_timeout=timedelta(seconds=90),
        keep_history=7,
        pangolin_url="https://api.example.com/v1",
        pangolin_org="home",
        pangolin_ca="/etc/pangolin ca.crt",
        deep_read_hours=6,
        read_secrets=True,
        port_policy={"db": ("tcp:15432", "udp:5000-5010"), "git": ("tcp:22",)},
        address_policy={"lan": ("nas.lan:5000", "192.168.1.20:80")},
        cluster_sites=("home", "K3s Cluster"),
        take_over=("wiki.example.com", "tcp:15432"),
        default_login=True,
        pihole_url="https://pihole.lan:8443/admin",
        pihole_target_ip="192.168.1.10",
        pihole_api=PiholeApi.DNS_LOCAL,
        pihole_allow_addresses=("127.0.0.1/32", "169.254.0.0/16"),
        pihole_take_over=TakeOver.ALL,
        pihole_annotate=False,
        pihole_ca="/etc/pihole ca.crt",
        pihole_server_name="pi.hole",
        pihole_insecure=True,
    )


def test_settings_can_be_yaml_values() -> None:
    values: dict[str, object] = {
        "ingressClasses": ["pangolin", ""],
        "namespaces": ["prod", 42, "prod"],
        "tunnelClassMapping": {"eu": "site-eu", 1: 2},
        "hostPolicy": {},
        "events": False,
        "maxRemovals": 5.0,
        "maxWeakened": 0,
        "maxRemovalRatio": 1,
        "lockTimeout": 2.5,
        "context": 7,
    }

    assert settings(values) == Settings(
        ingress_classes=("pangolin", ""),
        namespaces=("prod", "42"),
        tunnel_class_mapping={"eu": "site-eu", "1": "2"},
        host_policy={},
        events=False,
        max_removals=5,
        max_weakened=0,
        max_removal_ratio=1.0,
        lock_timeout=timedelta(seconds=2.5),
        context="7",
    )


def test_a_map_can_be_json_or_pairs_with_commas() -> None:
    expected = Settings(tunnel_class_mapping={"eu": "site-eu", "us": "site-us"})

    assert settings({"tunnelClassMapping": '{"eu": "site-eu", "us": "site-us"}'}) == expected
    assert settings({"tunnelClassMapping": "eu=site-eu,us=site-us,"}) == expected


def test_empty_text_counts_as_not_set_where_that_is_possible() -> None:
    keys = ("tunnelNamespace", "maxWeakened", "acknowledge", "clusterId", "adoptFrom")
    more = ("piholeUrl", "piholeTargetIp", "namespaces", "domains", "tunnelClassMapping")
    trust = ("piholeCa", "piholeServerName")

    assert settings(dict.fromkeys((*keys, *more, *trust), " ")) == Settings()


@pytest.mark.parametrize(
    ("targets", "uses"),
    [
        ("pangolin", (False, True, False, True)),
        ("pangolin-api,pihole", (True, False, False, True)),
        ("pangolin,pangolin-api", (True, False, True, True)),
        ("pihole", (False, False, False, False)),
    ],
)
def test_an_operator_and_pangolin_itself_together_are_a_migration(
    targets: str, uses: tuple[bool, ...]
) -> None:
    parsed = settings({"targets": targets})

    can = parsed.capabilities
    assert (can.direct, can.objects, parsed.migrates, can.hosts) == uses


@pytest.mark.parametrize(
    ("key", "variable"),
    [
        ("pangolinApiKey", "PANGOLIN_API_KEY"),
        ("apiKey", "PANGOLIN_API_KEY"),
        ("piholePassword", "PIHOLE_PASSWORD"),
    ],
)
def test_a_credential_in_the_stack_is_refused_with_its_variable(key: str, variable: str) -> None:
    (problem,) = problems({key: "hidden.secret"})

    assert says(problem, f"pic:{key}", variable)
    assert "hidden.secret" not in problem


def test_every_problem_is_reported_at_once() -> None:
    values: dict[str, object] = {
        "clusterDomain": "not a domain",
        "backendScheme": "gopher",
        "maxRemovals": True,
        "namespaces": ["prod", "Dev"],
        "ingressClass": "pangolin",
        "password": "hunter2",
    }

    found = problems(values, {"PIC_RESYNC_PERIOD": "often"})

    assert [re.findall(r"pic:(\w+)", problem)[0] for problem in found] == [
        "ingressClass",
        "password",
        "namespaces",
        "backendScheme",
        "clusterDomain",
        "maxRemovals",
        "resyncPeriod",
    ]
    assert says(found, "pic:ingressClasses", "'Dev'", "'gopher'", "PIC_RESYNC_PERIOD", "'often'")
    assert "hunter2" not in str(found)


@pytest.mark.parametrize(
    ("key", "nearest"),
    [
        ("ingress_classes", "ingressClasses"),
        ("Namespaces", "namespaces"),
        ("pic:events", "events"),
        ("piholeTargetIP", "piholeTargetIp"),
    ],
)
def test_the_error_for_an_unknown_key_suggests_the_nearest(key: str, nearest: str) -> None:
    assert says(problems({key: "x"}), f"pic:{key}", f"pic:{nearest}")


@pytest.mark.parametrize(
    ("key", "values"),
    [
        ("ingressClasses", ["", [], ["a b"], {"a": "b"}, [None], "[1"]),
        ("namespaces", ["Prod", "a.b", "-a", "a" * 64, [["a"]], True]),
        ("defaultTunnel", ["", "a/b", "a..b", [], 1.5, True]),
        ("tunnelClassMapping", ["eu", "eu=", "=x", "a=b,a=c", '{"a":"b","a":"c"}', "{", ["a"]]),
        ("tunnelNamespace", ["a/b", "tunnels.eu", "."]),
        ("tunnelNamespaces", ["..", "a.", [""], [1.5], {"a": "b"}]),
        ("clusterDomain", ["", "*.local", ".", "a_b", "10.0.0.1", f"{'a.' * 127}a"]),
        ("domains", ["*.example.com", "bücher.example", "example.com:80"]),
        (
            "hostPolicy",
            ["", "prod", "[]", {"Prod": []}, {"prod": "a b"}, {"prod": 1.5}, '{"a":NaN}'],
        ),
        ("portPolicy", ["", "tcp:1", ["tcp:1"], {"Db": []}, {"db": None}, {"db": [15432]}]),
        ("portPolicy", [{"db": it} for it in ("tcp:0", "tcp:65536", "udp:9-8", "tcp:1-65536")]),
        ("portPolicy", [{"db": it} for it in ("tcp:", "tcp:*", "sctp:1", "tcp:1-", "tcp:٣")]),
        ("takeOver", ["*", "*.example.com", "wiki", "10.0.0.1", "a.example.com:80", 15432, True]),
        ("takeOver", ["tcp:0", "tcp:1-2", "https://a.example.com", {"a.example.com": "x"}]),
        ("addressPolicy", ["nas.lan:80", ["nas.lan:80"], {"Lan": []}, {"lan": [80]}]),
        (
            "addressPolicy",
            [{"lan": it} for it in ("nas.lan", "nas:0", "nas:65536", "nas:*", ":80")],
        ),
        ("addressPolicy", [{"lan": it} for it in ("*.lan:80", "10.0.0.0/8:80", "[::1]:80")]),
        ("addressPolicy", [{"lan": it} for it in ("10.0.0.01:80", "10.1:80", "http://nas:80")]),
        ("allowExternalName", ["maybe", "", 2, 1.0, []]),
        ("maxRemovals", [True, -1, "-1", 5.5, "5.5", "many", 10**9, float("nan"), "٣", ""]),
        ("maxRemovalRatio", [True, -0.1, 1.1, "20%", float("nan"), float("inf"), "1e-3"]),
        ("maxWeakened", [False, -1, "none"]),
        ("piholeAllowAddresses", ["localhost", "10.0.0.5/24", ["127.0.0.1", "x"], True]),
        ("piholeTakeOver", ["maybe", "", 2, ["pic"]]),
        ("acknowledge", ["3F1C9A", "xyz", 10**12, 1e10]),
        ("clusterId", ["a b", "-", "a" * 65]),
        ("adoptFrom", ["a b", "-"]),
        ("context", ["a\nb", "\x1b[0m", []]),
        ("ingressStatus", ["a_b", "*.example.com", "192.0.2", True, ["a.example.com"]]),
        ("targets", ["", "dns", [1]]),
        ("resyncPeriod", ["0", "-5m", "5 m", "5d", True, 0.5, float("inf"), "721h", "500ms", ""]),
        ("logLevel", ["loud", 1]),
        (
            "piholeUrl",
            ["pihole.lan", "ftp://a", "http://", "http://[::1", "http://a:x", "http://a b"],
        ),
        ("piholeTargetIp", ["::1", "10.0.0", "10.0.0.256", "010.0.0.1", 10]),
    ],
)
def test_a_value_that_is_not_allowed_is_refused(key: str, values: list[object]) -> None:
    assert [value for value in values if not is_refused(key, value)] == []


def test_the_error_names_the_part_of_a_map_that_is_wrong() -> None:
    key = "tunnelClassMapping"

    assert says(problems({key: "eu=site-eu\nus"}), f"pic:{key}", "'us'")
    assert says(problems({key: {"eu": "site-eu", " eu": "x"}}), f"pic:{key}", "'eu'")


def test_the_error_shortens_a_long_value() -> None:
    shown = "'" + "x" * 78 + "…"

    assert says(problems({"events": "x" * 200}), "pic:events", shown)


def test_a_value_that_python_cannot_print_gets_the_usual_error() -> None:
    assert says(problems({"keepHistory": 10**5000}), "pic:keepHistory", 999999999)


@pytest.mark.parametrize(
    "url",
    ["https://me:hunter2@pihole.lan", "me:hunter2@pihole", "http://pihole.lan/?auth=hunter2"],
    ids=["user", "no scheme", "query"],
)
def test_a_url_with_a_password_is_refused_and_never_shown(url: str) -> None:
    in_stack, in_variable = problems({"piholeUrl": url}), problems({}, {"PIHOLE_URL": url})
    (unread,) = parse({"piholeUrl": "http://pihole.lan"}, {"PIHOLE_URL": url})[1]

    assert "hunter2" not in str((in_stack, in_variable, unread))
    assert says(in_stack, "pic:piholeUrl")
    assert says(in_variable, "pic:piholeUrl", "PIHOLE_URL")
    assert (unread.reason, unread.about) == (
        Reason.SETTING_DIFFERS,
        Ref("Setting", "", "piholeUrl"),
    )
    assert says(unread.message, "PIHOLE_URL", "pic:piholeUrl")


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        *((value, TakeOver.ALL) for value in (True, "yes", "all", "ALL")),
        *((value, TakeOver.NONE) for value in (False, "off", "none")),
        ("Pic", TakeOver.PIC),
    ],
)
def test_take_over_is_a_word_or_a_boolean(value: object, expected: TakeOver) -> None:
    assert settings({"piholeTakeOver": value}).pihole_take_over is expected
