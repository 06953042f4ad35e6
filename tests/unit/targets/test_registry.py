"""Tests the list of targets, and that every target keeps to the interface."""

from dataclasses import replace

import pytest

from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.kinds import KINDS
from pic.settings.parse import Settings, TargetName, Unpublish
from pic.settings.targets import CAPABILITIES
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import Target
from pic.targets.operator.target import OperatorTarget
from tests.support.memories import forgetful
from tests.support.wording import says

ALL = Settings(targets=tuple(TargetName), pihole_url="http://127.0.0.1:9", cluster_id="cluster-1")

TARGETS = [targets.load_target(name) for name in targets.ENTRIES]
every_target = pytest.mark.parametrize("target", TARGETS, ids=lambda target: str(target.name))


def token_of(target):
    return targets.ENTRIES[target.name].token


def test_each_name_that_the_setting_allows_is_one_target() -> None:
    assert [target.name for target in TARGETS] == [*targets.ENTRIES] == [*CAPABILITIES]
    assert sorted(CAPABILITIES) == sorted(TargetName)


@every_target
def test_the_registry_names_the_hooks_that_a_target_has(target) -> None:
    entry, hooks = targets.ENTRIES[target.name], target.load_hooks()

    assert bool(entry.hook_prefix) == bool(hooks)
    assert entry.checks_writes == bool(hooks.before_adopt) == bool(hooks.before_replace)


def test_each_target_has_a_provider_package_of_its_own() -> None:
    packages = [entry.token.partition(":")[0] for entry in targets.ENTRIES.values()]

    assert len(set(packages)) == len(TARGETS)


@every_target
def test_a_target_plans_nothing_for_an_empty_cluster(target: Target) -> None:
    request = PlanRequest(Snapshot(), ALL, "pic.prod", forgetful(Ownership("pic.prod")))

    assert target.plan(request, NoticeLog()) == Desired()


@every_target
def test_a_target_declares_its_own_token_through_a_provider_of_that_package(
    target: Target,
) -> None:
    declarations = target.declare(Plan(), Snapshot("cluster-1"), ALL)

    assert (declarations.token, declarations.resources) == (token_of(target), [])
    assert declarations.provider.package == token_of(target).partition(":")[0]


@every_target
def test_a_target_asks_only_for_permissions_on_kinds_that_pic_reads(target: Target) -> None:
    alone = replace(ALL, targets=(target.name,))
    resources = {permission.resource for permission in target.list_permissions(alone)}

    assert resources <= {kind.plural for kind in KINDS}
    assert resources


@every_target
def test_a_type_token_leads_back_to_its_target(target: Target) -> None:
    package = token_of(target).partition(":")[0]

    assert targets.find_target_name(token_of(target)) == target.name
    assert targets.find_target_name(f"pulumi:providers:{package}") == target.name


def test_a_resource_of_no_target_counts_for_the_first_target() -> None:
    assert targets.find_target_name("pulumi:pulumi:Stack") == TARGETS[0].name
    assert targets.find_target_name("") == TARGETS[0].name


def test_only_the_targets_of_the_setting_are_active() -> None:
    assert [target.name for target in targets.load_active_targets(Settings())] == [
        TargetName.PANGOLIN
    ]
    alone = replace(ALL, targets=(TargetName.PANGOLIN, TargetName.PIHOLE))
    assert [target.name for target in targets.load_active_targets(alone)] == [*alone.targets]
    # In a migration, nothing is declared for an operator.
    assert [target.name for target in targets.load_active_targets(ALL)] == [
        TargetName.PANGOLIN_API,
        TargetName.PIHOLE,
    ]


def test_a_target_without_contents_of_its_own_reads_nothing() -> None:
    pangolin = TARGETS[0]
    raw = RawSnapshot(cluster_id="cluster-1")

    assert pangolin.read(raw, ALL, {}) is raw
    assert (pangolin.check_settings(ALL, {}), pangolin.get_connection_settings(ALL)) == ((), {})


@pytest.mark.parametrize("unpublish", [Unpublish.OFF, Unpublish.BLOCK])
@pytest.mark.parametrize("owner_references", [True, False])
def test_a_host_can_be_blocked_only_where_pic_deletes_its_object(
    unpublish: Unpublish, *, owner_references: bool
) -> None:
    settings = Settings(unpublish=unpublish, owner_references=owner_references)
    problems = OperatorTarget().check_settings(settings, {})

    assert Target.check_settings(OperatorTarget(), settings, {}) == ()
    assert len(problems) == (owner_references and unpublish is Unpublish.BLOCK)
    for problem in problems:
        assert says(problem, "pic:unpublish", "pic:ownerReferences")
