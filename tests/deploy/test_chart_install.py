"""Checks with the real helm what the chart derives from Pangolin's address and the settings."""

import json

import pytest

from dev.manual.watch_permissions import watch_permissions
from pic.cli import main
from pic.cli.setup import newt
from pic.core import pod_wording
from pic.core.pod_wording import Chart, Pod
from pic.model.operators import FAILURE
from pic.settings.chart_values import derive_settings
from pic.settings.parse import parse
from pic.targets.registry import list_up_permissions
from tests.support.helm import (
    CHART,
    HelmError,
    by_name,
    helm,
    needs_helm,
    pod_of,
    render,
    try_install,
)

pytestmark = [pytest.mark.slow, needs_helm]
URL = "https://pangolin.example.com"
PANGOLIN = {"url": URL, "apiUrl": "https://api.example.com", "org": "acme"}
CLOUD = "https://app.pangolin.net"
CRONJOB = "CronJob/pic/pic-up"
WATCHER, NEWT = "Deployment/pic/pic-watch", "Deployment/pic/newt-pic"
OPERATOR = {"tunnelNamespace": "tunnels"}
PIHOLE = {"piholeUrl": "http://pi.hole:8081", "piholeTargetIp": "192.0.2.1"}
OF_OWN_STACK = (
    "ConfigMap/pic/pic-setup",
    "ConfigMap/pic/pic-backend",
    "PersistentVolumeClaim/pic/pic-state",
    "Role/pic/pic-setup",
    "RoleBinding/pic/pic-setup",
)


def install(**values):
    return render({"pangolin": PANGOLIN, **values})


def setup_of(objects):
    return json.loads(objects["ConfigMap/pic/pic-setup"]["data"]["setup.json"])


def rules_in(objects, namespace):
    """Return the rules that the bindings grant in a namespace; the empty one stands for all."""
    for it in objects.values():
        if "roleRef" in it and it["metadata"].get("namespace", namespace) == namespace:
            kind, name = it["roleRef"]["kind"], it["roleRef"]["name"]
            yield from objects[f"{kind}/{'pic' if kind == 'Role' else ''}/{name}"]["rules"]


def ports_of(objects, name):
    (rule,) = objects[f"NetworkPolicy/pic/pic-{name}"]["spec"]["egress"]
    return [it["port"] for it in rule["ports"]]


def secret_files(pod):
    """Return the Secret and the entry behind each variable that names a mounted file."""
    (container,) = pod["containers"]
    secrets = {it["name"]: it["secret"] for it in pod["volumes"] if "secret" in it}
    files = {}
    for mount in container["volumeMounts"]:
        if secret := secrets.get(mount["name"]):
            assert "subPath" not in mount, "Kubernetes would not update the file"
            (item,) = secret["items"]
            files[f"{mount['mountPath']}/{item['path']}"] = (secret["secretName"], item["key"])
    return {it["name"]: files[it["value"]] for it in container["env"] if "_FILE" in it["name"]}


def lacking_permissions(objects):
    parsed, _ = parse(setup_of(objects)["settings"], {})
    return [
        str(it)
        for it in (*list_up_permissions(parsed), *watch_permissions(parsed, "pic"))
        if not any(
            it.group in rule["apiGroups"]
            and it.resource in rule["resources"]
            and it.verb in rule["verbs"]
            for rule in rules_in(objects, it.namespace)
        )
    ]


def advice_in(workload):
    variables = {it["name"]: it.get("value") for it in pod_of(workload)["containers"][0]["env"]}
    return pod_wording.make_inherited_renderer(variables)


@pytest.mark.parametrize(
    "values",
    [
        {},
        {"site": {"count": 2}, "pihole": {"enabled": True}},
        {"pangolin": {**PANGOLIN, "url": CLOUD}},
        {"site": {"name": "Home Lab", "create": False}},
        {"pangolin": {**PANGOLIN, "url": "https://Pangolin.example.com:8443/"}},
        {"pihole": {"enabled": True}, "settings": {"targets": ["pangolin-api"], "maxRemovals": 0}},
        {"settings": {"defaultLogin": True, "ingressStatus": "off"}},
    ],
)
def test_a_review_derives_the_same_settings_as_the_chart(values):
    real = setup_of(install(**values))["settings"]
    del real["registerNamespace"], real["lockTimeout"]
    assert parse(derive_settings({"pangolin": PANGOLIN, **values}), {}) == parse(real, {})


