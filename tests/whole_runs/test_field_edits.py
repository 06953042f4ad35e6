"""The plan finds an edit of each field that pic sets. No refresh would make up for a miss."""

import json

from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.provider.resource import SCHEMA
from tests.histories import objects
from tests.support.field_edits import (
    DOOR,
    EDITS,
    PORT_POLICY,
    add_backend,
    list_right_outcomes,
    make_edits,
)
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host
from tests.support.rebuilding import new_lab

# pic's notes to its provider, which Pangolin never sees.
NOTES = {"object", "repairs", "unread", "keepsLocks", "endsBlock", "endsBarrier", "wasPrivate"}
NOTES |= {"lost"}
# Only a create attaches labels, and they are the dashboard's from then on.
NOTES |= {"labelIds"}
# The dashboard can change the first two only with the host, and the third not at all. An edit of
# the marker takes the resource away from pic.
WITHOUT_AN_EDIT = {"domainId", "subdomain", "private", "niceId"}


def list_properties(schemas, prefix=""):
    """Yield the path of each property of the provider. A rule is edited only as a whole."""
    for name, schema in schemas.items():
        reference = schema.get("items", schema).get("$ref", "").removeprefix("#/types/")
        if reference and name != "rules":
            yield from list_properties(SCHEMA["types"][reference]["properties"], f"{prefix}{name}.")
        else:
            yield prefix + name


def apply_host(lab, word):
    """Apply the source of a host, and return the name of the host."""
    case, host = EDITS[word], f"{word}.example.com"
    if case.port:
        lab.site.put("Service", "red", word, objects.ports({"tcp-ports": f"{case.port}:5432"}))
        return f"tcp:{case.port}"
    if case.modifier:
        body = objects.route("a", {}, 80)
        body["spec"]["parentRefs"] = [{"name": "direct", "namespace": "edge"}]
        body["spec"]["hostnames"] = [host]
        change = {f"{case.modifier.lower()}HeaderModifier": {"set": [{"name": "A", "value": "b"}]}}
        body["spec"]["rules"][0]["filters"] = [{"type": f"{case.modifier}HeaderModifier", **change}]
    else:
        body = objects.ingress("a", case.annotations, 80)
        [rule] = body["spec"]["rules"]
        rule["host"] = host
        rule["http"]["paths"][0]["path"] = case.path
    lab.site.put(body["kind"], "red", word, body)
    return host


def test_each_property_of_the_provider_has_an_edit():
    properties = set(list_properties(SCHEMA["resources"][PUBLIC_TYPE]["inputProperties"]))

    assert properties - {case.field for case in EDITS.values()} == NOTES | WITHOUT_AN_EDIT


def test_the_plan_names_each_edit_and_the_run_repairs_or_holds_it():
    with new_lab() as lab:
        lab.settings |= {"targets": ["pangolin-api"], "portPolicy": {"red": PORT_POLICY}}
        lab.site.put("Secret", "red", DOOR, objects.secret("red", "first"))
        words = {apply_host(lab, word): word for word in EDITS}
        assert lab.up().code == 0
        judge_edits = make_edits(lab.server.store, EDITS)
        lab.site.pause(hours=25)  # then a run reads all of each host

        plan = json.loads(lab.pic("diff", "--output", "json").out)
        result = lab.up()

        named = {
            words[update["host"]]: " ".join(field["path"] for field in update["fields"])
            for update in plan["updated"]
        }
        repaired = {word for word, case in EDITS.items() if case.named}
        assert named.keys() == repaired
        assert {
            word: named[word] for word in repaired if EDITS[word].named not in named[word]
        } == {}
        assert {words[host] for host in result.held} == EDITS.keys() - repaired
        assert judge_edits() == list_right_outcomes(EDITS)
        assert lab.up("--full").report["changed"] == {}


def test_a_kept_host_keeps_its_visitors_and_its_edited_backends():
    with new_host() as host:
        host.deploy(sso_roles="Ops")
        host.deploy(sso_roles="Ops", **UNRELATED_MISTAKE)
        store, number = host.server.store, host.lab.ids[HOST]
        for edit in (EDITS["whole-priority"].edit, add_backend(enabled=False)):
            edit(store, store.resources[number])
        host.site.pause(hours=25)

        plan = json.loads(host.ask("diff", "--output", "json").out)
        host.lab.up("--full")

        assert plan["updated"] == []
        assert store.targets_of(number)[0]["priority"] == 999
        assert host.admitted == {"ops"}
