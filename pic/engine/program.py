"""Runs the Pulumi program: reads, plans, asks the guard, and then declares.

`pulumi up` and `pic up` declare with the same function, on the same stack and state.
"""

import asyncio
import gc
import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import MappingProxyType

import pulumi
from pulumi.runtime.config import CONFIG

from pic.backend import history, obstacles, place, processes, run_records
from pic.cluster import access, listing, write_backs
from pic.cluster.listing import Transport
from pic.core import private_folder
from pic.core.errors import (
    PicError,
    RefusedError,
    TargetError,
)
from pic.core.frozen import frozen
from pic.engine import (
    completing,
    destruction,
    providers,
    registration,
    scope,
    selection,
    stack_outputs,
    unread,
    withholding,
)
from pic.engine.engine import Engine
from pic.engine.event_shares import event_shares
from pic.engine.hooks import Hooks, RunContext
from pic.engine.operator import migrating
from pic.engine.outcome import UNREGISTERED
from pic.engine.registration import Batch, Order
from pic.model.ingress import Owner
from pic.model.names import BUCKET_TYPE
from pic.model.notices import Level, Notice
from pic.planning.changes import Changes
from pic.planning.dns import requests as dns_requests
from pic.planning.guard import refusals as guard
from pic.report import event_texts, shares
from pic.report import text as text_report
from pic.run import failing, stack_config
from pic.run import situation as situations
from pic.run.situation import Situation
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings, Unpublish
from pic.settings.stack_file import PROJECT
from pic.targets.base import kubernetes
from pic.targets.base.interface import Declarations, HookSet

RELEASE = "PIC_RELEASE"
ALL_READ: Mapping[str, TargetError] = {}
ONLY_DESTROY = (
    f"{RELEASE}=1 is only for pulumi destroy: with it, an update would remove every host. Nothing"
    f" was changed. Unset {RELEASE}, and run again"
)
PREVIEW_STOPS = (
    "If one change is rejected, pulumi up stops in its preview and makes none of the others. To"
    " make them, run pic up, or pulumi up --run-program --skip-preview --continue-on-error"
)


@frozen
class Checks:
    """What a plain `pulumi up` does around the declarations.

    Attributes:
        check_cluster: Raises an error if the engine may have reached another cluster.
        report: Gets the changes at the end, and warns about those that are held.
        notes_failures: Whether the program keeps the note of failed changes up to date.
        may_skip: Whether the engine may answer a step that it skips like one that it has done.
        is_refresh: Whether it skips all steps.
    """

    check_cluster: Callable[[], None] = lambda: None
    report: Callable[[Changes], None] = lambda _: None
    notes_failures: bool = False
    may_skip: bool = False
    is_refresh: bool = False


NO_CHECKS = Checks()


def run(
    environment: Mapping[str, str] = os.environ,
    new_engine: completing.NewEngine = Engine,
    service_account: Path = access.SERVICE_ACCOUNT,
) -> None:
    """Declare what the cluster's Ingresses request. The entry point for `pulumi up`.

    In a destroy it only registers the hooks. PIC_RELEASE=1 says that it is one where the system
    hides the command line, and makes it refuse an update.

    Args:
        environment: The environment of this process.
        new_engine: Makes the engine that reads the state of the stack.
        service_account: The folder with the files of a pod's service account.

    Raises:
        pulumi.RunError: The run failed before it registered anything. It has the whole message.
    """
    # A run is short and frees little memory, so garbage collection only costs time.
    gc.disable()
    _record_cli(environment)
    hooks = Hooks()
    try:
        config = _config(environment, service_account)
        migrating.refuse(config.settings)
        resolve = partial(
            access.resolve, config.settings, environment, service_account=service_account
        )
        cluster = resolve()
        transport = listing.connect_to(cluster)
        operation = selection.operation(words := _command_line())
        if environment.get(RELEASE) == "1" or operation == "destroy":
            release(config, transport, hooks)
            unread.refuse(unread.probed(config, environment))
            destruction.refuse_shared(config, transport)
            pulumi.run(partial(_refuse_update, config.settings))
        else:
            situation = situations.read_and_plan(config, transport, environment)
            if operation == "up" and pulumi.runtime.is_dry_run():
                # After its preview, the update would refresh here first, and empty the state.
                guard.check_cluster(situation.snapshot.cluster_id, config.settings)
            situation = completing.settle(situation, environment)
            situation = completing.remember(situation, new_engine)
            situation = completing.complete(situation, new_engine)
            bind(situation, hooks)
            checks = Checks(
                lambda: cluster.check_unchanged(resolve()),
                _report_held,
                notes_failures=True,
                may_skip=selection.may_skip(words, environment),
                is_refresh=operation == "refresh",
            )
            situation, shown = _for_operation(situation, checks, new_engine)
            declare(situation, hooks, checks, shown)
            for failure in withholding.failures(situation.withheld):
                pulumi.log.warn(f"{failure.host}: {failure.message}")
    except PicError as error:
        raise pulumi.RunError(str(error)) from error


