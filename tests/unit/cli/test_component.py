"""Tests the verbs in a user's own Pulumi project, whose state has a `pic.Exposure`."""

import json
import re

import pytest

from pic.backend import components, plugins
from pic.backend.components import ComponentRecord
from pic.cli import foreign
from pic.model.notices import Ref
from pic.model.resource_types import COMPONENT_TYPE
from pic.settings.stack_file import StackFile
from tests.support import states
from tests.support.api import CLUSTER, REMEMBERING, fill_cluster, ingress, live_object, serving
from tests.support.command_line import complains
from tests.support.doctor_contexts import FakeCheckout
from tests.support.fakes import HOST, run_pic
from tests.support.wording import says

PROJECT = "name: infra\nruntime: {name: python}\n"
STATE = ".pulumi/stacks/infra/dev.json"
OTHER = "other.example.com"
WEB = frozenset({Ref("Ingress", "prod", "web")})
READING = (("diff",), ("status",), ("explain", HOST), ("plan",), ("snapshot",))


class Checkout(FakeCheckout):
    def answer(self, *arguments, **more):
        super().answer(*arguments, **more)
        # The engine's commands begin with --non-interactive.
        self.cli.write_text(self.cli.read_text().replace("\n", "\nshift\n", 1))


def component(name="public", sources=WEB, **settings):
    urn = f"urn:pulumi:dev::infra::{COMPONENT_TYPE}::{name}"
    # The live objects of these tests have the label of a stack prod.
    record = ComponentRecord(
        urn, "prod", {"clusterId": CLUSTER, **REMEMBERING, **settings}, sources
    )
    return {"urn": urn, "type": COMPONENT_TYPE, "outputs": {components.OUTPUT: record.stored}}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    made = Checkout(tmp_path)
    made.write("Pulumi.yaml", PROJECT)
    made.write(STATE, states.file(component()))
    made.answer("stack", json.dumps([{"name": "dev"}]))
    made.answer("export", code=6)
    return made


@pytest.fixture(autouse=True)
def api(tmp_path):
    with serving() as server:
        fill_cluster(server, [ingress("web", HOST), ingress("other", OTHER)])
        server.kubeconfig(tmp_path / "config")
        yield server


@pytest.fixture
def pic(checkout, capsys):
    variables = {
        "PATH": f"{checkout.cli.parent}:/usr/bin:/bin",
        "PULUMI_BACKEND_URL": f"file://{checkout.root}",
    }
    return lambda *words, **more: run_pic(capsys, *words, **{**variables, **more})


def files(root):
    return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}


@pytest.mark.parametrize("words", READING[:-1])
def test_a_report_has_the_given_ingresses_and_no_advice_for_a_stack_of_pic(pic, words):
    _, out, err = pic(*words)

    assert (HOST in out, OTHER in out, err) == (True, False, "")
    assert not re.search(r"pic up|pic:\w", out)


def test_a_component_without_ingresses_reads_all(pic, checkout):
    checkout.write(STATE, states.file(component(sources=None)))

    assert OTHER in pic("diff")[1]


@pytest.mark.parametrize(
    "words", [*READING[:2], ("diff", "--output=markdown"), ("diff", "--output=html")]
)
def test_a_held_change_names_the_argument_that_lets_it_through(pic, api, words):
    live = live_object(HOST)
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", HOST)], live)

    out = pic(*words)[1]

    assert re.search(r"acknowledge=\W*[0-9a-f]{12}", out)
    assert "pic up" not in out


def test_json_has_the_same_advice_and_a_review_keeps_its_marker(pic):
    assert "pulumi up" in json.loads(pic("status", "--output=json")[1])["asked"][0]["message"]
    assert pic("diff", "--output=markdown")[1].startswith("<!-- pic:review:pic.dev -->")


def test_the_stack_is_the_named_one_or_else_the_selected_one(pic, checkout):
    checkout.answer("stack", json.dumps([{"name": "a"}, {"name": "dev"}]))
    assert complains(pic("diff"), 2, "--stack", "a, dev")
    assert pic("diff", PULUMI_STACK="dev")[0] == 0
    for name in ("dev", "organization/dev", "organization/infra/dev"):
        assert pic("diff", "--stack", name, PULUMI_STACK="a")[0] == 0

    checkout.answer("stack", json.dumps([{"name": "a"}, {"name": "dev", "current": True}]))
    assert pic("diff")[0] == 0


@pytest.mark.parametrize(
    ("answer", "code", "facts"),
    [
        (("[]",), 2, []),
        (("", "error: not logged in", 1), 5, ["not logged in"]),
        (("words",), 5, []),
    ],
    ids=["none", "error", "no JSON"],
)
def test_stacks_that_are_not_listed_are_an_error(pic, checkout, answer, code, facts):
    checkout.answer("stack", *answer)

    assert complains(pic("diff"), code, *facts, varying={"Expecting value.*": "<json>"})


def test_a_stack_of_project_pic_is_not_taken_for_it(pic, checkout):
    checkout.write(".pulumi/stacks/pic/live.json", states.file(component()))

    assert complains(pic("diff", "--stack", "live"), 2, "infra", "live")


def test_a_service_is_asked_by_the_cli_with_the_name_as_given(pic, checkout):
    checkout.answer("export", json.dumps(states.export(component())))

    code, out, _ = pic("diff", "--stack", "dev", PULUMI_BACKEND_URL="https://service.example")

    assert (code, HOST in out) == (0, True)
    assert checkout.commands == ["stack export --stack dev"]


