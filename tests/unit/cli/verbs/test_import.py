"""Tests `pic import` as a command: what it prints, what it needs, and what it never shows."""

import json

import pytest
import yaml

from dev.pangolin_api.profiles import PROFILES, V1_16, V1_17, V1_18, V1_22, label
from dev.pangolin_api.store import ACTIONS
from pic.targets.pangolin_api.importing.organisation import BATCH
from tests.histories import doors
from tests.support.command_line import complains, prints
from tests.support.fakes import run_pic
from tests.support.homelab import CONTROLLER, LAST_APPLIED, OFFICE, WEB, Homelab, commands
from tests.support.json_keys import keys
from tests.support.wording import mask_nice_ids, says

FORMATS = ("text", "json", "yaml")
EVERYTHING = {
    "sso": True,
    "roles": ("Devs",),
    "users": ("bob@example.com",),
    "whitelist": ("eve@example.org",),
    "rules": ("deny path /admin/*",),
    "link": True,
}


@pytest.fixture
def lab(tmp_path):
    made = Homelab(tmp_path)
    mask_nice_ids(made.server.store.nice_ids)
    return made


def ended(result):
    return result.code, result.out, result.err


def mixed(lab):
    """Make one resource for each flaw and outcome. Their names are in the opposite order."""
    lab.install_controller()
    lab.ingress("red/shop", "a")
    lab.resource("a", CONTROLLER, sso=True, roles=("Devs",), password=True)
    lab.resource("b", WEB, WEB | {"port": 81, "path": "/api", "pathMatchType": "prefix"})
    lab.resource("c", WEB, WEB | {"port": 81})
    lab.resource("d", WEB, sso=True, rules=("allow path /hook/*",))
    lab.resource("e", {"ip": "gone.red.svc", "port": 80})
    lab.resource("f", WEB, sso=True, rules=("allow path /*",))


def test_the_verdict_comes_first_then_the_problems_and_last_the_commands(lab):
    mixed(lab)

    result = lab.imported()

    hosts = [it[0] for it in result.out.splitlines() if it[1:].startswith(".example.com")]
    assert hosts == [*"fedcba"]
    assert result.out.startswith("6 resources: 1 open despite a login, 1 forgotten")
    assert [it[:2] for it in commands(result.out)] == [
        ["pic", "import"],
        ["kubectl", "apply"],
        ["pic", "init"],
        ["pic", "up"],
    ]
    assert prints(ended(result), 0, "blueprint", "Flux, Argo CD or Helm", "takeOver=")
    assert [it.name for it in lab.folder.iterdir()] == ["config"]


def test_verbose_has_a_block_for_each_resource(lab):
    mixed(lab)

    assert prints(ended(lab.imported("--verbose")), 0, "who gets in", "not in code", "annotate")


def test_a_host_that_moves_unchanged_has_one_line_and_no_command_has_a_long_one(lab):
    lab.install_controller()
    lab.ingress("red/shop", "shop")
    lab.resource("shop", CONTROLLER)
    for number in range(20):
        lab.resource(f"app{number}", {"ip": f"192.0.2.{number}", "port": 80})

    report, _, steps = lab.imported().out.partition("Before the move:")

    assert len(report.splitlines()) <= 21 + 8
    assert max(map(len, steps.splitlines())) <= 105
    assert lab.move().code == 0
    assert set(lab.proposed().outcomes.values()) == {"managed"}


def test_the_manifests_mark_the_objects_of_the_user(lab):
    mixed(lab)

    text = lab.imported("--output", "yaml").out

    marked = [yaml.safe_load(it) for it in text.split("---\n") if "# YOUR OWN OBJECT" in it]
    assert [it["metadata"]["name"] for it in marked] == ["shop"]
    assert "kubectl delete -f" in text


def test_a_login_that_some_requests_still_meet_is_not_called_open(lab):
    lab.resource("a", WEB, sso=True, rules=("pass path /ghost/*", "allow path /*"))

    entry = lab.proposed()["a"]

    assert (entry["flaws"], entry["outcome"]) == (["login-skipped-by-some"], "stays")


def test_the_json_has_everything(lab):
    mixed(lab)

    document = lab.proposed().document

    assert [(it["flaws"], it["outcome"]) for it in document["resources"]] == [
        (["open"], "stays"),
        (["forgotten"], "stays"),
        (["login-skipped-by-some"], "equal"),
        ([], "stays"),
        ([], "differs"),
        ([], "equal"),
    ]
    assert document["manifests"] == [*yaml.safe_load_all(lab.imported("--output", "yaml").out)]
    named = {it for it in keys(document) if "manifests[]" not in it and "annotations." not in it}
    assert says(sorted(named))


def test_the_printed_command_prints_the_manifests(lab):
    mixed(lab)

    again, *_ = commands(lab.imported("--site", "home").out)

    assert prints(ended(lab.pic(*again[1 : again.index(">")])), 0, "kind: Ingress")