def _for_operation(
    situation: Situation, checks: Checks, new_engine: completing.NewEngine
) -> tuple[Situation, Mapping[str, object]]:
    """Return what to declare, and the outputs that differ from those of a whole deployment."""
    if checks.is_refresh:
        # The engine stores what the program of a refresh exports, though it deploys nothing.
        stored = stack_outputs.shown(completing.engine(new_engine), obstacles.OUTPUTS)
        return situation, {stack_outputs.DIGEST: "", **stored}
    if pulumi.runtime.is_dry_run():
        return situation, stack_outputs.shown(completing.engine(new_engine))
    if checks.may_skip:
        plan = selection.unsettled(situation.plan, stack_outputs.written(situation.changes))
        return replace(situation, plan=plan), {stack_outputs.DIGEST: ""}
    return situation, {}


def _command_line() -> Sequence[str] | None:
    """Return the arguments of the CLI that runs this program; None if the system hides them."""
    if processes.this_machine() is None:
        return None
    return processes.arguments(processes.cli_above(os.getppid()))


def _record_cli(environment: Mapping[str, str]) -> None:
    """Record the CLI that runs this program, so that a later run knows whether its lock is dead."""
    try:
        key = place.key(history.backend_url(Path.cwd(), environment), pulumi.get_stack())
        run_records.record_cli(private_folder.path(environment), key)
    except PicError as error:
        pulumi.log.info(f"if this run is killed, its lock stays: {error}")


def bind(situation: Situation, hooks: Hooks) -> None:
    """Give the hooks the context of the run."""
    settings = situation.settings
    owners = _record_owners(situation)
    context = RunContext(
        situation.transport,
        situation.config.ownership,
        settings.events,
        unread.reasons(settings, situation.unread_targets),
        owners,
        _publishers(situation),
        event_shares(situation.changes, owners, situation.unrecorded).quiet
        | situation.going_namespaces,
        unpublish=settings.unpublish is Unpublish.BLOCK,
    )
    hooks.bind(context)


def _record_owners(situation: Situation) -> dict[str, Sequence[Owner]]:
    """Return the Ingresses of DNS records by host, also of those that are removed."""
    owners: dict[str, Sequence[Owner]] = {}
    for ingress in situation.snapshot.ingresses:
        for host in dns_requests.managed_hosts([ingress]):
            owners[host] = (ingress.owner,)
    owners.update({record.host: record.owners for record in situation.plan.records})
    return owners


def _publishers(situation: Situation) -> dict[str, Sequence[Owner]]:
    """Return the Ingresses of the hosts in Pangolin itself, also of those that are removed."""
    ingresses = {it.key: it for it in situation.snapshot.ingresses}
    publishers: dict[str, Sequence[Owner]] = {}
    for live in (it for it in situation.snapshot.live if it.published):
        keys = (source.about.key for source in live.sources)
        publishers[live.host] = [ingresses[key].owner for key in keys if key in ingresses]
    publishers.update({it.host: it.owners for it in situation.plan.resources})
    return publishers


def release(
    config: StackConfig,
    transport: Transport,
    hooks: Hooks,
    unread_targets: Mapping[str, TargetError] = ALL_READ,
) -> None:
    """Declare nothing, so that the engine may delete everything; only the hooks are registered.

    Args:
        config: The settings of the run.
        transport: Connects to the cluster.
        hooks: The hooks of the run.
        unread_targets: The targets that do not answer, with the reason. Their contents stay.

    Raises:
        RefusedError: This is another cluster.
    """
    settings = config.settings
    reasons = unread.reasons(settings, unread_targets)
    unpublish = settings.unpublish is Unpublish.BLOCK
    context = RunContext(transport, config.ownership, settings.events, reasons, unpublish=unpublish)
    hooks.bind(context)
    guard.check_cluster(listing.read_cluster_id(transport, settings), settings)


