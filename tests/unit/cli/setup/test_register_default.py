"""Tests that `pic init` puts a new register where the shipped roles can write it."""

import pytest
import yaml

from dev.harness.workspace import ROOT
from pic.cli.setup import register
from pic.cluster import listing
from pic.cluster.review_access import REVIEWS_PATH
from pic.core.errors import ClusterError, SettingsError
from pic.settings.parse import Settings, Tenants, parse
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer, config_maps, live_object, serving
from tests.support.wording import says

API = parse({"targets": "pangolin-api"}, {})[0].targets
UP = f"{register.BINDINGS}/pic-up-cluster"


def allow(api, answers):
    api.set_answers(REVIEWS_PATH, *(Answer({"status": {"allowed": it}}) for it in answers))


def set_registers(api, namespace, *items):
    listed = Answer({"kind": "ConfigMapList", "metadata": {}, "items": items})
    api.set_answers(f"{listing.CORE}/namespaces/{namespace}/configmaps", listed)


def apply_roles(api, account="up"):
    """Serve the bindings of an account, and return where its role allows the register."""
    objects = list(yaml.safe_load_all((ROOT / f"deploy/roles/{account}/roles.yaml").read_text()))
    for body in objects:
        if body["kind"] == "ClusterRoleBinding":
            api.set_answers(f"{register.BINDINGS}/{body['metadata']['name']}", Answer(body))
    role = next(it for it in objects if it["metadata"]["name"].endswith("-register"))
    return role["metadata"]["namespace"]


@pytest.fixture
def api():
    with serving() as api:
        allow(api, [True])
        set_registers(api, "kube-system")
        set_registers(api, "net")
        yield api


@pytest.fixture
def transport(api, tmp_path):
    return listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})


@pytest.fixture
def choose(transport):
    return lambda **given: register.choose_namespace(
        transport, Settings(**{"targets": API, **given}), lambda _: ""
    )


@pytest.mark.parametrize("account", ["up", "watch"])
def test_a_new_stack_follows_the_roles_once_the_cluster_has_them(api, choose, account):
    assert (choose(), choose(tunnel_namespace="net")) == ("kube-system", "net")

    allowed = apply_roles(api, account)

    assert choose() == choose(tunnel_namespace="net") == allowed


def test_a_bound_stack_keeps_its_register_beside_its_tunnels(api, choose):
    apply_roles(api)

    assert choose(tunnel_namespace="net", cluster_id=CLUSTER) == "net"


def test_a_new_stack_joins_the_registers_that_exist_or_may_exist(api, choose):
    apply_roles(api)
    set_registers(api, "kube-system", *config_maps(live_object("app.example.com")))
    api.refuse(f"{listing.CORE}/namespaces/net/configmaps", 403, "forbidden")

    assert (choose(), choose(tunnel_namespace="net")) == ("kube-system", "net")


@pytest.mark.parametrize(
    ("in_pic", "in_system", "expected"),
    [(True, False, "pic"), (False, True, "kube-system"), (True, True, "kube-system")],
)
def test_a_limited_account_chooses_where_it_may_write(api, choose, in_pic, in_system, expected):
    api.refuse(UP, 403, "forbidden")
    allow(api, [in_pic, in_system])

    assert choose() == expected


def test_roles_in_another_namespace_do_not_count(api, choose):
    api.set_answers(UP, Answer({"subjects": [{"name": "pic-up", "namespace": "platform"}]}))

    assert choose() == "kube-system"


def for_job(transport, answer="", **given):
    return register.choose_for_job(transport, Settings(targets=API, **given), lambda _: answer)


def test_a_job_gets_the_usual_namespace_unless_registers_are_elsewhere(api, transport):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")
    assert for_job(transport) == for_job(transport, tunnel_namespace="net") == "pic"
    assert for_job(transport, "platform") == "platform"
    assert for_job(transport, tunnel_namespace="net", cluster_id=CLUSTER) == "net"

    set_registers(api, "kube-system", *config_maps(live_object("app.example.com")))

    assert for_job(transport) == "kube-system"


def test_the_token_of_a_job_goes_into_no_namespace_that_a_tenant_may_have_made(api, transport):
    with pytest.raises(SettingsError) as raised:
        for_job(transport)

    assert says(raised.value, "--register-namespace pic")
    apply_roles(api)
    assert for_job(transport) == "pic"


def test_a_new_stack_joins_the_register_of_a_job(api, choose):
    api.set_answers(register.BINDINGS, Answer({"items": [{"subjects": [{"namespace": "pic"}]}]}))

    assert choose() == "pic"


def test_a_failed_request_chooses_nothing(api, choose):
    api.refuse(UP, 400, "broken")

    with pytest.raises(ClusterError) as raised:
        choose()

    assert says(raised.value, "pic-up-cluster", "broken")


def at_terminal(transport, of_project="", **given):
    """Return the namespace that Enter leads to, and the questions."""
    questions = []

    def press_enter(question):
        questions.append(question)
        return ""

    settings = Settings(targets=API, **given)
    chosen = register.choose_at_terminal(transport, settings, press_enter, of_project=of_project)
    return chosen, questions


def test_at_a_terminal_pic_asks_only_about_a_namespace_that_a_tenant_may_have_made(api, transport):
    chosen, (question,) = at_terminal(transport)
    assert chosen == "pic"
    assert says(question, "[pic]")
    assert at_terminal(transport, tenants=Tenants.ONE) == ("pic", [])

    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")

    assert at_terminal(transport) == ("pic", [])


def test_at_a_terminal_a_new_stack_joins_the_other_stacks(api, transport):
    assert at_terminal(transport, of_project="platform") == ("platform", [])

    set_registers(api, "kube-system", *config_maps(live_object("app.example.com")))

    assert at_terminal(transport) == ("kube-system", [])


def test_a_register_in_any_other_namespace_is_named_but_is_not_the_default(api, transport):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")
    items = [{"metadata": {"namespace": "shop", "name": "pic-lab-0"}}]
    listed = Answer({"kind": "ConfigMapList", "metadata": {}, "items": items})
    api.set_answers(f"{listing.CORE}/configmaps", listed)

    chosen, (question,) = at_terminal(transport)

    assert chosen == "pic"
    assert says(question, "shop")


def test_a_user_who_may_create_no_namespace_is_offered_one_that_exists(api, transport):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")
    allow(api, [True, False])

    assert at_terminal(transport)[0] == "kube-system"
    assert register.create_usual_namespace(transport, "pic") == ()


def test_only_readable_stacks_of_this_cluster_choose_the_place(tmp_path):
    StackFile(tmp_path, "lab").write_settings(
        {"clusterId": CLUSTER, "registerNamespace": "platform"}
    )
    StackFile(tmp_path, "far").write_settings({"clusterId": "another", "registerNamespace": "pic"})
    StackFile(tmp_path, "broken").write_settings({"maxRemovals": "x"})

    assert register.find_shared_namespace(StackFile(tmp_path, "prod"), CLUSTER) == "platform"