def test_one_of_several_components_is_named(pic, checkout):
    other = component("inner", frozenset({Ref("Ingress", "prod", "other")}))
    checkout.write(STATE, states.file(component(), other))

    assert complains(pic("diff"), 2, "dev", "--exposure", "inner", "public")
    assert complains(pic("diff", "--exposure=x"), 2, "pic.Exposure x", "inner", "public")
    out = pic("diff", "--exposure=inner")[1]
    assert (HOST in out, OTHER in out) == (False, True)


@pytest.mark.parametrize(
    ("content", "code", "facts"),
    [
        (states.file(states.NAMESPACE), 2, ["pic.Exposure"]),
        (states.file({**component(), "outputs": {}}), 2, []),
        (states.file({**component(), "outputs": {"pic": {"format": 99}}}), 5, []),
        ("{", 5, ["it is cut off"]),
    ],
    ids=["absent", "unfinished", "later", "broken"],
)
def test_a_state_without_settings_is_an_error(pic, checkout, content, code, facts):
    checkout.write(STATE, content)
    checkout.answer("export", err="error: it is cut off", code=1)

    assert complains(pic("status"), code, *facts)


@pytest.mark.parametrize("words", READING)
def test_another_cluster_is_refused(pic, checkout, words):
    checkout.write(STATE, states.file(component(clusterId="elsewhere")))

    assert complains(pic(*words), 3, "pic.Exposure public", "dev", "elsewhere")


@pytest.mark.slow
@pytest.mark.parametrize("words", [("diff",), ("explain", HOST), ("plan",)])
def test_a_snapshot_serves_only_for_its_cluster(pic, checkout, words):
    assert pic("snapshot", "--out=dev.json")[0] == 0
    assert HOST in pic(*words, "--snapshot=dev.json", KUBECONFIG="none")[1]

    checkout.write(STATE, states.file(component(clusterId="elsewhere")))
    assert pic(*words, "--snapshot=dev.json")[:2] == (3, "")


def test_a_flag_replaces_the_kubeconfig_of_another_machine(pic, checkout):
    checkout.write(STATE, states.file(component(kubeconfig="/of/the/pipeline")))

    code, _, err = pic("diff")

    assert (code, "/of/the/pipeline" in err, "--config kubeconfig=FILE" in err) == (5, True, True)
    assert pic("diff", "--config=kubeconfig=config")[0] == 0


def test_explain_says_that_an_ingress_was_not_given(pic):
    assert complains(
        pic("explain", "ingress", "prod/other"), 2, "prod/other", "pic.Exposure public"
    )
    assert complains(pic("explain", OTHER), 2, OTHER, "pic.Exposure public")
    assert HOST in pic("explain", "ingress", "prod/web")[1]


def test_files_alone_need_no_state_and_count_as_a_whole(pic, checkout):
    checkout.write("other.yaml", json.dumps(ingress("other", OTHER)))
    words = "plan", "--offline", "--manifests=other.yaml"

    assert OTHER in pic(*words, PATH="")[1]
    _, out, err = pic(*words, "--stack=dev")
    assert OTHER not in out
    assert says(err, "pic.Exposure public")


@pytest.mark.parametrize("more", ["", "stackConfigDir: stacks\n"])
def test_a_stack_file_for_pic_counts_without_the_state(pic, checkout, more):
    checkout.write("Pulumi.yaml", PROJECT + more)
    StackFile(checkout.root, "dev").write_settings(REMEMBERING)

    assert OTHER in pic("diff", PATH="")[1]
    assert pic("admission")[0] == 0
    assert OTHER not in pic("diff", "--exposure=public")[1]


def test_the_projects_own_stack_file_counts_only_without_a_component(pic, checkout):
    checkout.write("Pulumi.yaml", f"{PROJECT}stackConfigDir: ./stacks\n")
    checkout.write("stacks/Pulumi.dev.yaml", "config: {infra:size: 3}")
    assert OTHER not in pic("plan")[1]
    assert pic("admission")[0] == 0

    _, out, err = pic("plan", PATH="")
    assert "prod/other" in out
    assert says(err)
    checkout.write(STATE, states.file())
    assert "prod/other" in pic("plan")[1]


def test_the_flag_is_refused_in_a_project_of_pic(pic, checkout):
    checkout.write("Pulumi.yaml", "name: pic")

    assert pic("diff", "--exposure=public")[:2] == (2, "")


@pytest.mark.parametrize("verb", sorted(set(foreign.describe_alternatives()) - {"doctor"}))
def test_another_verb_says_what_takes_its_place(pic, checkout, verb):
    before = files(checkout.root)

    code = 2 if verb in ("history", "page", "admission") else 3

    assert complains(
        pic(verb, "--stack=dev"), code, f"pic {verb}", foreign.describe_alternatives()[verb]
    )
    assert files(checkout.root) == before


def test_init_points_to_the_page_of_the_component_and_changes_nothing(pic, checkout):
    before = files(checkout.root)

    code, out, err = pic("init")

    assert (code, out, files(checkout.root)) == (3, "", before)
    assert says(err, "pic help component")


def test_init_offers_no_lines_for_another_runtime(pic, checkout):
    checkout.write("Pulumi.yaml", "name: infra\nruntime: nodejs")

    assert complains(pic("init"), 3, "pic init")


def test_init_with_plugins_does_nothing_else(pic, checkout, monkeypatch):
    installed = []
    monkeypatch.setattr(plugins, "install", lambda names, _: installed.extend(names))
    before = files(checkout.root)

    assert pic("init", "--plugins", "--ci=github")[:2] == (2, "")
    assert pic("init", "--plugins")[0] == 0
    assert (installed, files(checkout.root)) == (["pangolin", "pihole"], before)