def test_an_empty_organisation_has_no_next_step(lab):
    assert prints(ended(lab.imported()), 0, "0 resources")


@pytest.mark.parametrize("output", ["text", "yaml"])
def test_without_a_cluster_it_lists_who_gets_in_and_proposes_nothing(lab, output):
    mixed(lab)
    lab.environment["KUBECONFIG"] = "missing"

    result = lab.imported("--output", output)

    assert "forgotten" not in result.out
    assert prints(ended(result), 0, "1 open despite a login", "KUBECONFIG")


def test_the_cluster_of_another_stack_counts_as_not_read(lab):
    lab.resource("a", {"ip": "gone.red.svc", "port": 80})
    lab.project(clusterId="99999999-2222-3333-4444-555555555555")

    report = lab.proposed()

    assert report["a"]["flaws"] == []
    assert says(report.document["unread"]["cluster"], "clusterId")


def test_the_commands_name_the_stack_that_the_user_has_named(lab):
    lab.resource("a", WEB)
    lab.project()

    again, _, init, up = commands(lab.imported("--stack", "prod").out)

    assert [it[2:4] for it in (again, init, up)] == [["--stack", "prod"]] * 3
    assert init[4:] == ["--config", "clusterSites=home", "--config", "takeOver=a.example.com"]


def test_it_asks_for_the_url_and_the_organisation(lab):
    assert complains(ended(lab.pic("import")), 2, "--pangolin-url", "--pangolin-org")


def test_a_site_that_does_not_exist_is_refused(lab):
    assert complains(ended(lab.imported("--site", "home,nowhere")), 2, "nowhere", "office")


def test_naming_a_site_does_not_change_the_site_of_a_stack(lab):
    lab.resource("a", WEB | {"siteId": OFFICE})
    lab.project()

    report = lab.proposed("--site", "office")

    assert report.document["settings"] == {"clusterSites": "office", "takeOver": "a.example.com"}
    assert "tunnel-name: Office" in lab.imported("--site", "office", "--output", "yaml").out


def test_the_commands_keep_the_manifests_of_an_earlier_import(lab):
    lab.resource("a", WEB)
    (lab.folder / "import.yaml").write_text("kind: Ingress")
    (lab.folder / "import-2.yaml").touch()

    again, apply, *_ = commands(lab.imported().out)

    assert again[-1] == apply[-1] == "import-2.yaml"


def test_outside_a_project_it_says_that_a_stack_exists_already(lab):
    lab.resource("a", WEB)
    before = lab.imported().out
    lab.resource("b", WEB, columns={"niceId": "pic-prod-0a0a0a0a-7653e4959f8e"})

    assert "stack already" not in before
    assert "stack already" in lab.imported().out


