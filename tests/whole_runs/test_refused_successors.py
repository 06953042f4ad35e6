"""The reports say beside a removal that its source asks for a refused host."""

import pytest

from tests.support.narrowing import HOST, new_host

SLOW = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def rename(host, name, **annotations):
    host.deploy(sso="true")
    kind = "HTTPRoute" if host.way in ("gateway", "backends") else "Ingress"
    rule = host.site.cluster.objects[kind, "red", "a"]["spec"]["rules"][0]
    host.spec = {"hostnames": [name]} if kind == "HTTPRoute" else {"rules": [rule | {"host": name}]}
    host.apply(sso="true", **annotations)


def has_remark(text, successor):
    return any(
        f"asks for {successor}, which pic refuses" in line
        for line in text.replace("`", "").splitlines()
    )


@pytest.mark.parametrize(
    "way",
    ["own", *(pytest.param(way, marks=SLOW) for way in ("controller", "gateway", "backends"))],
)
def test_the_run_removes_the_host_and_names_its_successor(host, way):
    host.way = way
    rename(host, "b.example.com", sso_roles="Auditors")

    run = host.lab.up()

    assert (run.code, HOST in host.lab.ids) == (6, False)
    assert has_remark(run.out, "b.example.com")


@SLOW
@pytest.mark.parametrize("name", ["a.exmaple.com", "c.example.com", "*.example.com"])
def test_each_report_of_the_plan_names_the_successor(host, name):
    rename(host, name)

    for output in ("text", "json", "markdown"):
        assert has_remark(host.ask("diff", "--output", output).out.replace("\\", ""), name), output
    assert has_remark(host.ask("explain", HOST).out, name)


@SLOW
def test_a_log_names_the_successor(host):
    rename(host, "a.exmaple.com")

    run = host.lab.up("--log-only")

    assert f"{HOST} goes offline, and pic refuses a.exmaple.com" in run.err


@SLOW
def test_the_refused_host_of_another_ingress_is_no_successor(host):
    rename(host, "b.example.com")
    host.lab.expose("d", sso_roles="Auditors")

    assert not has_remark(host.lab.up().out, "d.example.com")
