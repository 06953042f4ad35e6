"""Tests which annotations of other controllers are known, and what is lost with them."""

import re
from pathlib import Path

import pytest

from pic.core import wording
from pic.model.pass_through import OPTIONS
from pic.planning.sources import annotations
from pic.planning.sources.annotations import NAMES, PREFIX
from pic.planning.sources.foreign.foreign_annotations import (
    CONTROLLERS,
    find_row,
    make_stored_value,
    read,
)
from pic.planning.sources.foreign.peers import without_pass_through_rows
from pic.planning.sources.foreign.table import REMEDIES, AnnotationEffect, Topic

NGINX = "nginx.ingress.kubernetes.io/"
LB = "service.beta.kubernetes.io/"
PROTECTS, LOST, NONE = AnnotationEffect.PROTECTS, AnnotationEffect.LOST, AnnotationEffect.NONE


@pytest.mark.parametrize(
    ("key", "value", "effect"),
    [
        (f"{NGINX}auth-url", "https://auth.example.com", PROTECTS),
        (f"{NGINX}auth-url", "", NONE),
        (f"{NGINX}auth-url", None, NONE),
        (f"{NGINX}auth-realm", "x", NONE),
        (f"{NGINX}whitelist-source-range", "10.0.0.0/8, 192.168.0.0/16", PROTECTS),
        (f"{NGINX}whitelist-source-range", "0.0.0.0/0,::/0", NONE),
        (f"{NGINX}whitelist-source-range", " ", NONE),
        (f"{NGINX}auth-tls-verify-client", "on", PROTECTS),
        (f"{NGINX}auth-tls-verify-client", "optional", NONE),
        (f"{NGINX}enable-modsecurity", "true", PROTECTS),
        (f"{NGINX}enable-modsecurity", "False", NONE),
        (f"{NGINX}server-snippet", "location /x { deny all; }", PROTECTS),
        (f"{NGINX}configuration-snippet", "auth_request /check;", PROTECTS),
        (
            f"{NGINX}configuration-snippet",
            "more_set_headers 'Access-Control-Allow-Origin: *';",
            LOST,
        ),
        (f"{NGINX}configuration-snippet", "", NONE),
        (f"{NGINX}rewrite-target", "/", LOST),
        (f"{NGINX}use-regex", "true", LOST),
        (f"{NGINX}use-regex", "false", NONE),
        (f"{NGINX}backend-protocol", "GRPC", LOST),
        (f"{NGINX}backend-protocol", "HTTP", NONE),
        (f"{NGINX}ssl-redirect", "false", NONE),
        (f"{NGINX}cors-allow-origin", "*", LOST),
        (f"{NGINX}limit-rps", "5", LOST),
        (f"{NGINX}never-heard-of", "x", LOST),
        (f"{NGINX}new_jwt_check", "x", PROTECTS),
        ("ingress.kubernetes.io/auth-type", "basic", PROTECTS),
        ("ingress.kubernetes.io/url-map", "k8s-um", NONE),
        ("traefik.ingress.kubernetes.io/router.middlewares", "a@file", PROTECTS),
        ("traefik.ingress.kubernetes.io/router.tls.domains.0.main", "x", NONE),
        ("traefik.ingress.kubernetes.io/router.pathmatcher", "PathPrefix", NONE),
        ("traefik.ingress.kubernetes.io/router.pathmatcher", "PathRegexp", LOST),
        ("haproxy.org/deny-list", "0.0.0.0/0", PROTECTS),
        ("haproxy.com/allow-list", "10.0.0.0/8", PROTECTS),
        ("konghq.com/plugins", "key-auth", PROTECTS),
        ("plugins.konghq.com", "key-auth", PROTECTS),
        ("konghq.com/headers.x-route", "a", LOST),
        ("projectcontour.io/response-timeout", "5s", LOST),
        ("alb.ingress.kubernetes.io/auth-type", "oidc", PROTECTS),
        ("alb.ingress.kubernetes.io/auth-type", "none", NONE),
        ("alb.ingress.kubernetes.io/scheme", "internal", PROTECTS),
        ("alb.ingress.kubernetes.io/scheme", "internet-facing", NONE),
        ("alb.ingress.kubernetes.io/actions.redirect", "{}", LOST),
        ("nginx.com/jwt-key", "keys", PROTECTS),
        ("nginx.org/server-snippets", "return 403;", PROTECTS),
        ("haproxy.org/backend-config-snippet", "http-request deny if x", PROTECTS),
        ("route.openshift.io/termination", "passthrough", LOST),
        ("route.openshift.io/termination", "edge", NONE),
        (
            "traefik.ingress.kubernetes.io/router.tls.options",
            "default-mtls@kubernetescrd",
            PROTECTS,
        ),
        ("ingress.pomerium.io/allow_any_authenticated_user", "true", PROTECTS),
        ("ingress.pomerium.io/allow_any_authenticated_user", "false", NONE),
        ("ingress.pomerium.io/allowed_users", "[ann@example.com]", PROTECTS),
        ("ingress.pomerium.io/allow_public_unauthenticated_access", "true", NONE),
        ("ingress.pomerium.io/tls_client_secret", "backend", LOST),
        ("ngrok.com/traffic-policy", "door", PROTECTS),
        ("k8s.ngrok.com/modules", "door", PROTECTS),
        ("k8s.ngrok.com/ip-policy-ids", "ipp_1", PROTECTS),
        ("k8s.ngrok.com/bindings", "public", NONE),
        ("higress.io/auth-secret", "users", PROTECTS),
        ("higress.io/auth-realm", "x", NONE),
        ("example.com/auth-url", "x", PROTECTS),
        ("example.com/auth", "false", NONE),
        ("konghq.com/preserve-host", "true", NONE),
        ("newt-sidecar/auth-sso", "true", PROTECTS),
        ("newt-sidecar/auth-sso", "false", NONE),
        ("newt-sidecar/auth-secret", "door", PROTECTS),
        ("newt-sidecar/rules", '[{"action": "deny"}]', PROTECTS),
        ("newt-sidecar/rules", "[]", NONE),
        ("newt-sidecar/enabled", "false", PROTECTS),
        ("newt-sidecar/enabled", "true", NONE),
        ("newt-sidecar/maintenance-enabled", "true", LOST),
        ("newt.example.com/rules", "x", PROTECTS),
        ("example.com/auth-sso", "true", PROTECTS),
        (f"{LB}load-balancer-source-ranges", "192.0.2.0/24", PROTECTS),
        (f"{LB}load-balancer-source-ranges", "0.0.0.0/0", NONE),
        (f"{LB}aws-load-balancer-internal", "0.0.0.0/0", PROTECTS),
        (f"{LB}aws-load-balancer-scheme", "internet-facing", NONE),
        (f"{LB}aws-load-balancer-security-groups", "sg-1", PROTECTS),
        (f"{LB}azure-load-balancer-internal", "false", NONE),
        (f"{LB}azure-allowed-service-tags", "AzureCloud", PROTECTS),
        (f"{LB}alibaba-cloud-loadbalancer-address-type", "intranet", PROTECTS),
        (f"{LB}linode-loadbalancer-firewall-acl", "{}", PROTECTS),
        ("service.kubernetes.io/qcloud-loadbalancer-internal-subnetid", "subnet-1", PROTECTS),
        ("networking.gke.io/load-balancer-type", "Internal", PROTECTS),
        ("networking.gke.io/load-balancer-type", "External", NONE),
    ],
)
def test_what_is_lost_depends_on_the_annotation_and_its_value(
    key: str, value: str | None, effect: AnnotationEffect
) -> None:
    (found,) = read({key: value})

    assert (found.key, found.effect) == (key, effect)


