"""Runs every check of `pic doctor`, one after the other."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from pic.backend import installation, passphrase
from pic.cli.doctor import backend, cluster, project, toolchain
from pic.cli.setup import readiness, remedies
from pic.core import wording
from pic.report.findings import USAGE, Finding, as_json, as_text, exit_code, failed, run_check
from pic.run import stack_config
from pic.targets import registry as targets
from pic.targets.base.doctor_context import DoctorContext

__all__ = ["DoctorContext", "Finding", "as_json", "as_text", "examine", "exit_code"]
DEPLOYMENT = "deployment"


def examine(context: DoctorContext) -> Iterator[Finding]:
    """Yield the findings of all checks, each as soon as it is known.

    A failed check does not stop the others, unless they depend on it: then they are skipped.
    """
    with remedies.naming_stack(context.root, context.stack):
        yield from _examine(context)


def _examine(context: DoctorContext) -> Iterator[Finding]:
    # The CLI, and its passphrase, are those that a run would have.
    given = context.environment
    of_run = {"PATH": installation.search_path(given), **passphrase.variables(given)}
    context = replace(context, environment={**given, **of_run})
    yield from toolchain.examine(context)
    of_project = list(project.examine(context))
    yield from of_project
    stack, findings = project.read_stack(context)
    yield from findings
    has_failed = False
    for finding in _cluster_and_targets(context, stack):
        has_failed |= finding.is_failure
        yield finding
    if stack.name and stack.settings and not has_failed:
        yield from run_check(DEPLOYMENT, partial(_refusals, context, stack.name))
    if context.self_test and not (stack.settings and stack.settings.capabilities.self_test):
        remedy = (
            f"run the self-test for a stack that has pangolin-api in {wording.setting('targets')}"
        )
        yield failed("self-test", "the self-test needs Pangolin's Integration API", remedy, USAGE)
    has_project = not any(it.is_failure for it in of_project if it.name == project.NAME)
    yield from backend.examine(context, stack, has_project=has_project)


def _cluster_and_targets(context: DoctorContext, stack: project.CheckedStack) -> Iterator[Finding]:
    yield from cluster.examine(context, stack)
    if stack.settings is not None:
        for target in targets.active(stack.settings):
            if not target.cluster_check:
                yield from target.examine(context, stack.settings)


def _refusals(context: DoctorContext, stack: str) -> Iterator[Finding]:
    """Yield a failure for each reason why `pic up` would refuse the stack."""
    values = stack_config.unparsed_settings(context.root, stack, context.pairs)
    for refusal in readiness.refusals(stack, values, context.environment):
        message = f"{wording.command('up')} would refuse to deploy. {refusal.message}"
        if refusal.acknowledgeable:
            yield failed(DEPLOYMENT, message, readiness.how_to_approve())
        else:
            yield failed(DEPLOYMENT, message, exit_code=USAGE)
