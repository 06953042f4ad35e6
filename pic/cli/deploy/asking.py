"""Shows the changes of a run and asks before it makes them, but only at a terminal.

An answer never bypasses the guard. A yes becomes the digest that `--acknowledge` would pass, and
the run reads and plans again with it, so it approves nothing that has changed meanwhile.
"""

import argparse
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pic.cli import screen
from pic.cli.deploy import deploying
from pic.core import logs, wording
from pic.core.errors import InterruptedRunError, RefusedError
from pic.core.remedies import Deploy
from pic.core.text import make_visible
from pic.engine.prepare.final_plan import FinalPlan
from pic.model.notices import Held, format_approval_digests
from pic.model.plan import Plan
from pic.planning.changes import Changes
from pic.planning.doubts import select_doubts
from pic.planning.guard import refusals as guard
from pic.report.layout import blocks
from pic.report.plans import notice_blocks, text
from pic.report.plans.text import View
from pic.run import run_context
from pic.run.context import RunContext
from pic.settings.stack_file import PROJECT
lazy from pic.report.plans import review as reviews

_YES = frozenset({"y", "yes"})


@dataclass
class Dialogue:
    """The questions of one run.

    Attributes:
        has_shown: Whether the user has seen the held changes, the warnings and the changes.
    """

    options: argparse.Namespace
    environment: Mapping[str, str]
    stack: str
    has_shown: bool = False

    def ask_for_approvals(self, final: FinalPlan) -> list[str]:
        """Show a plan, offer each held change, and return the digests that the user approves."""
        context = final.context
        if final.is_refused or context.kept_register or not _is_open_question(final):
            return []
        self._print_proposal(context, context.plan, context.changes)
        return self._ask_about_held_changes(context.changes.held)

    def confirm_deployment(self, final: FinalPlan) -> None:
        """Ask whether to deploy a plan, and show it first if the user has not seen it.

        Raises:
            InterruptedRunError: The user does not say yes. Nothing was changed.
            RefusedError: The same, for the added protection of a refused run.
        """
        if not _is_open_question(final):
            return
        context = final.context
        if not self.has_shown:
            self._print_proposal(context, context.plan, context.changes)
        question = (
            "pic refuses the other changes. Deploy only these?" if final.is_refused else "Deploy?"
        )
        if context.changes and not self._ask_yes_or_no(question):
            final.raise_refusal()
            raise InterruptedRunError(
                "Nothing was deployed. To deploy without this question,"
                f" {wording.advise(Deploy('--yes'))}"
            )

    def confirm_destroy(self, context: RunContext, removal: Changes) -> RunContext:
        """Ask whether to delete everything, and return a context that acknowledges a yes.

        Raises:
            RefusedError: The user does not say yes. Nothing was deleted.
        """
        refusals = guard.list_refusals(removal, context.settings)
        is_possible = refusals and all(refusal.acknowledgeable for refusal in refusals)
        is_unread = context.unread_targets.keys() - set(self.options.give_up)
        if not (self.has_user and is_possible) or is_unread or self.options.acknowledge:
            return context
        self._print_proposal(context, Plan(), removal)
        if not self._ask_yes_or_no(f"Delete all of this from stack {self.stack}?"):
            raise RefusedError("Nothing was deleted.", digest=removal.digest)
        return self._replan_with_digests(context, [removal.digest])

    def _ask_about_held_changes(self, held: Sequence[Held]) -> list[str]:
        """Return the digests of the held changes that the user approves."""
        if len(held) > blocks.MANY:
            is_approved = self._ask_yes_or_no(f"Approve all {len(held):,} held changes?")
            return [format_approval_digests(held)] if is_approved else []
        return [
            change.digest
            for change in held
            if self._ask_yes_or_no(
                f"{make_visible(change.host)} {notice_blocks.describe_effect(change)}. Approve?"
            )
        ]

    def read_again(self, context: RunContext, digests: Sequence[str] = ()) -> RunContext:
        """Return a new context with these approvals, which the user has yet to see."""
        self.has_shown = False
        return self._replan_with_digests(context, digests)

    def _replan_with_digests(self, context: RunContext, digests: Sequence[str]) -> RunContext:
        """Read and plan as a run does that gets some more digests with `--acknowledge`."""
        given = ",".join(filter(None, (context.settings.acknowledge, *digests)))
        config = replace(context.config, settings=replace(context.settings, acknowledge=given))
        deploying.make_progress_reporter(self.options)("reading the cluster again")
        return run_context.read_and_plan(
            config,
            context.transport,
            self.environment,
            read_options=context.detail_reader.read_options,
        )

    def _print_proposal(self, context: RunContext, plan: Plan, changes: Changes) -> None:
        review = reviews.build(reviews.StackRef(PROJECT, self.stack), plan, changes)
        review = reviews.with_host_kind(review, context.settings)
        width = screen.read_width(sys.stderr)
        view = View(verbose=self.options.verbose, width=width, kind=review.kind)
        proposal = text.render_proposal(
            review, view, select_doubts(plan, context.log.details, changes)
        )
        self._write_to_stderr(f"\n{proposal}\n")
        self.has_shown = True

    def _ask_yes_or_no(self, question: str) -> bool:
        self._write_to_stderr(f"{question} [y/N] ")
        answer = sys.stdin.readline()
        # At the end of the input, the terminal has echoed no line break.
        self._write_to_stderr("" if answer else "\n")
        return answer.strip().lower() in _YES

    def _write_to_stderr(self, lines: str) -> None:
        logs.end_progress()
        sys.stderr.write(screen.format_for_terminal(lines, sys.stderr, self.environment))
        sys.stderr.flush()

    @property
    def has_user(self) -> bool:
        """Whether a person can answer: at a terminal, in no pipeline, and without `--yes`."""
        flags = (
            getattr(self.options, flag, None)
            for flag in ("yes", "report", "log_format", "log_only")
        )
        is_unattended = any(flags) or self.environment.get("CI")
        return not is_unattended and all(map(screen.is_terminal, (sys.stdin, sys.stderr)))


def _is_open_question(final: FinalPlan) -> bool:
    """Say whether there is something to decide. A plan that is refused as a whole has nothing."""
    changes = final.context.changes
    return bool(changes or changes.held) and final.may_deploy