def test_the_pod_knows_the_objects_that_its_advice_names():
    objects = install(site={"count": 2}, pangolinApi={"secret": "key"})

    chart = Chart("pic", "key", ("pic", "pic-2"), "deployment/pic-watch", "pic-pihole", "pic-state")
    assert advice_in(objects[WATCHER]) == Pod(watcher="pic", chart=chart, has_key_file=True)
    assert advice_in(render({})[WATCHER]) == Pod(watcher="pic")


def test_a_pod_that_takes_no_approvals_does_not_advise_them():
    silent = install(pod={"extraArgs": ["--no-publish"]})[WATCHER]
    cronjob = install(mode="cronjob")["CronJob/pic/pic-up"]

    assert [advice_in(it).watcher for it in (silent, cronjob)] == ["", ""]


def test_three_values_add_volume_site_newt_class_and_status():
    before, objects = render({}), install()

    assert objects.keys() - before.keys() == {
        NEWT,
        "ConfigMap/pic/pic-setup",
        "ConfigMap/pic/pic-backend",
        "PersistentVolumeClaim/pic/pic-state",
        "IngressClass//pangolin",
        "NetworkPolicy/pic/pic-pangolin-api",
        *(f"{it}/pic/pic-setup" for it in ("Role", "RoleBinding")),
        *(f"{it}//pic-ingress-status" for it in ("ClusterRole", "ClusterRoleBinding")),
    }
    settings, _ = parse(setup_of(objects)["settings"], {})
    assert (settings.default_tunnel, settings.ingress_status) == ("pic", "pangolin.example.com")
    assert (settings.pangolin_url, settings.register_namespace) == (PANGOLIN["apiUrl"], "pic")
    # Argo CD renders the chart again and again, so nothing in it may be random.
    assert objects == install()


@pytest.mark.parametrize("workload", [WATCHER, "CronJob/pic/pic-up"])
def test_the_pod_writes_its_stack_first_and_needs_only_the_key(workload):
    pod = pod_of(install(mode="watch" if workload == WATCHER else "cronjob")[workload])

    (setup,), (container,) = pod["initContainers"], pod["containers"]
    assert (
        main.build_parser(setup["args"]).parse_args(setup["args"]).from_chart.name == "setup.json"
    )
    assert {"name": "stacks", "mountPath": "/app/stacks"} in setup["volumeMounts"]
    assert setup["volumeMounts"] == container["volumeMounts"]
    sources = [it.get("valueFrom", {}).get("secretKeyRef") for it in container["env"]]
    assert [it for it in sources if it and not it.get("optional")] == []
    assert secret_files(pod) == {"PANGOLIN_API_KEY_FILE": ("pic-pangolin", "key")}


@pytest.mark.parametrize(
    "settings",
    [
        {},
        {"namespaces": ["shop"], "readSecrets": True},
        {"ingressClasses": ["edge", "edge-*", ""]},
        {"sources": ["ingress", "httproute"], "gateways": ["edge/*"]},
        {
            "gateways": [{"gateway": "edge/public", "target": "gateway"}],
            "sources": ["httproute"],
            "tenants": "one",
        },
        {"controllers": [{"class": "traefik", "service": "edge/traefik:443"}], "tenants": "one"},
        {"targets": ["pangolin-api", "pihole"], "piholeTargetIp": "192.0.2.1"},
    ],
    ids=lambda it: next(iter(it), "none"),
)
def test_the_roles_follow_from_the_settings(settings):
    assert lacking_permissions(install(settings=settings)) == []


