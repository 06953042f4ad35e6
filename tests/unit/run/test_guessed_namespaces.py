"""A change that a guessed namespace may hide is shown, or listed as not reviewed."""

import json

import pytest

from tests.support.argo import application
from tests.support.fakes import run_pic
from tests.support.reviews import SSO, checkout, ingress, thing, told, write
from tests.support.wording import says

GATEWAY_API = "gateway.networking.k8s.io/v1"
SCOPE = ["--config=namespaces=wiki,shop"]
POLICY = ['--config=hostPolicy={"wiki": ["*.example.com"]}']
ROUTES = ["--config=sources=ingress,httproute", "--config=gateways=edge/public"]
DNS = ["--config=targets=pangolin-api,pihole", "--config=piholeTargetIp=192.168.0.9"]
PORTS = ['--config=portPolicy={"wiki": ["tcp:2222"]}']
RENDER = "--render-command=cat all.yaml"
PUBLIC = ingress("wiki")
LOCAL = ingress("wiki", "nginx")
LOGIN = ingress("wiki", annotations={SSO: "true"})
RECORD = ingress("wiki", "nginx", annotations={"pihole.io/register": "true"})
SSH = {"pangolin.ingress.k8s.io/tcp-ports": "2222"}


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def service(name, port, **metadata):
    return thing("v1", "Service", name, {"ports": [{"port": port}]}, **metadata)


def gateway(admitted, name="edge/public"):
    selector = {"matchLabels": {"kubernetes.io/metadata.name": admitted}}
    allowed = {"namespaces": {"from": "Selector", "selector": selector}}
    listener = {"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": allowed}
    return thing(GATEWAY_API, "Gateway", name, {"gatewayClassName": "a", "listeners": [listener]})


def route(host="wiki", **parent):
    rules = [{"backendRefs": [{"name": "web", "port": 80}]}]
    spec = {"parentRefs": [{"name": "public", **parent}], "hostnames": [f"{host}.example.com"]}
    return thing(GATEWAY_API, "HTTPRoute", "wiki", spec | {"rules": rules})


def of_release(body, name):
    labels = {"app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": name}
    return body | {"metadata": body["metadata"] | {"labels": labels}}


def run_diff(capsys, before, after, *flags):
    write("base", {"all.yaml": before})
    write("branch", {"all.yaml": after})
    return run_pic(capsys, "diff", "--manifests=branch", "--expect-no-changes", *flags)


def review(capsys, before, after, *flags, source=("--offline", "--base=base")):
    code, out, err = run_diff(capsys, before, after, *source, "--output=json", *flags)
    assert out, err
    return code, json.loads(out)


def unreviewed(report):
    return [change["kind"] for change in report.get("unrendered", ())]


@pytest.mark.parametrize("flags", [SCOPE, POLICY, [*SCOPE, "--namespace=default"]], ids=str)
@pytest.mark.parametrize(
    ("before", "after"),
    [([LOCAL], [PUBLIC]), ([], [PUBLIC]), ([LOGIN], [PUBLIC]), ([PUBLIC], []), ([PUBLIC], [LOCAL]),
     ([LOCAL], [RECORD]), ([RECORD], [LOCAL])],
    ids=["goes public", "new", "no login", "removed", "goes local", "record", "no record"],
)  # fmt: skip
def test_a_changed_ingress_that_the_guess_leaves_out_is_not_reviewed(capsys, before, after, flags):
    code, report = review(capsys, before, after, *DNS, *flags)

    assert (code, unreviewed(report)) == (7, ["Ingress"])


@pytest.mark.parametrize(
    ("same", "old", "new", "flags"),
    [
        ([gateway("wiki")], [], route(namespace="edge"), ROUTES),
        ([gateway("edge")], [], route(), ROUTES),
        ([route(namespace="edge")], [gateway("shop")], gateway("wiki"), ROUTES),
        ([], [gateway("shop", "public")], gateway("wiki", "public"), ROUTES),
        ([route("shop")], [route("old")], route("new"), []),
        ([ingress("wiki/wiki")], [service("web", 80)], service("web", 81), []),
        ([PUBLIC], [service("wiki/web", 80)], service("wiki/web", 81), []),
        ([PUBLIC], [service("web", 80)], service("web", 81), SCOPE),
        ([], [service("ssh", 2222)], service("ssh", 2222, annotations=SSH), PORTS),
    ],
)
def test_a_change_of_another_kind_is_not_hidden_either(capsys, same, old, new, flags):
    code, report = review(capsys, [*old, *same], [new, *same], *flags)

    assert (code, unreviewed(report)) == (7, [new["kind"]])


