"""Tests the advice of a watcher, and of the chart's pods."""

import pytest

from pic.core import pod_wording
from pic.core.errors import SettingsError
from pic.core.pod_wording import Chart, Pod
from pic.core.remedies import Approve, CreateSite, Deploy, Init, NewKey, RenameSite, Set, UseSite
from pic.core.wording import Renderer
from tests.support.wording import says

HELM = Pod(watcher="edge", chart=Chart("edge", "the-key", ("own",), "deployment/a-watch"))
CRONJOB = Pod(chart=Chart("edge", "the-key"))
OPERATOR = Pod(chart=Chart("edge", ""))
KUSTOMIZE = Pod(watcher="pic", stack_flags="--stack prod")
STEPS = {
    "approve": (HELM, Approve("0a"), "pic acknowledge --watcher edge 0a"),
    "approve in the usual namespace": (KUSTOMIZE, Approve("0a"), "pic acknowledge 0a"),
    "approve without a watcher": (CRONJOB, Approve("0a"), "settings.acknowledge"),
    "deploy": (HELM, Deploy(), "watcher"),
    "deploy in the pod": (HELM, Deploy("--yes"), "-n edge exec deployment/a-watch -- pic up"),
    "repair": (KUSTOMIZE, Deploy("--full"), "watcher"),
    "value": (HELM, Set("maxMoves", "1"), "settings.maxMoves"),
    "derived value": (HELM, Set("pangolinCa", "a file"), "pangolin.ca"),
    "setting": (KUSTOMIZE, Set("maxMoves"), "pic:maxMoves"),
    "init": (HELM, Init("stackId"), "settings.stackId"),
    "key": (HELM, NewKey(), "Secret the-key"),
    "key of a job": (CRONJOB, NewKey(), "Secret the-key"),
    "key in a variable": (KUSTOMIZE, NewKey(), "restart"),
    "key in a file": (Pod(watcher="pic", has_key_file=True), NewKey(), "mounted Secret"),
    "tunnel of an operator": (OPERATOR, Set("defaultTunnel"), "settings.defaultTunnel"),
    "site of the chart": (HELM, CreateSite("own"), "newt"),
    "site of the user": (HELM, CreateSite("other"), "dashboard"),
    "site without the chart": (KUSTOMIZE, CreateSite("own"), "dashboard"),
    "other site": (HELM, RenameSite(), "site.name"),
    "existing site": (HELM, UseSite(), "site.create"),
}


@pytest.mark.parametrize(("pod", "remedy", "fact"), STEPS.values(), ids=STEPS)
def test_a_remedy_fits_the_pod(pod, remedy, fact):
    assert says(pod.advise(remedy), fact)


def test_the_password_of_pihole_is_named_by_its_secret():
    described = '{"namespace": "pic", "secret": "", "piholeSecret": "the-password"}'

    assert says(
        pod_wording.make_inherited_renderer({"PIC_CHART": described}).name_pihole_password(),
        "the-password",
    )


def test_a_watcher_without_a_register_takes_no_approvals():
    assert pod_wording.make_pod_renderer(Renderer(), {"PIC_WATCHER": "true"}, "") == Renderer()


def test_a_provider_names_the_program_of_its_run():
    assert (
        pod_wording.make_inherited_renderer({"PIC_PROGRAM": "picctl"}).format_command("diff")
        == "picctl diff"
    )


@pytest.mark.parametrize("value", ["true", "{", "{}"])
def test_a_damaged_description_of_the_chart_is_an_error(value):
    with pytest.raises(SettingsError, match="PIC_CHART"):
        pod_wording.make_inherited_renderer({"PIC_CHART": value})