@pytest.mark.parametrize(
    ("values", "targets"),
    [
        ({"settings": {**OPERATOR, "defaultTunnel": "home"}}, ["pangolin"]),
        ({"settings": {**OPERATOR, "tunnelNamespaces": ["edge", "."]}}, ["pangolin"]),
        (
            {"settings": {**OPERATOR, "tunnelNamespaces": "edge, .", "namespaces": ["shop"]}},
            ["pangolin"],
        ),
        ({"settings": {"targets": ["pangolin"]}}, ["pangolin"]),
        ({"settings": {**OPERATOR, **PIHOLE}}, ["pangolin", "pihole"]),
        ({"settings": PIHOLE}, ["pihole"]),
        ({"settings": {**PIHOLE, "targets": ["pihole"]}}, ["pihole"]),
        ({"settings": {"piholeTargetIp": "192.0.2.1"}, "pihole": {"enabled": True}}, ["pihole"]),
    ],
)
def test_without_an_address_the_settings_choose_the_targets(values, targets):
    objects = render(values)

    setup = setup_of(objects)
    real = {"targets": targets, **values["settings"]}
    assert setup == {
        "settings": {**real, "registerNamespace": "pic", "lockTimeout": "10s"},
        "endpoint": "",
        "sites": [],
        "keySecret": "",
    }
    if targets == ["pihole"] and "targets" not in values["settings"]:
        # The file alone cannot show that no address is passed with --set.
        assert derive_settings(values)["targets"] == ["pangolin-api", "pihole"]
    else:
        assert derive_settings(values) == real
    assert lacking_permissions(objects) == []


def test_an_operator_gets_a_volume_a_class_and_only_its_own_tunnels():
    before, objects = render({}), render({"settings": OPERATOR})

    assert objects.keys() - before.keys() == {
        *OF_OWN_STACK,
        "IngressClass//pangolin",
        "RoleBinding/tunnels/pic-watch-tunnels",
    }
    assert before.keys() - objects.keys() == {"ClusterRoleBinding//pic-watch-tunnels"}
    assert secret_files(pod_of(objects[WATCHER])) == {}


def test_pihole_alone_gets_its_port_and_its_password_and_nothing_of_pangolin():
    before, objects = render({}), render({"settings": PIHOLE})

    assert objects.keys() - before.keys() == {
        *OF_OWN_STACK,
        "NetworkPolicy/pic/pic-pihole",
        *(f"{it}//pic-pihole" for it in ("ClusterRole", "ClusterRoleBinding")),
    }
    assert "pangolin" not in json.dumps(objects).lower()
    assert ports_of(objects, "pihole") == [8081]
    files = secret_files(pod_of(objects[WATCHER]))
    assert files == {"PIHOLE_PASSWORD_FILE": ("pic-pihole", "password")}


def test_the_account_reads_no_secret_but_those_of_its_newts():
    objects = install(site={"name": "edge", "count": 2}, settings={"namespaces": ["shop"]})

    granted = [
        (it["verbs"], it.get("resourceNames"))
        for it in rules_in(objects, "pic")
        if "secrets" in it["resources"]
    ]
    assert granted == [(["create"], None), (["get", "patch"], ["newt-edge", "newt-edge-2"])]
    assert not any("ingresses" in it["resources"] for it in rules_in(objects, "blog"))
    assert setup_of(objects)["settings"]["defaultTunnel"] == "edge,edge-2"
    assert {"Deployment/pic/newt-edge", "Deployment/pic/newt-edge-2"} < objects.keys()


def test_ports_and_classes_follow_from_the_values():
    objects = install(
        pangolin={**PANGOLIN, "apiUrl": "http://[2001:db8::1]:3003/v1"},
        pihole={"enabled": True},
        settings={"piholeUrl": "http://pi.hole:8081", "ingressClasses": ["edge", "edge-*", ""]},
    )

    assert (ports_of(objects, "pangolin-api"), ports_of(objects, "pihole")) == ([443, 3003], [8081])
    assert [it for it in objects if it.startswith("IngressClass")] == ["IngressClass//edge"]
    assert setup_of(objects)["settings"]["targets"] == ["pangolin-api", "pihole"]
    assert "PIHOLE_URL" not in json.dumps(objects[WATCHER])


def test_each_default_can_be_turned_off():
    objects = install(
        site={"create": False, "name": "Home"},
        state={"url": "s3://states"},
        settings={"ingressStatus": False},
        ingressClasses=[],
    )

    kinds = ("Deployment/pic/newt", "Persistent", "IngressClass", "ClusterRole//pic-ingress")
    assert [it for it in objects if it.startswith(kinds)] == []
    assert not any("secrets" in it["resources"] for it in rules_in(objects, "pic"))
    assert setup_of(objects)["sites"] == []
    # A pipeline may share that backend, so a lock may well be in use.
    assert "lockTimeout" not in setup_of(objects)["settings"]


def test_a_changed_setting_restarts_the_watcher_and_leaves_the_tunnel_up():
    before, after = install(), install(settings={"tenants": "one"})

    assert before[WATCHER]["spec"]["template"] != after[WATCHER]["spec"]["template"]
    assert before[NEWT] == after[NEWT]


