"""Tests that the accounts of deploy/roles suffice, and that pic needs each of their verbs."""

import json
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from datetime import UTC, datetime
from itertools import count

import pytest

from pic.cli.doctor import DoctorContext, cluster
from pic.cli.doctor.project import CheckedStack
from pic.model.notices import Level
from pic.settings.parse import Settings
from tests.engine.stage import PicRun, Stage
from tests.support.accounts import Account, Grant, grants, open_account
from tests.support.facts import mention_each, mentions

pytestmark = pytest.mark.weekly

PREVIEW, UP = grants("preview"), grants("up")
WATCHED = re.compile(
    r'apiserver_request_total\{code="200",.*resource="pangolinresources",scope="namespace",.*'
    r'verb="WATCH",.*\} (\d+)'
)
REFUSED = re.compile(r'"\S+" is forbidden: User "\S+" cannot (\w+) resource "(\w+)"')

Granting = Callable[[list[Grant]], Account]


@pytest.fixture
def granting(stage: Stage) -> Iterator[Granting]:
    """Provide a function that creates an account with some grants in the namespace."""
    with ExitStack() as accounts:
        yield lambda granted: accounts.enter_context(
            open_account(stage.plane, stage.cluster.api, stage.name, granted)
        )


def less(granted: list[Grant], *without: str) -> list[Grant]:
    """Return grants without some, which are named like `get-configmaps`."""
    assert set(without) <= set(map(str, granted))
    return [grant for grant in granted if str(grant) not in without]


def run(stage: Stage, account: Account, *words: str) -> PicRun:
    return stage.pic(*words, **account.environment)


def test_the_accounts_up_and_preview_suffice_for_the_whole_life_of_a_stack(stage, granting):
    account, reader = granting(UP), granting(PREVIEW)
    stage.ingress("web", "www", "old")

    assert run(stage, account, "up").code == 0
    assert set(stage.identities()) == {stage.host("www"), stage.host("old")}
    assert [reason for _, reason, _ in stage.events()] == ["Created", "Created"]

    stage.ingress("web", "www", paths=["/", "/api"])
    assert {grant.verb for grant in PREVIEW} == {"get", "list"}
    assert set(PREVIEW) < set(UP)
    assert run(stage, reader, "preview").code == 0
    for verb in ("snapshot", "drift"):
        own, admins = run(stage, reader, verb), stage.pic(verb)
        assert (own.code, without_time(own.out)) == (0, without_time(admins.out)), verb

    before = watches(stage)
    changed = run(stage, account, "up")
    assert (changed.code, changed.err, set(stage.identities())) == (0, "", {stage.host("www")})
    assert watches(stage) > before, "the plugin watches the object go"
    assert [reason for _, reason, _ in stage.events()] == [*["Created"] * 2, "Deleted", "Updated"]
    assert run(stage, account, "status").code == 6  # there is no operator that makes objects ready

    # The destroy has to import what it deletes.
    stage.lose_state()
    refused = run(stage, account, "destroy")
    (digest,) = re.findall(r"--acknowledge (\w+)", refused.err)
    assert (refused.code, run(stage, account, "destroy", "--acknowledge", digest).code) == (3, 0)
    assert stage.identities() == {}


def without_time(text: str) -> str:
    """Return an output without the time of a snapshot."""
    return re.sub(r'"now": "[^"]+"', "", text)


def watches(stage: Stage) -> int:
    """Return how many watches of PangolinResources the API server has allowed."""
    metrics = stage.plane.kubectl("get", "--raw", "/metrics")
    return sum(int(match[1]) for match in WATCHED.finditer(metrics))


def test_without_the_verb_for_the_register_pic_says_that_it_remembers_nothing(stage, granting):
    account = granting(less(PREVIEW, "list-configmaps"))
    stage.ingress("web", "www")

    answer = run(stage, account, "diff", "--output", "json")

    assert (answer.code, answer.err) == (0, "")
    [notice] = (it for it in json.loads(answer.out)["notices"] if it["reason"] == "RegisterMissing")
    assert notice["level"] == Level.WARNING
    assert mentions(notice["message"], "ConfigMaps", stage.name, "docs/permissions.md")


