"""After a mistake, a message names its true cause and a cure that fits."""

import base64

import pytest

from tests.histories import dashboard, objects
from tests.support.rebuilding import host, new_lab
from tests.support.wording import says

DIGEST = {r"\b[0-9a-f]{16}\b": "<digest>"}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.expose("c", "controller", namespace="blue")
        yield lab


def find_lines(result, word):
    return [line.strip() for line in (result.out + result.err).splitlines() if word in line]


def deploy_with_password(lab):
    lab.expose("a")
    lab.up()
    dashboard.edit(lab.server, "a", "password", value=True)


def test_an_ingress_without_a_class_is_named(lab):
    lab.site.put("Ingress", "red", "a", objects.ingress("a", {}, 80, None))

    assert says(lab.pic("diff").out, "red/a", "spec.ingressClassName")


def test_a_kubeconfig_in_base64_is_recognised_and_not_quoted(lab):
    file = lab.site.folder / "config"
    file.write_bytes(base64.encodebytes(file.read_bytes()))

    assert says(lab.pic("diff").err.replace(str(file), "<file>"), "base64", "<file>")


def test_the_approval_of_a_possible_rename_is_offered_only_with_its_condition(lab):
    deploy_with_password(lab)
    lab.site.put("Ingress", "red", "a", objects.ingress("b", {}, 80))
    lab.up()

    offers = find_lines(lab.pic("explain", host("b")), "--acknowledge")

    assert all("Only for a separate host" in offer for offer in offers)
    assert says(offers, "dashboard", varying=DIGEST)
    assert says(find_lines(lab.pic("diff"), "To approve"), "no rename", varying=DIGEST)


def test_a_second_name_is_not_told_to_add_the_login_that_it_has(lab):
    deploy_with_password(lab)
    lab.expose("b", sso="true", rules="pass path /admin/*, allow path /*")

    [held] = lab.up().report["held"]

    assert "/sso" not in held["reason"]
    assert says(held["reason"], host("a"), "/rules")


def test_a_held_login_does_not_come_from_the_annotation_that_ends_it(lab):
    lab.expose("a", sso="true")
    lab.up()
    lab.expose("a", sso="false")

    lines = find_lines(lab.pic("explain", host("a")), "true")
    [line] = (line for line in lines if line.startswith("sso"))

    assert "annotation" not in line
    assert says(line, "true")


@pytest.mark.parametrize(
    ("of_ingress", "of_setting", "fact"),
    [("pangolim", "pangolin", "pangolin? But"), ("pangolin", "pangolim", "pic:ingressClasses")],
)
def test_a_misspelt_class_is_blamed_where_it_stands(lab, of_ingress, of_setting, fact):
    lab.expose("a")
    lab.up()
    lab.site.put("Ingress", "red", "a", objects.ingress("a", {}, 80, of_ingress))

    [held] = lab.up(ingressClasses=[of_setting], maxRemovals=0, maxRemovalRatio=0).report["held"]

    assert says(held["reason"], fact)