def keep(declarations: Declarations, hooks: Hooks) -> None:
    """Declare what has to stay while the engine deletes everything else."""
    batch = _batch(declarations, hooks, {}, frozenset(), events=False)
    pulumi.run(partial(_register_alone, batch))


async def _register_alone(batch: Batch) -> None:
    await registration.register(batch)


async def _refuse_update(settings: Settings) -> None:
    """Fail any operation that would deploy, before it deletes what the program leaves out.

    The engine does not tell a program its operation. But a destroy creates nothing, while an update
    calls the hook of this ConfigMap before it would create it.

    Raises:
        pulumi.RunError: It is an update. One with `--continue-on-error` outlasts the hook alone.
    """
    # With `--target`, an update skips the ConfigMap too.
    is_update = processes.is_targeted_update(_command_line() or ())

    def refuse(_: pulumi.ResourceHookArgs) -> None:
        nonlocal is_update
        is_update = True
        raise RefusedError(ONLY_DESTROY)

    hook = pulumi.ResourceHook("pic:release", refuse, pulumi.ResourceHookOptions(on_dry_run=True))
    cluster = providers.provider_resource(kubernetes.provider(settings.cluster_id, settings))
    binding = pulumi.ResourceHookBinding(before_create=[hook])
    options = pulumi.ResourceOptions(provider=cluster, hooks=binding)
    inputs = {"apiVersion": "v1", "kind": "ConfigMap"}
    await pulumi.CustomResource(BUCKET_TYPE, "release", inputs, options).urn.future()
    if is_update:
        raise pulumi.RunError(ONLY_DESTROY)


def declare(
    situation: Situation,
    hooks: Hooks,
    checks: Checks = NO_CHECKS,
    shown: Mapping[str, object] = MappingProxyType({}),
    only: scope.Scope | None = None,
) -> None:
    """Declare a plan if the guard agrees.

    Args:
        situation: What to declare.
        hooks: The hooks of the run.
        checks: What else a plain `pulumi up` does, which `pic up` does itself.
        shown: Outputs that take the place of those that a whole deployment would store.
        only: The scope of a targeted pass; None declares everything.

    Raises:
        RefusedError: The guard refuses, and this is not a preview.
    """
    settings, plan = situation.settings, situation.plan
    _log_notices([*situation.config.remarks, *plan.notices])
    _ask_guard(situation.changes, settings)
    batches = _batches(situation, hooks, only.declared if only else scope.declarations(situation))
    # The SDK awaits this coroutine before it waits for the remaining outputs.
    pulumi.run(partial(_register, situation, batches, hooks, checks))
    hosts = stack_outputs.hosts(situation, () if pulumi.runtime.is_dry_run() else None)
    stack_outputs.export({**stack_outputs.of(situation), **hosts, **shown})
    if only:
        pulumi.export(scope.SINCE, only.since)


def _batches(situation: Situation, hooks: Hooks, declared: Sequence[Declarations]) -> list[Batch]:
    settings, changes = situation.settings, situation.changes
    shares = event_shares(changes, _record_owners(situation), situation.unrecorded)
    if settings.events and shares.message:
        pulumi.log.info(shares.message)
    shared: dict[str, pulumi.ProviderResource] = {}
    return [
        _batch(declarations, hooks, shared, shares.silent, events=settings.events)
        for declarations in declared
    ]


def _batch(
    declarations: Declarations,
    hooks: Hooks,
    providers_by_package: dict[str, pulumi.ProviderResource],
    silent: frozenset[str],
    *,
    events: bool,
) -> Batch:
    bind_hooks = {
        HookSet.RECORD: hooks.record_binding,
        HookSet.RESOURCE: hooks.binding,
        HookSet.PUBLIC: hooks.public_binding,
    }.get(declarations.hooks, hooks.no_binding)
    name = declarations.provider.package
    if name not in providers_by_package:
        providers_by_package[name] = providers.provider_resource(declarations.provider)
    bindings = {True: bind_hooks(events=events), False: bind_hooks(events=False)}
    # The state says which hooks a deletion calls, and no pass may declare the resource until then.
    bindings[False].usual.after_delete = bindings[True].usual.after_delete
    return Batch(declarations, providers_by_package[name], bindings, silent)


