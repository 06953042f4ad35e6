"""Checks that all reports agree on each host of a plan, which is part of the fourth invariant.

After a command, each report is rendered from the snapshot of that command's last plan, and its
output is read. That sends no request, so the check neither disturbs a history nor slows it much.
"""

import html
import re
from collections import Counter
from unittest.mock import patch

from pic.cli.deploy import protection_check
from pic.cli.views.status_view import Shown
from pic.planning.decision_log import FullDecisionLog
from pic.report import event_texts, page
from pic.report.explain import explanation, exposure
from pic.report.plans import review, text
from pic.run import explanation_inputs, plan_steps, published_status
from pic.run.context import RunContext
from pic.run.survey import read_survey
from pic.targets import registry
from pic.watch.status import health, metrics

HELD, KEPT, REFUSED, OTHER = STATES = "held", "kept", "refused", "other"
_PAGE_ROW = re.compile(
    r'<th scope="row"[^>]*>([^<]*)</th>\s*<td class="access">.*?'
    r'<td class="state"><span class="pill (\w+)">([^<]*)',
    re.DOTALL,
)


class Agreement:
    """Runs the commands of one history, and tells the referee where their reports disagree."""

    def __init__(self, referee):
        self._referee, self._seen = referee, set()

    def run(self, verb, *arguments, **keywords):
        compute_changes, calls = plan_steps.compute_changes, []

        def noted_compute_changes(*inputs):
            calls.append(inputs)
            return compute_changes(*inputs)

        def unnoted_read_survey(*inputs):
            # The check of protections plans once more, and the last line is not about that plan.
            with patch.object(plan_steps, "compute_changes", compute_changes):
                return read_survey(*inputs)

        with (
            patch.object(plan_steps, "compute_changes", noted_compute_changes),
            patch.object(protection_check, "read_survey", unnoted_read_survey),
        ):
            result = verb(*arguments, **keywords)
        if calls:
            self._check_plan(*calls[-1], result.out)
        return result

    def _check_plan(self, config, snapshot, plan, printed):
        # Most plans repeat an earlier one, and a plan without notices only exposes its hosts.
        last_line = "".join(re.findall(r"(?m)^(?:Done|Nothing else to do): .*", printed))
        reasons = frozenset((notice.reason, notice.about, notice.host) for notice in plan.notices)
        live = frozenset(resource.host for resource in snapshot.live)
        key = reasons, live, tuple(plan.statuses.items()), bool(last_line)
        if plan.notices and not snapshot.hosts_unread and key not in self._seen:
            self._seen.add(key)
            self._referee.met["plans whose reports were compared"] += 1
            context = _plan_with_full_log(config, snapshot)
            self._referee.report(4, "", find_disagreements(context, last_line))


def _plan_with_full_log(config, snapshot):
    log = FullDecisionLog()
    inputs = snapshot, config.settings, config.label, config.ownership, log
    plan = registry.build_plan(*inputs, protects_only=config.protects_only)
    changes = plan_steps.compute_changes(config, snapshot, plan)
    return RunContext(config, None, snapshot, plan, changes, log=log)


def find_disagreements(context, last_line):
    """Yield the symptoms for one plan. `last_line` is that of `pic up`, or empty."""
    plan, explainer = context.plan, explanation_inputs.build_explainer(context)
    rows = exposure.build_rows(explainer, everything=True)
    on_page = _read_page(page.render(exposure.ExposureReport(title="", rows=rows)))
    assert len(on_page) == len(rows), "the page's rows were not recognised"
    status = Shown.of(context, published_status.build_report(context, ()))
    status_text, plan_text = status.format_text("", text.USUAL), text.render_plan(plan)
    reviewed = review.build(review.StackRef("pic", ""), plan, context.changes)
    held = {entry["host"] for entry in review.as_json(reviewed)["held"]}
    events = event_texts.build_warning_texts(plan.notices, context.snapshot.ingresses, plan.held)
    for host, state in on_page.items():
        # Each reader returns the states that fit its report's output.
        readings = {
            "explain": _read_explanation(explainer.explain(host)),
            "status": _read_status(status_text, host),
            "plan": _read_plan(plan_text, host),
            "the review": _read_review(held, host),
            "an Event": _read_events(events, host),
        }
        for report, states in readings.items():
            if state not in states:
                yield f"{report} and the page disagree", f"{host}: {sorted(states)} or {state}"

    outputs = {"status": status_text, "plan": plan_text, "the review": text.render_review(reviewed)}
    if last_line:
        outputs["up"] = last_line
    yield from _compare_refused_counts(plan, outputs, on_page)
    yield from _compare_metrics(context, on_page)


def _read_page(document):
    return {
        html.unescape(host): word if word in STATES else OTHER
        for host, _, word in _PAGE_ROW.findall(document)
    }


def _read_explanation(explained):
    ending = explanation.as_json(explained)["ending"]
    if ending == HELD:
        return {KEPT if " is kept" in explanation.render(explained).splitlines()[0] else HELD}
    return {REFUSED if ending == REFUSED else OTHER}


def _read_status(output, host):
    name = re.escape(host)
    hosts = re.sub(r"DNS records in Pi-hole:\n(.+\n)*", "", output)
    # One source may be refused while another one gets the host.
    is_refused = re.search(rf"(?m)^(refused +{name}\s|  [!*] {name} +offline)", hosts)
    refused = {REFUSED} if is_refused else set()
    if row := re.search(rf"(?m)^(?:ready|pending|error)(?: \((\w+)[^)]*\))? +{name}\s", hosts):
        return {row[1]} if row[1] in STATES else {OTHER, *refused}
    held = {HELD} if re.search(rf"! {name}(/A+)?\s", hosts) else set()
    return {OTHER, KEPT, *held, *refused}


def _read_plan(output, host):
    # Only the table of hosts has more than two columns.
    if row := re.search(rf"(?m)^{re.escape(host)}  +\S.*  \S.*", output):
        return set(re.findall(r"\((held|kept)\)", row[0])) or {OTHER}
    return STATES


def _read_review(held, host):
    if host in held:
        return {HELD}
    return STATES if held & {f"{host}/A", f"{host}/AAAA"} else {KEPT, REFUSED, OTHER}


def _read_events(events, host):
    beginnings = f"{host} ", f"the change to {host} "
    is_held = any(event.held_digests and event.text.startswith(beginnings) for event in events)
    return {HELD} if is_held else STATES


def _compare_refused_counts(plan, outputs, on_page):
    # The page has no row for a rule without a host.
    nameless = sum(any(not outcome.host for outcome in source.hosts) for source in plan.sources)
    expected = Counter(on_page.values())[REFUSED] + nameless
    for report, output in outputs.items():
        count = max(map(int, re.findall(r"(\d+) hosts? refused", output)), default=0)
        if count != expected:
            yield f"{report} and the page count other refused hosts", f"{count} or {on_page}"


def _compare_metrics(context, on_page):
    """Compare the counts. The page shows a state in Pi-hole only for a name that is no host."""
    if context.unread_targets:
        return
    watcher = health.Health(targets=context.settings.targets)
    watcher.record_evaluation(context.plan, context.plan.notices)
    families = {family.name: family for family in metrics.build_families(watcher.values)}
    for state, label in ((KEPT, "held"), (REFUSED, "refused")):
        by_target = {
            sample.labels["target"]: sample.value
            for sample in families["pic_hosts"].samples
            if sample.labels["state"] == label
        }
        most = sum(by_target.values())
        if not most - by_target.get("pihole", 0) <= Counter(on_page.values())[state] <= most:
            yield f"the metric and the page count other {state} hosts", f"{by_target} or {on_page}"