@pytest.mark.parametrize(
    "key",
    [
        "cert-manager.io/cluster-issuer",
        "kubernetes.io/ingress.class",
        "external-dns.alpha.kubernetes.io/hostname",
        "example.com/author",
        "auth-url",
        f"{LB}aws-load-balancer-type",
        "load-balancer.hetzner.cloud/use-private-ip",
        "external-dns.alpha.kubernetes.io/internal-hostname",
        "pangolin.ingress.k8s.io/sso",
    ],
)
def test_annotations_of_no_controller_are_not_found(key: str) -> None:
    assert (find_row(key), make_stored_value(key, "x")) == (None, None)


def test_the_table_has_the_annotations_of_many_controllers() -> None:
    keys = [row.key for controller in CONTROLLERS for row in controller.rows]

    assert len(CONTROLLERS) >= 7
    assert len(keys) >= 60
    assert len(set(keys)) == len(keys)
    assert all(row.purpose and row.advice for it in CONTROLLERS for row in it.rows)
    assert {controller.name for controller in CONTROLLERS} >= {
        *("nginx", "traefik", "haproxy", "kong", "contour", "alb", "f5-nginx", "gce")
    }


def test_the_manual_names_every_controller() -> None:
    page = " ".join((Path(__file__).parents[5] / "docs/limits.md").read_text().split())

    assert [controller.title for controller in CONTROLLERS if controller.title not in page] == []


