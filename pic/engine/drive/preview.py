"""Asks the engine for the steps of a plan, for `pic preview` and before a deployment.

A deployment continues after a resource fails, but Pulumi ends a preview there, before it has looked
at the other resources and at any deletion. So pic asks again without the failed resources, until
the engine reaches its end. The step that failed still says what the engine meant to do.
"""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from functools import partial

from pic.core.errors import EngineError
from pic.engine.declare import scope, taints
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive.engine import Engine
from pic.engine.outcome.agreement import Preview
from pic.engine.outcome.events import Outcome, parse_resource_name
lazy from pic.engine.drive import inline

# Each attempt starts the engine, and hundreds of new hosts may fail. After so many attempts, the
# preview leaves out the hosts that the state does not have. The engine cannot remove those.
ATTEMPTS_WITH_NEW_HOSTS = 3


def run_preview(engine: Engine, whole: EnginePass, stale: Collection[str] = ()) -> Preview:
    """Return the steps that a deployment would take. This refuses nothing and changes nothing.

    Args:
        engine: The engine of the stack.
        whole: The pass that declares the whole plan.
        stale: The URNs that a deployment would still refresh first.

    Raises:
        PicError: The engine cannot do its work, for a reason other than single resources.
    """
    # A deployment removes these taints first, which a preview must not do.
    tainted = taints.find_tainted_urns(whole.context, whole.state)
    attempts = _Attempts(engine, whole)
    attempts.skip_resources(set(map(_parse_type_and_name, tainted)))
    attempts.preview_stale(set(stale).difference(tainted))
    return attempts.preview_rest()


@dataclass
class _Attempts:
    """The runs of the engine that make up one preview.

    Attributes:
        known: The steps and failures of the resources that need no further attempt.
        left_out: Type and name of each resource that the next attempt does not declare.
        skipped: The names of the left-out resources about which the engine is not asked at all.
    """

    engine: Engine
    whole: EnginePass
    known: Outcome = field(default_factory=Outcome)
    left_out: set[tuple[str, str]] = field(default_factory=set)
    skipped: set[str] = field(default_factory=set)

    def skip_resources(self, keys: set[tuple[str, str]]) -> None:
        """Do not ask about some resources."""
        self.left_out |= keys
        self.skipped.update(name for _, name in keys)

    def preview_stale(self, stale: set[str]) -> None:
        """Preview some resources after a refresh, which a preview does not store."""
        while stale:
            outcome = self._run_engine(stale)
            if not outcome.failed_urns:
                self._record_outcome(outcome, stale)
                return
            self._record_outcome(outcome, outcome.failed_urns)
            if stale.isdisjoint(outcome.failed_urns):
                return
            stale = stale.difference(outcome.failed_urns)

    def preview_rest(self) -> Preview:
        """Preview all other resources, and return the whole result."""
        attempts = 0
        while True:
            outcome = self._run_engine()
            attempts += 1
            # Only the deletion of a protected resource can fail in a preview, and that goes on.
            failed = set(outcome.failed_urns).difference(outcome.steps.get("delete", ()))
            if not failed:
                break
            if self.left_out.issuperset(map(_parse_type_and_name, failed)):
                # A provider, for example, is declared in any case.
                raise EngineError("\n".join(failure.message for failure in outcome.failures))
            self._record_outcome(outcome, failed)
            if attempts == ATTEMPTS_WITH_NEW_HOSTS:
                self.skip_resources(self._find_new_hosts())
        # The engine would delete the resources that were left out. A deployment declares them.
        declared = {
            urn for urn in outcome.collect_urns() if _parse_type_and_name(urn) not in self.left_out
        }
        return Preview(
            outcome.select_resources(declared).merge_earlier(self.known), frozenset(self.skipped)
        )

    def _record_outcome(self, outcome: Outcome, urns: Collection[str]) -> None:
        self.known = outcome.select_resources(set(urns)).merge_earlier(self.known)
        self.left_out.update(map(_parse_type_and_name, urns))

    def _find_new_hosts(self) -> set[tuple[str, str]]:
        context = self.whole.context
        new = context.plan.hosts - self.whole.state.resources.keys()
        groups = scope.build_declarations(context, self.whole.state)
        return {
            (group.token, declaration.name)
            for group in groups
            for declaration in group.resources
            if declaration.name in new
        }

    def _run_engine(self, stale: Collection[str] = ()) -> Outcome:
        """Run the engine once: for the stale resources alone, if there are any."""
        stale_keys = set(map(_parse_type_and_name, stale))
        groups = []
        for group in scope.build_declarations(self.whole.context, self.whole.state):
            if stale_keys:
                chosen = [
                    declaration
                    for declaration in group.resources
                    if (group.token, declaration.name) in stale_keys
                ]
            else:
                chosen = [
                    declaration
                    for declaration in group.resources
                    if (group.token, declaration.name) not in self.left_out
                ]
            groups.append(replace(group, resources=chosen))
        only = scope.Scope(frozenset(stale), groups, since="")
        program = inline.make_deployment_program(replace(self.whole, scope=only))
        if stale:
            return program.run(partial(self.engine.preview_refreshed, urns=stale))
        return program.run(self.engine.preview)


def _parse_type_and_name(urn: str) -> tuple[str, str]:
    """Return the type and the name of a resource, as its declaration has them."""
    return urn.split("::")[-2].rpartition("$")[2], parse_resource_name(urn)
