"""Labels from the dashboard hold nothing, and follow a host to its new resource."""

import pytest

from dev.pangolin_api.messages import Refusal
from tests.histories import dashboard
from tests.support.facts import mentions
from tests.support.rebuilding import host, new_lab


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"targets": ["pangolin-api"]}
        lab.expose("c")
        lab.expose("a", sso="true")
        assert lab.up().code == 0
        add_label(lab, "a", "Shop")
        yield lab


def add_label(lab, word, name):
    def ask(method, path, body):
        return dashboard._ask(lab.server, method, f"/org/home/{path}", body)  # noqa: SLF001

    ask("POST", "labels", {"name": name, "color": "#ff0000"})
    label = max(lab.server.store.labels)
    ask("PUT", f"label/{label}/attach", {"resourceId": lab.ids[host(word)]})


def list_labels(lab, name):
    return [row["name"] for row in lab.server.store.list_labels("resourceId", lab.ids[name])]


def write_hosts(lab, *names):
    body = lab.site.cluster.objects["Ingress", "red", "a"]
    rules = [body["spec"]["rules"][0] | {"host": name} for name in names]
    lab.site.put("Ingress", "red", "a", body | {"spec": body["spec"] | {"rules": rules}})


def assert_quiet(lab):
    known = len(lab.server.writes)
    run = lab.up("--full")
    assert (run.code, run.reasons, lab.server.writes[known:]) == (0, [], [])


def test_a_label_holds_no_removal(lab):
    lab.delete("a")

    run = lab.up()

    assert (run.code, run.reasons, host("a") in lab.ids) == (0, [], False)


def test_a_rename_copies_the_labels(lab):
    write_hosts(lab, host("b"))

    run = lab.up()

    assert (run.code, run.reasons, list_labels(lab, host("b"))) == (0, [], ["Shop"])
    assert_quiet(lab)


def test_a_further_host_gets_no_labels(lab):
    write_hosts(lab, host("a"), host("b"))

    assert (lab.up().code, list_labels(lab, host("b"))) == (0, [])


def test_each_host_of_a_new_domain_gets_its_own_labels(lab):
    write_hosts(lab, host("a"), host("b"))
    lab.up()
    add_label(lab, "b", "Wiki")

    write_hosts(lab, host("b.new"), host("a.new"))

    assert lab.up().code == 0
    assert [list_labels(lab, host(word)) for word in ("a.new", "b.new")] == [["Shop"], ["Wiki"]]


def test_a_host_that_becomes_private_keeps_its_labels(lab):
    lab.expose("a", visibility="private")

    assert lab.up().code == 0

    [private] = lab.server.store.private
    assert [row["name"] for row in lab.server.store.list_labels("siteResourceId", private)] == [
        "Shop"
    ]
    assert_quiet(lab)


def test_a_key_that_may_not_attach_labels_gets_their_names(lab):
    lab.server.forbid("attachLabelToItem")
    write_hosts(lab, host("b"))

    run = lab.up()

    assert (run.code, list_labels(lab, host("b")), host("a") in lab.ids) == (0, [], False)
    assert run.reasons == ["LabelsNotCopied"]
    assert mentions(run.out + run.err, "Shop", "Attach Label")
    assert_quiet(lab)


def test_a_new_name_that_is_held_gets_the_names_of_the_lost_labels(lab):
    lab.settings.pop("hostPolicy", None)
    lab.expose("b", namespace="blue")
    lab.up()
    lab.delete("b", "blue")
    lab.up()
    write_hosts(lab, host("b"))

    run = lab.up()

    assert (run.code, set(lab.ids)) == (8, {host("c")})
    assert mentions(run.out + run.err, "Shop")


def test_a_failure_to_attach_leaves_the_host_online(lab):
    failure = Refusal(500, "An error occurred").answer
    lab.server.alter = lambda request, answer: failure if "attach" in request.path else answer
    write_hosts(lab, host("b"))

    run = lab.up()

    assert (run.code != 0, lab.server.reach(host("b"))) == (True, "login")
    assert mentions(run.out + run.err, "labels")
    assert (lab.up().code, host("a") in lab.ids) == (0, False)
