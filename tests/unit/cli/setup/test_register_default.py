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
def file(tmp_path):
    return StackFile(tmp_path, "prod")


@pytest.fixture
def choose(file, transport):
    """Return the choice of a script, after checking that Enter at a terminal gives the same."""

    def choose(**given):
        chosen = register.choose_namespace(file, transport, Settings(targets=API, **given), None)
        assert at_terminal(file, transport, **given) == (chosen, [])
        return chosen

    return choose


def remove_usual_namespace(api):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")


def test_a_new_stack_gets_the_usual_namespace_if_that_is_new(api, choose):
    remove_usual_namespace(api)

    assert choose() == choose(tunnel_namespace="net") == "pic"


@pytest.mark.parametrize("account", ["up", "watch"])
def test_a_new_stack_follows_the_roles_once_the_cluster_has_them(api, choose, account):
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


def test_a_script_stops_at_a_namespace_that_a_tenant_may_have_made(api, choose):
    api.set_answers(UP, Answer({"subjects": [{"name": "pic-up", "namespace": "platform"}]}))

    with pytest.raises(SettingsError) as raised:
        choose()

    assert says(raised.value, "tenant", "--register-namespace pic")
    assert choose(tenants=Tenants.ONE) == "pic"


def test_a_script_that_may_not_write_in_the_usual_namespace_stops(api, choose):
    allow(api, [False])

    with pytest.raises(SettingsError, match="--register-namespace kube-system"):
        choose()


def test_a_new_stack_joins_the_register_of_a_job(api, choose):
    api.set_answers(register.BINDINGS, Answer({"items": [{"subjects": [{"namespace": "pic"}]}]}))

    assert choose() == "pic"


def test_a_failed_request_chooses_nothing(api, choose):
    api.refuse(UP, 400, "broken")

    with pytest.raises(ClusterError) as raised:
        choose()

    assert says(raised.value, "pic-up-cluster", "broken")


def at_terminal(file, transport, **given):
    """Return the namespace that Enter leads to, and the questions."""
    questions = []

    def press_enter(question):
        questions.append(question)
        return ""

    settings = Settings(targets=API, **given)
    chosen = register.choose_namespace(file, transport, settings, press_enter)
    return chosen, questions


def test_at_a_terminal_pic_asks_about_a_namespace_that_a_tenant_may_have_made(file, transport):
    chosen, (question,) = at_terminal(file, transport)

    assert chosen == "pic"
    assert says(question, "[pic]")


def test_a_register_in_any_other_namespace_is_named_but_is_not_the_default(api, file, transport):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")
    items = [{"metadata": {"namespace": "shop", "name": "pic-lab-0"}}]
    listed = Answer({"kind": "ConfigMapList", "metadata": {}, "items": items})
    api.set_answers(f"{listing.CORE}/configmaps", listed)

    chosen, (question,) = at_terminal(file, transport)

    assert chosen == "pic"
    assert says(question, "shop")


def test_a_user_who_may_create_no_namespace_is_offered_one_that_exists(api, file, transport):
    api.refuse(f"{listing.CORE}/namespaces/pic", 404, "not found")
    allow(api, [True, False])

    assert at_terminal(file, transport)[0] == "kube-system"
    assert register.create_usual_namespace(transport, "pic") == ()


def test_only_readable_stacks_of_this_cluster_choose_the_place(tmp_path, choose):
    StackFile(tmp_path, "lab").write_settings(
        {"clusterId": CLUSTER, "registerNamespace": "platform"}
    )
    StackFile(tmp_path, "far").write_settings({"clusterId": "another", "registerNamespace": "pic"})
    StackFile(tmp_path, "broken").write_settings({"maxRemovals": "x"})

    assert choose() == "platform"
