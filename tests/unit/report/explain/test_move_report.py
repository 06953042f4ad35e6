"""Tests what a move from another controller changes for each Ingress, and how it is printed."""

from dataclasses import replace

import pytest

from pic.model.ingress import Ingress, IngressPath, PathType, Rule
from pic.model.snapshot import Snapshot
from pic.planning.explain import moving
from pic.planning.explain.moving import Moves
from pic.report.explain import move_report
from pic.settings.parse import Settings, TargetName
from tests.support.wording import says

NGINX = "nginx.ingress.kubernetes.io/"
OURS = "pangolin.ingress.k8s.io/"


def ingress(
    name: str, class_name: str = "nginx", path: str = "/", **annotations: str | None
) -> Ingress:
    keys = {key.replace("__", "/").replace("_", "-"): text for key, text in annotations.items()}
    values = {key if "/" in key else f"{NGINX}{key}": text for key, text in keys.items()}
    paths = (IngressPath(path, PathType.IMPLEMENTATION_SPECIFIC, None, "spec.rules[0]"),)
    rules = (Rule(f"{name}.example.com", paths),)
    return Ingress("prod", name, "", class_name=class_name, annotations=values, rules=rules)


def moves(*ingresses: Ingress, name: str = "nginx") -> Moves:
    return moving.plan_migrations(
        Snapshot(ingresses=ingresses), moving.find_controller(name), Settings()
    )


WORLD = (
    ingress("web", path="/a(/|$)(.*)", auth_url="x", use_regex="true", ssl_redirect="true"),
    ingress("plain"),
    ingress("login", **{"auth_url": "x", f"{OURS}sso": "true"}),
    ingress("off", use_regex="false", odd_thing="1"),
    ingress("other", class_name="traefik"),
    ingress("canary", canary="true"),
)


def test_the_moves_are_printed_as_text() -> None:
    text = move_report.render_text(moves(*WORLD))

    assert says(
        text,
        *(f"prod/{name}" for name in ("login", "off", "plain", "web")),
        *(f"{NGINX}{key}" for key in ("auth-url", "odd-thing", "use-regex", "ssl-redirect")),
        *(f"{OURS}sso", f"{OURS}path-regex", "/a(/|$)(.*)", "spec.ingressClassName", 4, 2, 1),
    )
    assert ("prod/other" in text, "prod/canary" in text) == (False, False)


def test_the_moves_are_printed_as_markdown() -> None:
    text = move_report.render_markdown(moves(WORLD[1], ingress("x`<b>", path="/a+", auth_url="x")))

    assert says(
        text,
        *("`prod/plain`", "`plain.example.com`", f"`{NGINX}auth-url`", f"{OURS}sso", "/a+"),
        "<code>prod&#47;x&#96;&#60;b&#62;</code>",
        "<code>x&#96;&#60;b&#62;&#46;example&#46;com</code>",
    )
    assert "<b>" not in text


def test_an_ingress_without_hosts_and_class_belongs_to_a_controller_by_an_annotation() -> None:
    bare = Ingress("prod", "bare", "", annotations={"konghq.com/strip-path": "true"})

    assert says(move_report.render_text(moves(bare, name="kong")).splitlines()[0], "prod/bare")


def test_without_ingresses_of_the_controller_only_the_counts_are_printed() -> None:
    [line] = move_report.render_text(moves(*WORLD, name="alb")).splitlines()

    assert says(line, 0, 6)


def test_an_annotation_that_several_controllers_read_belongs_to_each_of_them() -> None:
    shared = ingress("a", "", **{"ingress.kubernetes.io__auth_type": "basic"})

    assert [
        len(moves(shared, name=name).moves) for name in ("nginx", "haproxy-ingress", "kong")
    ] == [
        1,
        1,
        0,
    ]


def test_the_moves_as_json() -> None:
    document = moving.as_json(moves(ingress("web", path="/a+", auth_url="x")))

    [move] = document["ingresses"]
    [annotation], [pattern] = move["annotations"], move["patterns"]
    assert says([annotation["there"], annotation["here"], pattern], f"{OURS}sso", "/a+")
    assert document == {
        "version": 1,
        "from": "nginx",
        "ingresses": [
            {
                "namespace": "prod",
                "name": "web",
                "class": "nginx",
                "hosts": ["web.example.com"],
                "becomesPublic": True,
                "annotations": [
                    {
                        "key": f"{NGINX}auth-url",
                        "effect": "protects",
                        "there": annotation["there"],
                        "here": annotation["here"],
                    }
                ],
                "patterns": [pattern],
            }
        ],
        "others": 0,
    }


def test_path_regex_makes_a_pattern_right() -> None:
    with_regex = ingress("web", path="/a+", **{f"{OURS}path-regex": "true"})

    assert moves(with_regex).moves[0].patterns == ()


@pytest.mark.parametrize(
    ("classes", "advised"),
    [
        (("api",), "api"),
        (("", "edge-*", "api"), "api"),
        (("api", "pangolin*"), "pangolin"),
        (("edge-*",), "a class that matches edge-*"),
    ],
)
def test_the_advised_class_is_one_that_the_stack_exposes(classes, advised) -> None:
    settings = Settings(ingress_classes=classes)
    found = moving.plan_migrations(
        Snapshot(ingresses=WORLD), moving.find_controller("nginx"), settings
    )

    assert f"spec.ingressClassName to {advised}." in move_report.render_text(found)


@pytest.mark.parametrize(("target", "doubts"), [("pangolin", 1), ("pangolin-api", 0)])
def test_only_an_operator_may_refuse_a_host_without_a_subdomain(target, doubts) -> None:
    apex = replace(WORLD[1], rules=(Rule("example.com", ()),))
    settings = Settings(targets=(TargetName(target),))
    found = moving.plan_migrations(
        Snapshot(ingresses=(apex,)), moving.find_controller("nginx"), settings
    )

    assert len(found.moves[0].doubts) == doubts