def test_the_chart_runs_the_newt_of_pic_site_outside_the_network_policies():
    objects = install(pangolin={**PANGOLIN, "url": f"{URL}/"})

    assert objects[NEWT] == newt.build_deployment("pic", "pic", URL)
    labels = objects[NEWT]["spec"]["template"]["metadata"]["labels"]
    for policy in (it for it in objects.values() if it["kind"] == "NetworkPolicy"):
        assert not policy["spec"]["podSelector"]["matchLabels"].items() <= labels.items()


def test_a_private_authority_reaches_both_pods_and_ssh_stays_off():
    ca = "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"
    variables = {"LOG_LEVEL": "DEBUG"}
    objects = install(pangolin={**PANGOLIN, "ca": ca}, newt={"env": variables})

    (container,) = pod_of(objects[NEWT])["containers"]
    values = {it["name"]: it.get("value") for it in container["env"]}
    assert objects["ConfigMap/pic/pic-setup"]["data"]["ca.crt"] == ca
    assert values["SSL_CERT_FILE"] == setup_of(objects)["settings"]["pangolinCa"]
    assert (values["LOG_LEVEL"], values["DISABLE_SSH"]) == ("DEBUG", "true")


def test_a_variable_of_newt_need_not_be_a_text():
    source = {"secretKeyRef": {"name": "proxy", "key": "url"}}
    given = {"HTTPS_PROXY": {"valueFrom": source}, "MTU": 1280, "BIG": 10**7, "QUIET": True}

    (container,) = pod_of(install(newt={"env": given})[NEWT])["containers"]

    variables = {it.pop("name"): it for it in container["env"]}
    assert [variables[name] for name in given] == [
        {"valueFrom": source},
        *({"value": it} for it in ("1280", "10000000", "true")),
    ]


@pytest.mark.parametrize(
    ("values", "warning"),
    [
        ({"pangolin": PANGOLIN}, "the image pic:"),
        ({"pangolin": {**PANGOLIN, "apiUrl": PANGOLIN["url"]}}, "pangolin.apiUrl is"),
    ],
)
def test_the_notes_warn_of_a_value_that_hardly_works(values, warning):
    good = {"pangolin": PANGOLIN, "image": {"repository": "images.example/pic"}}

    assert f"WARNING: {warning}" in try_install(values)[1]
    assert "WARNING" not in try_install(good)[1]


def test_the_variables_of_the_user_win_unless_newt_could_not_write_there():
    own = {"DISABLE_SSH": "false", "PANGOLIN_ENDPOINT": "http://pangolin:3000", "LOG_LEVEL": "WARN"}
    values = {"pangolin": PANGOLIN, "newt": {"env": {**own, "HEALTH_FILE": "/healthy"}}}

    manifest, notes = try_install(values)

    (container,) = pod_of(by_name(manifest)[NEWT])["containers"]
    variables = {it["name"]: it.get("value") for it in container["env"]}
    assert own.items() <= variables.items()
    assert "HEALTH_FILE in newt.env has no effect" in notes
    for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
        assert container[probe]["exec"]["command"] == ["test", "-f", variables["HEALTH_FILE"]]


def test_a_cronjob_gets_its_setup_at_once_under_a_name_that_follows_the_values():
    def job(**values):
        objects = install(mode="cronjob", **values)
        (found,) = (it for it in objects.values() if it["kind"] == "Job")
        assert pod_of(found)["containers"] == pod_of(objects[CRONJOB])["initContainers"]
        return found["metadata"]["name"]

    assert job() == job()
    assert len({job(), job(image={"tag": "2"}), job(settings={"adopt": True})}) == 3


@pytest.mark.parametrize(
    "values",
    [
        {"pangolin": PANGOLIN, "site": {"count": 2}, "mode": "cronjob"},
        {"watch": {"replicas": 2}},
        {"mode": "operator", "operator": {"repository": "r"}, "state": {"url": "s3://states"}},
    ],
)
def test_the_usual_values_reach_every_pod(values):
    fields = {"priorityClassName": "high", "hostAliases": [{"ip": "192.0.2.1", "hostnames": ["a"]}]}
    nodes = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": []}}
    shared = {"image": {"pullPolicy": "Never"}}
    pod = {**fields, "affinity": nodes, "annotations": {"team": "edge"}}
    if "pangolin" in values:
        shared["newt"] = {**shared, "annotations": pod["annotations"]}

    objects = render({**values, **shared, "pod": pod})

    templates = [*pod_templates(objects)]
    assert templates
    for template in templates:
        spec = template["spec"]
        assert (template["metadata"]["annotations"], spec | fields) == (pod["annotations"], spec)
        assert nodes.items() <= spec["affinity"].items()
        containers = [*spec.get("initContainers", ()), *spec["containers"]]
        assert {it["imagePullPolicy"] for it in containers if "image" in it} == {"Never"}


