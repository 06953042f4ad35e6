"""Hooks into the engine's steps: posts Events at Ingresses, and checks an object before a write.

The engine calls a hook in the event loop of the program, while the registration of the resource
still waits. So hooks send their requests in threads of their own, with a deadline.
"""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from operator import itemgetter

from pulumi import (
    ResourceHook,
    ResourceHookArgs,
    ResourceHookBinding,
    ResourceHookOptions,
)

from pic.cluster import events
from pic.cluster.events import EVENTS_A_RUN
from pic.model.notices import Level
from pic.model.resources import LiveRecord, Record, make_record_id
from pic.planning.changes import Changes
from pic.planning.record_changes import RecordChanges
from pic.report.event_texts import EventText
from pic.report.layout import shares
from pic.targets import registry as targets
from pic.targets.base.hooks import EngineStep, HookContext, Owners, TargetHooks
from pic.targets.registry import TargetEntry

DEADLINE_SECONDS = 30.0
WORKERS = 8
# How many namespaces a message names.
NAMED = 5
type Callback = Callable[[ResourceHookArgs], Awaitable[None]]
# The suffixes of the names of hooks. The registry has each target's prefix.
AFTER_CREATE = "after-create"
AFTER_UPDATE = "after-update"
AFTER_DELETE = "after-delete"
BEFORE_DELETE = "before-delete"
BEFORE_ADOPT = "before-update"
BEFORE_REPLACE = "before-create"


@dataclass(frozen=True, slots=True)
class Bindings:
    """The hooks of resources.

    Attributes:
        adopting: For the objects of the Go controller.
        replacing: For the resources whose create removes their predecessor.
    """

    usual: ResourceHookBinding
    adopting: ResourceHookBinding
    replacing: ResourceHookBinding


class Hooks:
    """The hooks of all targets, active or not.

    The state records the names of hooks, and the engine refuses to delete a resource whose hook the
    program does not register. So the names never change, and all hooks are registered before
    anything can fail. A target is loaded only when one of its hooks has work to do.
    """

    def __init__(self, deadline: float = DEADLINE_SECONDS) -> None:
        self._deadline = deadline
        self._context: HookContext | None = None
        self._posted = 0
        # All threads of the event loop are busy with registrations, each of which waits for its
        # hook. So hooks need their own.
        self._workers = ThreadPoolExecutor(WORKERS, thread_name_prefix="pic-hook")
        self._registered: dict[str, ResourceHook] = {}
        self.callbacks: dict[str, Callback] = {}
        for target, entry in targets.ENTRIES.items():
            if entry.hook_prefix:
                self._register_target_hooks(str(target), entry)

    def _register_target_hooks(self, target: str, entry: TargetEntry) -> None:
        def add_hook(moment: str, call: Callback, *, is_event: bool = False) -> None:
            # The SDK wants a function with a name.
            async def callback(args: ResourceHookArgs) -> None:
                await call(args)

            name = entry.hook_prefix + moment
            options = ResourceHookOptions(ignore_errors=True) if is_event else None
            self.callbacks[name] = callback
            self._registered[name] = ResourceHook(name, callback, options)

        for moment in (AFTER_CREATE, AFTER_UPDATE, AFTER_DELETE):
            add_hook(moment, partial(self._post_step_events, target, moment), is_event=True)
        of_writes = (BEFORE_ADOPT, BEFORE_REPLACE) if entry.checks_writes else ()
        for moment in (BEFORE_DELETE, *of_writes):
            add_hook(moment, partial(self._check_step, target, moment))

    def build_bindings(self, token: str, *, events: bool, deletions: bool = True) -> Bindings:
        """Return the hooks of the resources of a type; the register has none.

        Every call of a hook costs time, so without Events only the checks are bound. Without
        `deletions`, the engine can delete the resources without running the program.
        """
        usual, adopting, replacing = (ResourceHookBinding() for _ in range(3))
        entry = next(
            (candidate for candidate in targets.ENTRIES.values() if candidate.token == token), None
        )
        if entry is None or not entry.hook_prefix:
            return Bindings(usual, usual, usual)

        hook = partial(self._get_hook, entry)
        for binding in (usual, adopting, replacing):
            if deletions:
                binding.before_delete = [hook(BEFORE_DELETE)]
            if events:
                binding.after_create = [hook(AFTER_CREATE)]
                binding.after_update = [hook(AFTER_UPDATE)]
            if events and deletions:
                binding.after_delete = [hook(AFTER_DELETE)]
        if entry.checks_writes:
            adopting.before_update = [hook(BEFORE_ADOPT)]
            replacing.before_create = [hook(BEFORE_REPLACE)]
        if self._get_unread_reason(targets.find_target_name(token)):
            # The engine writes even what is declared unchanged, if its refresh finds a difference.
            # The check before a deletion refuses any step in such a target.
            usual.before_update = usual.before_create = [hook(BEFORE_DELETE)]
        return Bindings(usual, adopting, replacing)

    def _get_hook(self, entry: TargetEntry, moment: str) -> ResourceHook:
        return self._registered[entry.hook_prefix + moment]

    def set_context(self, context: HookContext) -> None:
        """Set the context of the run, before the first resource is declared."""
        self._context = context

    async def post_warnings(self, warnings: Sequence[EventText], since: str) -> int:
        """Post warnings as Events, and return how many could not be posted in time."""
        context = self._context
        if context is None:
            return len(warnings)
        jobs = (
            self._run_in_thread(partial(events.post_warning, context.transport, warning, since))
            for warning in warnings
        )
        results = await asyncio.gather(*jobs, return_exceptions=True)
        return sum(isinstance(result, Exception) for result in results)

    def _get_unread_reason(self, target: str) -> str:
        return self._context.unread_reasons.get(target, "") if self._context else ""

    async def _check_step(self, target: str, moment: str, args: ResourceHookArgs) -> None:
        context = self._context
        is_deletion = moment == BEFORE_DELETE
        if reason := self._get_unread_reason(target):
            done = "written" if args.new_inputs else "deleted"
            raise RuntimeError(f"not {done}, because this run could not read {target}: {reason}")
        hooks = _load_target_hooks(target)
        check, what = {
            BEFORE_DELETE: (hooks.before_delete, "deleted"),
            BEFORE_ADOPT: (hooks.before_adopt, "taken over"),
            BEFORE_REPLACE: (hooks.before_replace, "moved"),
        }[moment]
        if context is None:
            raise RuntimeError(f"pic does not know its {hooks.system} yet, so nothing is {what}")
        if check:
            await check(
                _build_engine_step(context, target, args, is_deletion=is_deletion),
                self._run_in_thread,
            )

    async def _post_step_events(self, target: str, moment: str, args: ResourceHookArgs) -> None:
        context = self._context
        if context is None or not context.events:
            return
        if moment == AFTER_DELETE and args.name in context.staying:
            return
        hooks = _load_target_hooks(target)
        describe, reason = {
            AFTER_CREATE: (hooks.after_create, "Created"),
            AFTER_UPDATE: (hooks.after_update, "Updated"),
            AFTER_DELETE: (hooks.after_delete, "Deleted"),
        }[moment]
        step = _build_engine_step(context, target, args, is_deletion=moment == AFTER_DELETE)
        for owner, message in describe(step):
            # The changes that the plan knows fit. The engine may find more.
            if owner.namespace not in context.quiet and self._posted < EVENTS_A_RUN:
                self._posted += 1
                await self._run_in_thread(
                    partial(events.post, context.transport, owner, Level.NORMAL, reason, message)
                )

    async def _run_in_thread[T](self, job: Callable[[], T]) -> T:
        loop = asyncio.get_running_loop()
        return await asyncio.wait_for(loop.run_in_executor(self._workers, job), self._deadline)