def test_a_setting_that_may_let_a_guessed_ingress_in_is_not_reviewed(capsys):
    write(".", {"old.yaml": "config: {pic:namespaces: [shop]}"})
    write(".", {"new.yaml": "config: {pic:namespaces: [shop, wiki]}"})

    flags = "--base-settings=old.yaml", "--settings=new.yaml"
    code, report = review(capsys, [PUBLIC], [PUBLIC], *flags)

    assert (code, unreviewed(report)) == (7, ["Setting"])
    assert says(told(report, "NotRendered")[0][2], "Ingress wiki", "default")


@pytest.mark.parametrize(
    ("before", "after", "flags"),
    [
        ([PUBLIC], [PUBLIC, ingress("shop/shop", "nginx")], SCOPE),
        ([PUBLIC, service("db", 1)], [PUBLIC, service("db", 2)], SCOPE),
        ([LOCAL], [ingress("wiki", "traefik")], SCOPE),
        (*([ingress("wiki", labels={"helm.sh/chart": version})] for version in "12"), SCOPE),
        ([PUBLIC], [ingress("wiki", labels={"team": "docs"})], []),
        ([LOGIN], [PUBLIC], [*SCOPE, "--namespace=other"]),
    ],
)
def test_a_guess_that_hides_nothing_is_no_change(capsys, before, after, flags):
    code, report = review(capsys, before, after, *flags)

    assert (code, unreviewed(report)) == (0, [])


@pytest.mark.parametrize(("before", "after"), [([LOCAL], [PUBLIC]), ([PUBLIC], [])])
def test_a_change_that_is_shown_is_not_listed_too(capsys, before, after):
    code, report = review(capsys, before, after)

    assert (code, unreviewed(report)) == (7, [])


@pytest.mark.parametrize("output", ["text", "markdown"])
def test_the_report_names_the_guess_and_the_cure(capsys, output):
    flags = "--offline", "--base=base", f"--output={output}", *SCOPE

    _, out, _ = run_diff(capsys, [LOCAL], [PUBLIC], *flags)

    assert says(out, "default/wiki", "metadata.namespace")


@pytest.mark.parametrize("flags", [SCOPE, POLICY, [*SCOPE, "--namespace=default"]], ids=str)
@pytest.mark.parametrize("name", ["wiki", "wiki/wiki"])
def test_a_chart_goes_public_in_the_namespace_of_its_application(capsys, name, flags):
    same = [application("wiki", {"chart": "wiki"})]
    before = of_release(ingress(name, "nginx"), "wiki")
    after = of_release(ingress(name), "wiki")

    code, report = review(capsys, [*same, before], [*same, after], RENDER, *flags)

    assert (code, unreviewed(report)) == (7, [])
    assert [host["namespace"] for host in report["created"]] == ["wiki"]


def test_a_change_of_one_of_two_rendered_namesakes_is_not_reviewed(capsys):
    other = PUBLIC | {"spec": ingress("shop")["spec"]}

    changed_code, changed = review(capsys, [other, LOGIN], [other, PUBLIC], RENDER)
    unchanged_code, _ = review(capsys, [other, LOGIN], [other, LOGIN], RENDER)

    assert (changed_code, unreviewed(changed), unchanged_code) == (7, ["Ingress"], 0)


@pytest.mark.parametrize(
    ("after", "flags"),
    [
        ([PUBLIC], []),
        ([LOCAL], []),
        ([ingress("new")], POLICY),
        ([PUBLIC], ["--base=base", "--namespace=default"]),
        ([], ["--base=base", "--namespace=default"]),
        ([], ["--removed=base", "--namespace=default"]),
    ],
)
def test_a_guess_hides_nothing_from_a_review_against_a_cluster(capsys, after, flags):
    checkout(Ingress=[ingress("wiki/wiki", annotations={SSO: "true"})])

    _, report = review(capsys, [LOGIN], after, *flags, source=["--snapshot=prod.json"])

    assert unreviewed(report) == ["Ingress"]
    assert [level for level, _, _ in told(report, "NotRendered")] == ["Warning"]


def test_a_guess_that_the_cluster_confirms_hides_nothing(capsys):
    checkout(Ingress=[ingress("default/wiki")], Service=[service("default/web", 80)])
    disabled = {"pangolin.ingress.k8s.io/enabled": "false"}
    before, after = ([ingress("wiki", annotations=disabled | {"team": team})] for team in "ab")

    flags = "--base=base", "--namespace=default"
    _, report = review(capsys, before, after, *flags, source=["--snapshot=prod.json"])

    assert unreviewed(report) == []
