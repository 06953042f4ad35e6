"""Runs every check of `pic doctor`, one after the other."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from pic.backend import installation, passphrase
from pic.cli.doctor import backend, cluster, project, toolchain
from pic.cli.setup import readiness, remedies
from pic.core import wording
from pic.report.findings import (
    USAGE,
    Finding,
    as_json,
    as_text,
    choose_exit_code,
    make_failure,
    run_check,
)
from pic.run import stack_config
from pic.targets import registry as targets
from pic.targets.base.doctor_context import DoctorContext

__all__ = ["DoctorContext", "Finding", "as_json", "as_text", "choose_exit_code", "examine"]
DEPLOYMENT = "deployment"


def examine(context: DoctorContext) -> Iterator[Finding]:
    """Yield the findings of all checks, each as soon as it is known.

    A failed check does not stop the others, unless they depend on it: then they are skipped.
    """
    with remedies.name_stack_in_commands(context.root, context.stack):
        yield from _run_all_checks(context)


def _run_all_checks(context: DoctorContext) -> Iterator[Finding]:
    # The CLI, and its passphrase, are those that a run would have.
    given = context.environment
    of_run = {"PATH": installation.build_search_path(given), **passphrase.make_variables(given)}
    context = replace(context, environment={**given, **of_run})
    yield from toolchain.examine(context)
    of_project = list(project.examine(context))
    yield from of_project
    stack, findings = project.read_stack(context)
    yield from findings
    has_failed = False
    for finding in _check_cluster_and_targets(context, stack):
        has_failed |= finding.is_failure
        yield finding
    if stack.name and stack.settings and not has_failed:
        yield from run_check(DEPLOYMENT, partial(_check_deployment, context, stack.name))
    if context.self_test and not (stack.settings and stack.settings.capabilities.self_test):
        remedy = (
            "run the self-test for a stack that has pangolin-api in"
            f" {wording.name_setting('targets')}"
        )
        yield make_failure(
            "self-test", "the self-test needs Pangolin's Integration API", remedy, USAGE
        )
    has_project = not any(
        finding.is_failure for finding in of_project if finding.name == project.NAME
    )
    yield from backend.examine(context, stack, has_project=has_project)


def _check_cluster_and_targets(
    context: DoctorContext, stack: project.CheckedStack
) -> Iterator[Finding]:
    yield from cluster.examine(context, stack)
    if stack.settings is not None:
        for target in targets.load_active_targets(stack.settings):
            if not target.cluster_check:
                yield from target.examine(context, stack.settings)


def _check_deployment(context: DoctorContext, stack: str) -> Iterator[Finding]:
    """Yield a failure for each reason why `pic up` would refuse the stack."""
    values = stack_config.read_unparsed_settings(context.root, stack, context.pairs)
    for refusal in readiness.find_refusals(stack, values, context.environment):
        message = f"{wording.format_command('up')} would refuse to deploy. {refusal.message}"
        if refusal.acknowledgeable:
            yield make_failure(DEPLOYMENT, message, readiness.describe_how_to_approve())
        else:
            yield make_failure(DEPLOYMENT, message, exit_code=USAGE)