def test_a_register_that_pic_may_not_list_stays_as_it_is_in_every_run(stage, granting):
    login, block = ({f"pangolin.ingress.k8s.io/{it}": "true"} for it in ("sso", "block-access"))
    stage.ingress("web", "www")
    stage.ingress("admin", "admin", annotations=login)
    assert stage.pic("up").code == 0
    # The register is newer than the state's copy, as after a killed run.
    older = stage.state_file.read_text()
    stage.ingress("web", "www", annotations=login)
    assert stage.pic("up").code == 0
    stage.state_file.write_text(older)
    register = stage.cluster.all("ConfigMap", stage.name)
    stage.delete_ingress("admin")
    stage.ingress("admin", "admin")
    stage.ingress("web", "www", "new", annotations=login | block)

    answer = run(stage, granting([it for it in UP if it.resource != "configmaps"]), "up")
    assert (answer.code, [it["host"] for it in answer.report["held"]]) == (8, [stage.host("admin")])
    assert mentions(answer.err, "list ConfigMaps", stage.name)
    assert stage.object("www")["spec"]["httpConfig"]["blockAccess"]

    may_delete = granting(less(UP, "list-configmaps"))
    assert run(stage, may_delete, "up", "--full").code == 8
    assert stage.up(**may_delete.environment).code == 0
    (digest,) = re.findall(r"--acknowledge (\w+)", run(stage, may_delete, "destroy").err)
    assert run(stage, may_delete, "destroy", "--acknowledge", digest).code == 3
    destroy = ("destroy", "--yes", "--skip-preview", "--run-program")
    assert mentions(stage.pulumi(*destroy, **may_delete.environment).printed, "list ConfigMaps")
    assert stage.cluster.all("ConfigMap", stage.name) == register

    assert stage.pic("up").code == 8
    assert any(stage.host("new") in it["data"] for it in stage.cluster.all("ConfigMap", stage.name))


def test_the_doctor_misses_each_verb_of_the_account_up(stage, granting):
    account = granting([])
    settings = Settings(namespaces=(stage.name,), tunnel_namespace=stage.name)
    context = DoctorContext(
        stage.workspace.path, stage.name, (), account.environment, "here", datetime.now(UTC)
    )

    findings = cluster.examine(context, CheckedStack(stage.name, settings))

    # With pic:namespaces, pic lists none.
    reviewed = [verb for verb in UP if not (verb.is_optional and verb.wide)]
    # The doctor asks for no kind that the cluster lacks.
    reviewed = [verb for verb in reviewed if verb.resource != "middlewares"]
    denied = [it.message for it in findings if it.name == "permissions"]
    # The longest first, since one permission may begin with the words of another.
    permissions = sorted({str(it.permission(stage.name)) for it in reviewed}, key=len, reverse=True)
    assert mention_each(denied, *([it] for it in permissions))


def test_a_missing_verb_for_writing_is_named_and_stops_only_what_needs_it(stage, granting):
    stage.settings(maxRemovals=100)
    turns = count()

    def up(granted):
        """Run with a host to create, one to update and one to delete; say if all that is done."""
        words = ("www", f"new{(turn := next(turns))}")
        stage.ingress("web", *words, paths=["/", f"/{turn}"])
        answer = run(stage, granting(granted), "up")
        return answer, set(stage.identities()) == set(map(stage.host, words))

    def refused(answer):
        return {f"{verb}-{resource}" for verb, resource in REFUSED.findall(answer.err)}

    answer, deployed = up(less(UP, "create-configmaps"))
    assert (answer.code, deployed, refused(answer)) == (6, False, {"create-configmaps"})

    events, before = stage.events(), watches(stage)
    needed = [grant for grant in UP if not grant.is_optional]
    answer, deployed = up(less(needed, "create-events", "watch-pangolinresources"))
    assert (answer.code, deployed, stage.events(), watches(stage)) == (0, True, events, before)
    assert set(re.findall(r'cannot (\w+) resource "(\w+)"', answer.err)) == {("create", "events")}

    for verb in ("get-configmaps", "patch-configmaps"):
        answer, deployed = up(less(UP, verb))
        assert (answer.code, deployed, refused(answer)) == (6, False, {verb})

    for words in (("create", "delete"), ("patch",), ("get",)):
        verbs = {f"{word}-pangolinresources" for word in words}
        answer, _ = up(less(UP, *verbs))
        assert (answer.code, refused(answer)) == (6, verbs)
