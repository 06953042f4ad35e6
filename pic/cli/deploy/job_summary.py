"""Shows on the page of an unattended job what its `pic up` has left undone or unprotected.

A refused host does not fail the job, and nobody reads the log of a green job.
"""

import textwrap
import xml.etree.ElementTree as ET
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

from pic.cli.deploy import conclusion
from pic.cli.deploy.deploying import ProtectionCheck, RunOutcome
from pic.cli.review.reporting import SUMMARY
from pic.core import logs, runner_commands
from pic.core.errors import PicError
from pic.core.text import make_visible
from pic.model.notices import Ending, Verdict
from pic.planning.decision_log import FullDecisionLog
from pic.report import troubles as words
from pic.report.layout import groups
from pic.report.layout.blocks import format_sentence
from pic.report.plans import accounts, text
from pic.run import plan_steps
from pic.run.context import RunContext

# GitLab has neither a summary nor warnings. Its jobs keep these files, and it lists the failed
# tests of the second one on the page of the pipeline.
GITLAB_SUMMARY = "pic-summary.md"
GITLAB_TESTS = "pic-refused.xml"


def write(record: RunOutcome, error: PicError | None, environment: Mapping[str, str]) -> None:
    """Write the summary, and a warning for each host that is not as asked. This fails no job."""
    findings = record.protection.findings if record.protection else ()
    undone = [(it.host, words.describe_trouble(it)) for it in findings if it.fails_run]
    if record.context:
        named = {finding.host for finding in findings}
        undone += _find_undeployed_hosts(record.context, named)
    undone = [(make_visible(host), make_visible(why)) for host, why in undone]
    # As a block of code, no text from the cluster counts as Markdown.
    body = textwrap.indent("\n\n".join(filter(None, _render_sections(record, error))), "    ")
    path = environment.get(SUMMARY)
    try:
        if environment.get("GITLAB_CI"):
            path = GITLAB_SUMMARY
            _build_junit_report(undone).write(GITLAB_TESTS, encoding="utf-8")
        elif environment.get("GITHUB_ACTIONS"):
            for host, why in undone:
                runner_commands.print_annotation("warning", f"{host} {why}")
        if path:
            with Path(path).open("a", encoding="utf-8") as file:
                file.write(f"### pic up\n\n{body}\n")
    except OSError as failure:
        logs.log(logs.WARN, f"cannot write the summary of the job: {failure}")


def _find_undeployed_hosts(
    context: RunContext, named: Collection[str]
) -> Iterator[tuple[str, str]]:
    """Yield each further host that pic refuses, holds or keeps, with the cause in one line."""
    if not context.plan.notices:
        return
    # A deployment keeps no full log, and so no account of its sources.
    plan = plan_steps.build_plan(context.config, context.snapshot, FullDecisionLog())
    for source in plan.sources:
        for outcome in source.hosts:
            is_named = outcome.host in named and outcome.stop.reason not in tuple(Verdict)
            if outcome.ending in (Ending.REFUSED, Ending.HELD) and not is_named:
                state = accounts.describe_host_state(outcome, accounts.ALL_LIVE)
                why = (
                    f"is {state} for {source.about.title}. {format_sentence(outcome.stop.message)}"
                )
                yield outcome.host or "a rule without a host", why


def _render_sections(record: RunOutcome, error: PicError | None) -> Iterator[str]:
    check = record.protection or ProtectionCheck()
    if check.error:
        yield f"Failed: {check.error}"
    if error and error is not check.error:
        yield f"Failed: {error}"
    if record.context is None or record.result is None:
        return
    plan = record.context.plan
    held = record.result.changes.held
    yield text.render_held(conclusion.list_holds_in_force(record.result))
    yield text.render_warnings(
        words.omit_cited(groups.omit_hold_notices(held, plan.notices), check.findings)
    )
    yield (
        text.render_changes(conclusion.select_completed_changes(record.result))
        or "This run has changed no host."
    )
    yield words.format_accepted(check.findings)
    yield check.success


def _build_junit_report(undone: list[tuple[str, str]]) -> ET.ElementTree:
    """Return a report in JUnit's format, with a failed test for each host."""
    suite = ET.Element("testsuite", name="pic")
    for host, why in undone:
        case = ET.SubElement(suite, "testcase", classname="pic", name=host)
        ET.SubElement(case, "failure").text = why
    return ET.ElementTree(suite)