async def _register(
    situation: Situation, batches: Sequence[Batch], hooks: Hooks, checks: Checks
) -> None:
    order = _order(batches, situation.changes)
    if checks.is_refresh:
        await registration.register_in_order(order)
        return
    if pulumi.runtime.is_dry_run():
        await _preview(order, checks)
        checks.report(situation.changes)
        return
    checks.check_cluster()
    if checks.notes_failures:
        await asyncio.to_thread(failing.begin, situation, pulumi.log.warn)
    warning = asyncio.ensure_future(_warn(situation, hooks))
    try:
        failed = await stack_outputs.vouching(registration.register_in_order(order))
    finally:
        await warning
    if not checks.may_skip:
        stack_outputs.export(stack_outputs.hosts(situation, failed))
    # By now the plugin has read its kubeconfig. The engine deletes only after the program's end.
    checks.check_cluster()
    if checks.notes_failures:
        await asyncio.to_thread(failing.end, situation, failed, pulumi.log.warn)
    checks.report(situation.changes)
    stale = write_backs.stale(
        situation.snapshot.ingresses, situation.plan, situation.settings, failed
    )
    if stale:
        await asyncio.to_thread(write_backs.write, situation.transport, stale, pulumi.log.warn)


async def _preview(order: Order, checks: Checks) -> None:
    failed = None
    try:
        # A preview writes nothing, so it can show the register after what the reader looks for.
        reordered = replace(order, first=order.then, then=order.first, stop="")
        failed = await registration.register_in_order(reordered)
    finally:
        if failed != frozenset() and checks.notes_failures:
            pulumi.log.warn(PREVIEW_STOPS)


def _report_held(changes: Changes) -> None:
    """Warn, last of all, about what waits for an acknowledgement."""
    if changes.held:
        pulumi.log.warn(text_report.render_held(changes.held, guard.BY_PULUMI))


def _order(batches: Sequence[Batch], changes: Changes) -> Order:
    """Return what the engine gets first, after that, and meanwhile.

    The register comes before what changes: a run that is killed must not have forgotten what it
    exposed. A host that stays as it is is exposed already, so it waits for nothing.
    """
    changing = stack_outputs.written(changes)
    first, then, meanwhile = list[Batch](), list[Batch](), list[Batch]()
    for batch in batches:
        match batch.declarations.hooks:
            case HookSet.NONE:
                first.append(batch)
            case HookSet.RECORD:
                then.append(batch)
            case _:
                then.append(batch.only(lambda name: name in changing))
                meanwhile.append(batch.only(lambda name: name not in changing))
    return Order(first, then, meanwhile, stop=UNREGISTERED)


async def _warn(situation: Situation, hooks: Hooks) -> None:
    """Post new warnings as Events. A failure does not fail the run."""
    if unposted := await hooks.warn(
        event_texts.unreported(situation.warnings, situation.reported_warnings)
    ):
        pulumi.log.info(f"{unposted} warnings could not be posted as Events at their Ingresses")


def _config(environment: Mapping[str, str], service_account: Path) -> StackConfig:
    prefix = f"{PROJECT}:"
    values = {
        key.removeprefix(prefix): value
        for key, value in CONFIG.get().items()
        if key.startswith(prefix)
    }
    find_problems = partial(
        access.plugin_problems, environment=environment, service_account=service_account
    )
    return stack_config.deployable(values, pulumi.get_stack(), environment, find_problems)


def _log_notices(notices: Sequence[Notice]) -> None:
    """Show notices in the engine's log, warnings first. If there are many, namespaces share it."""
    ordered = sorted(notices, key=lambda notice: (notice.level is not Level.WARNING, notice.order))
    most = text_report.SHOWN_NOTICES
    for notice in shares.shared_out(ordered, most, lambda notice: notice.about.namespace):
        log = pulumi.log.warn if notice.level is Level.WARNING else pulumi.log.info
        log(text_report.notice_text(notice))
    if len(ordered) > most:
        pulumi.log.warn(text_report.more_notices(len(ordered) - most))


def _ask_guard(changes: Changes, settings: Settings) -> None:
    """Ask the guard. A preview only warns about what a real run would refuse."""
    try:
        guard.check(changes, settings)
    except RefusedError as error:
        if not pulumi.runtime.is_dry_run():
            raise
        pulumi.log.warn(f"`pulumi up` would refuse this:\n{error}")