def test_every_controller_but_contour_gce_and_cilium_has_words_that_protect() -> None:
    without = {
        controller.name
        for controller in CONTROLLERS
        if not any(row.effect is PROTECTS for row in controller.rows)
    }

    # The first and the last protect with resources of their own, and not with annotations.
    assert without == {"contour", "cilium"}


def test_every_topic_has_a_remedy_and_is_used() -> None:
    used = {row.topic for controller in CONTROLLERS for row in controller.rows}

    assert set(REMEDIES) == set(Topic)
    # These are for what the table does not have: other annotations, and policies.
    assert set(Topic) - used == {Topic.UNKNOWN, Topic.GATEWAY}


def test_advice_names_only_annotations_that_pic_has() -> None:
    advice = " ".join(wording.render(it.here) for it in REMEDIES.values())

    assert set(re.findall(rf"{PREFIX}([-a-z]+)", advice)) <= set(NAMES)


@pytest.mark.parametrize(
    ("key", "ours"),
    [
        (f"{NGINX}auth-secret", "basic-auth-secret-ref"),
        ("nginx.org/basic-auth-secret", "basic-auth-secret-ref"),
        ("haproxy.org/auth-type", "basic-auth-secret-ref"),
        ("haproxy.org/set-host", "host-header"),
        ("alb.ingress.kubernetes.io/healthcheck-path", "health-check-path"),
        ("alb.ingress.kubernetes.io/scheme", "visibility: private"),
        ("haproxy-ingress.github.io/tcp-service-port", "tcp-ports"),
        ("newt-sidecar/auth-whitelist-users", "whitelist-emails"),
        ("newt-sidecar/auth-secret", "password-secret-ref"),
        ("pangolin-operator/site-ref", "tunnel-name"),
        (f"{PREFIX}role-ids", "sso-roles"),
        (f"{PREFIX}set-host-header", "host-header"),
    ],
)
def test_advice_names_what_pic_has_in_its_place(key: str, ours: str) -> None:
    assert f"{PREFIX}{ours}" in read({key: "x"})[0].row.advice


def test_no_annotation_of_corelyr_is_unknown_or_taken_for_a_slip() -> None:
    checks = "enabled path scheme mode hostname port interval unhealthy-interval timeout headers"
    checks += " follow-redirects method status tls-server-name"
    names = "ssl email-whitelist-enabled apply-rules set-host-header post-auth-path headers"
    names += " resource-id skip-to-idp-id"
    keys = [*names.split(), *(f"healthcheck-{it}" for it in checks.split())]
    keys = [key for key in keys if key not in {option.annotation for option in OPTIONS}]
    values = {f"{PREFIX}{key}": "true" for key in keys}

    assert annotations.read(values).problems == ()
    assert [it.controller.name for it in read(values)] == ["corelyr"] * len(keys)


@pytest.mark.parametrize(
    ("key", "value", "expected"),
    [
        (f"{NGINX}auth-secret", "", None),
        (f"{NGINX}auth-realm", "x", None),
        (f"{NGINX}rewrite-target", ["x"], "true"),
        (f"{NGINX}rewrite-target", None, None),
        ("newt-sidecar/enabled", "0", "false"),
        (f"{LB}load-balancer-source-ranges", "192.0.2.0/24", "true"),
        ("gethomepage.dev/widget.password", "made-up", None),
        ("example.com/auth-url", "https://id.example.com", "true"),
        ("pangolin.p3l1.de/site", "", ""),
    ],
)
def test_a_snapshot_keeps_of_a_value_only_that_it_asks_for_something(
    key: str, value: object, expected: str | None
) -> None:
    stays = make_stored_value(key, value)

    assert stays == expected
    if stays and isinstance(value, str):
        assert read({key: stays})[0].effect is read({key: value})[0].effect


@pytest.mark.parametrize("option", OPTIONS, ids=lambda option: option.annotation)
def test_an_annotation_that_pic_passes_on_is_not_that_of_another_controller(option):
    other = f"{PREFIX}ssl | https | serves HTTPS"

    assert (
        without_pass_through_rows(f"{PREFIX}{option.annotation} | dashboard | x\n{other}") == other
    )
    assert find_row(f"{PREFIX}{option.annotation}") is None