def _load_target_hooks(target: str) -> TargetHooks:
    hooks = targets.load_target(target).load_hooks()
    if hooks is None:
        raise LookupError(f"the registry names hooks of {target}, but that target has none")
    return hooks


def _build_engine_step(
    context: HookContext, target: str, args: ResourceHookArgs, *, is_deletion: bool
) -> EngineStep:
    inputs = args.old_inputs if is_deletion else args.new_inputs
    owners = context.owners.get(target, {})
    return EngineStep(inputs or {}, args.old_outputs or {}, args.new_outputs or {}, owners, context)


@dataclass(frozen=True, slots=True)
class EventShares:
    """Which changes of a run become Events.

    Attributes:
        quiet: The namespaces that get no Event for each change.
        silent: The resources whose changes are no Events, by Pulumi name. Each call of a hook costs
            time, so they do not bind the hooks.
        count: How many changes the quiet namespaces have.
    """

    quiet: frozenset[str] = frozenset()
    silent: frozenset[str] = frozenset()
    count: int = 0

    @property
    def message(self) -> str:
        """The message to log; empty if every change becomes an Event."""
        if not self.quiet:
            return ""
        names = sorted(self.quiet)
        rest = f" and {len(names) - NAMED} more" if len(names) > NAMED else ""
        return (
            f"{self.count} hosts change at once in {', '.join(names[:NAMED])}{rest}, so pic posts"
            " no Events for them"
        )


def compute_event_shares(
    changes: Changes, owners: Owners, unrecorded: frozenset[str]
) -> EventShares:
    """Share out the Events of a run among the namespaces.

    If the hosts of a namespace need more than its share, pic posts none for them: a plan shows many
    changes better. The other namespaces keep theirs.

    Args:
        changes: The changes of the run.
        owners: The Ingresses of DNS records, by host.
        unrecorded: The planned resources that the state does not have, by Pulumi name.
    """
    expected = [*_list_host_events(changes), *_list_record_events(changes.records, owners)]
    counts = _count_by_namespace(expected)
    given = _count_by_namespace(shares.select_fair_share(expected, EVENTS_A_RUN, itemgetter(0)))
    quiet = frozenset(name for name, count in counts.items() if given[name] < count)
    silent = {name for namespace, name in expected if namespace in quiet}
    # An unrecorded resource that does not change is only imported.
    imported = unrecorded - {name for _, name in expected}
    if len(imported) > EVENTS_A_RUN:
        silent |= imported
    return EventShares(quiet, frozenset(silent), sum(counts[name] for name in quiet))


def _count_by_namespace(expected: Sequence[tuple[str, str]]) -> Counter[str]:
    return Counter(namespace for namespace, _ in expected)


def _list_host_events(changes: Changes) -> Iterator[tuple[str, str]]:
    """Yield the namespace and the Pulumi name of each Event of a PangolinResource."""
    for resource in changes.created:
        yield resource.namespace, resource.host
    for change in changes.rewritten:
        yield change.resource.namespace, change.resource.host
    for live in changes.removed:
        yield live.namespace, live.host
    for move in changes.moved:
        yield move.live.namespace, move.live.host


def _list_record_events(changes: RecordChanges, owners: Owners) -> Iterator[tuple[str, str]]:
    """Yield the namespace and the Pulumi name of each Event of a DNS record."""
    records: list[Record | LiveRecord] = [*changes.written, *changes.removed]
    for record in records:
        for owner in owners.get(record.host, ()):
            yield owner.namespace, make_record_id(record)