def pod_templates(objects):
    for it in objects.values():
        if it["kind"] == "Stack":
            yield it["spec"]["workspaceTemplate"]["spec"]["podTemplate"]
        elif it["kind"] == "CronJob":
            yield it["spec"]["jobTemplate"]["spec"]["template"]
        elif it["kind"] in ("Deployment", "Job"):
            yield it["spec"]["template"]


def test_the_dashboard_of_pangolin_cloud_is_not_the_address_of_a_host():
    objects = install(pangolin={**PANGOLIN, "url": CLOUD})

    assert "ingressStatus" not in setup_of(objects)["settings"]


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"settings": {"tenant": "one"}}, "tenant.*not allowed"),
        ({"settings": {"tenant": "one"}}, "one of.*tenants"),
        ({"settings": {"targets": ["pihole"]}}, "targets"),
        ({"pangolin": {**PANGOLIN, "url": "pangolin.example.com"}}, "pangolin/url"),
        ({"pangolin": {**PANGOLIN, "apiUrl": "https://me:x@api.example.com"}}, "pangolin/apiUrl"),
        ({"pangolin": {"url": URL}}, "also needs pangolin.org"),
        ({"pangolin": {**PANGOLIN, "url": ""}}, "need pangolin.url"),
        ({"pangolin": {}, "settings": {"tenants": "one"}}, "url.*tunnelNamespace.*piholeUrl"),
        ({"pangolin": {}, "settings": {"targets": ["pangolin-api"]}}, "need pangolin.url"),
        ({"pangolin": {}, "settings": PIHOLE, "mode": "pipeline"}, "watch or cronjob"),
        ({"settings": {"defaultTunnel": "home"}}, "set site.name"),
        ({"mode": "pipeline"}, "watch or cronjob"),
        ({"stackFile": "config: {}"}, "move the settings"),
        ({"site": {"name": "My Site"}}, "cannot create a site"),
        ({"site": {"count": 3}}, "count"),
        ({"newt": {"env": {"NEWT_SECRET": "x"}}}, "NEWT_SECRET"),
        ({"newt": {"env": {"DNS": ["1.1.1.1"]}}}, "DNS"),
        ({"newt": {"env": {"DNS": {"secretKeyRef": {"name": "a", "key": "b"}}}}}, "valueFrom"),
        ({"watch": {"replicas": 2}}, "only one watcher"),
    ],
)
def test_wrong_values_are_refused_with_the_reason(values, message):
    with pytest.raises(HelmError, match=message):
        install(**values)


def test_only_a_new_install_is_refused_in_the_namespace_default():
    words = ("template", "pic", CHART, "--namespace=default")

    assert "kind: Deployment" in helm(*words)
    with pytest.raises(HelmError, match="namespace default"):
        helm(*words, values={"pangolin": PANGOLIN})


@pytest.mark.parametrize(
    ("values", "warns"),
    [({"pangolin": PANGOLIN}, False), ({"settings": {"tunnelNamespace": "edge"}}, True)],
)
def test_the_notes_first_warn_of_an_operator_in_the_words_of_pic(values, warns):
    printed = helm("install", "pic", CHART, "--namespace=pic", "--dry-run=client", values=values)

    assert (FAILURE in printed.partition("NOTES:\n")[2].splitlines()[0]) == warns


def test_the_url_of_the_dashboard_leads_to_the_api():
    objects = install(pangolin={"url": "https://pangolin.example.com:8443/", "org": "acme"})

    api_url = "https://pangolin.example.com:8443/api/v1/integration"
    assert setup_of(objects)["settings"]["pangolinUrl"] == api_url
    [egress] = objects["NetworkPolicy/pic/pic-pangolin-api"]["spec"]["egress"]
    assert [port["port"] for port in egress["ports"]] == [8443]