def test_an_unreachable_server_exits_with_5(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    lab = Homelab(tmp_path)
    with lab.server as server:
        server.die("the test stops it")
        flags = "--pangolin-url", server.url, "--pangolin-org", "home"

        result = run_pic(capsys, "import", *flags, PANGOLIN_API_KEY=server.key)

    assert complains(result, 5, server.url)


def test_a_wrong_key_exits_with_5(lab):
    lab.environment["PANGOLIN_API_KEY"] = "wrong.key"

    assert complains(ended(lab.imported()), 5, "PANGOLIN_API_KEY")


def test_a_key_that_may_not_list_resources_exits_with_5(lab):
    lab.server.forbid("listResources")

    assert complains(ended(lab.imported()), 5, "listResources")


@pytest.mark.parametrize(
    ("version", "action", "outcome"),
    [
        *(
            (V1_22, it, "stays")
            for it in (
                *("listOrgDomains", "listSites", "getResource", "listTargets", "listRoles"),
                *("listUsers", "listResourceUsers", "getResourcePolicy"),
            )
        ),
        *(
            (V1_18, it, "stays")
            for it in ("listResourceRules", "listResourceRoles", "getResourceWhitelist")
        ),
        # pic changes neither share links nor private resources.
        (V1_22, "listAccessTokens", "equal"),
        (V1_22, "listSiteResources", "equal"),
    ],
)
def test_a_missing_action_is_named_and_proves_nothing(tmp_path, version, action, outcome):
    lab = Homelab(tmp_path, version)
    lab.resource("a", WEB, **EVERYTHING)
    lab.server.forbid(action)

    verdict, *rest = lab.imported().out.splitlines()

    assert verdict.endswith("not read")
    assert f"permission {action}." in "".join(rest)
    assert lab.proposed()["a"]["outcome"] == outcome


@pytest.mark.parametrize("version", [V1_17, *PROFILES], ids=label)
def test_each_version_is_read_by_a_key_that_may_only_read(tmp_path, version):
    lab = Homelab(tmp_path, version)
    lab.resource("a", WEB, **EVERYTHING)
    lab.resource("tcp:15432", WEB | {"port": 5432})
    lab.server.forbid(*(it for it in ACTIONS if not it.startswith(("list", "get"))))

    report = lab.proposed()

    assert report.outcomes == {"a.example.com": "equal", "tcp:15432": "equal"}
    assert report.document["unread"] == {}


def test_a_version_that_is_too_old_exits_with_5(tmp_path):
    assert complains(ended(Homelab(tmp_path, V1_16).imported()), 5, "1.17")


def test_a_resource_that_is_deleted_meanwhile_is_left_out(lab):
    lab.resource("a", WEB)
    gone = lab.resource("b", WEB)["resourceId"]

    def delete(moment):
        if "/sites" in moment.after.path and gone in lab.server.store.resources:
            lab.server.store.delete_resource(gone)

    lab.server.watch = delete

    assert lab.proposed().outcomes == {"a.example.com": "equal"}


@pytest.mark.parametrize("output", FORMATS)
def test_no_output_has_a_header_a_token_or_a_password(lab, output):
    value, headers = "top-secret", [{"name": "X-Team", "value": "top-secret"}]
    check = {"hcEnabled": True, "hcHostname": "web", "hcPort": 80, "hcHeaders": headers}
    columns = dict.fromkeys(("headers", "responseHeaders"), json.dumps(headers))
    lab.resource("a", WEB | check, columns=columns, password=True, basic=True, link=True)
    for link in lab.server.store.links.values():
        link["accessToken"] = value
    lab.install_controller()
    snippet = {"nginx.ingress.kubernetes.io/configuration-snippet": f"set $team {value};"}
    lab.ingress("red/b", "b")["metadata"]["annotations"] |= {LAST_APPLIED: value, **snippet}
    lab.ingress("red/c", "c")["metadata"]["annotations"] |= {LAST_APPLIED: value}
    lab.resource("b", CONTROLLER)
    lab.resource("c", CONTROLLER)

    result = lab.imported("--output", output, "--verbose")

    assert "a.example.com,b.example.com,c.example.com" in result.out
    secrets = value, doors.secret("password", doors.HAND), lab.server.key, "token-of-target"
    assert [it for it in secrets if it in result.out + result.err] == []
    assert not any("blueprint" in it.path for it in lab.server.log)


HOSTILE = [
    *("y", "no", "1e3", "0x1F", "~", "null", "- a", "a: b", "a #b", "*a", "!!python/none", "a, b"),
    *("it's", 'say "a"', "$(id)", "`id`; id", "a\\b", "Büro", "{{ a }}", "[a]", " a "),
    *("a\x1b[2Jb", "a\nkind: Secret", "a\u202eb", "a\u2028b", "a\x85b"),
]


@pytest.mark.parametrize("name", HOSTILE, ids=ascii)
def test_a_name_from_pangolin_stays_text(lab, name):
    store = lab.server.store
    store.roles[doors.DEVS]["name"] = store.sites[1]["name"] = name
    lab.resource("a", WEB, sso=True, roles=("Devs",), columns={"name": name, "niceId": name})
    lab.resource("b", WEB)

    text, document, manifests = (lab.imported("--output", it).out for it in FORMATS)

    assert all(line.isprintable() for it in (text, document, manifests) for line in it.split("\n"))
    assert len(commands(text)) == len(commands(manifests)) == 4
    report = json.loads(document)
    assert report["manifests"] == [*yaml.safe_load_all(manifests)]
    assert name in [it["name"] for it in report["resources"]]


@pytest.mark.parametrize("name", ["a, b", 'say "a"', "a #b", "y", "Büro"], ids=ascii)
def test_a_role_with_an_odd_name_keeps_its_access(lab, name):
    lab.server.store.roles[doors.DEVS]["name"] = name
    row = lab.resource("a", WEB, sso=True, roles=("Devs",))

    assert lab.move().code == 0

    assert row["niceId"].startswith("pic-")
    assert doors.DEVS in lab.server.store.in_force(row["resourceId"]).roles


def test_a_shell_reads_the_name_of_a_site_as_one_word(lab):
    name = lab.server.store.sites[1]["niceId"] = "$(id) 'a' `id`;"
    lab.resource("a", WEB)

    _, _, init, _ = commands(lab.imported().out)

    assert f"defaultTunnel={name}" in init


@pytest.mark.slow
def test_a_large_organisation_shows_progress_on_standard_error(lab):
    for number in range(BATCH + 1):
        lab.resource(f"app{number}", WEB)

    result = lab.imported("--output", "json")

    assert len(json.loads(result.out)["manifests"]) == BATCH + 1
    assert says(result.err, f"{BATCH} of {BATCH + 1}")
    assert lab.imported("--quiet").err == ""


def test_the_address_of_the_dashboard_leads_to_the_api(lab):
    lab.resource("shop", {"ip": "192.0.2.1", "port": 80})
    lab.server.has_api_host = False

    result = lab.imported()

    assert (result.code, lab.server.writes) == (0, [])
    assert "/api/v1/integration" in result.out.partition("pic init")[2]
