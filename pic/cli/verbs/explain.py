"""Implements `pic explain`: says why a host is exposed or not, the whole way."""

import argparse
import sys
from collections.abc import Collection, Iterable, Mapping, Sequence
from difflib import get_close_matches

from pic.cli import common
from pic.cli.review import file_flags, file_summary, reporting
from pic.cli.views.status_view import find_guard_refusal
from pic.cli.watcher import finding
from pic.core import wording
from pic.core.errors import RefusedError, SettingsError
from pic.core.text import format_json, make_visible
from pic.model.names import (
    ASKING_KINDS,
    INGRESS,
    SERVICE,
    UnusableHostError,
    normalise_host,
)
from pic.model.notices import Ref, SourceAccount
from pic.model.ports import Port
from pic.model.read_failures import serialise_read_failures
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.host_views import (
    label_absent_hosts,
)
from pic.report.advice import pages
from pic.report.explain import explanation as report
from pic.report.plans import text as text_report
from pic.run import explanation_inputs
from pic.run.explanation_inputs import StackStatus

KINDS = {kind.lower(): kind for kind in ASKING_KINDS}
MOST_NEAR = 3
LONGEST_SHOWN = 100


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "explain",
        "Show why a host is down, and who can open it. pic follows a request through Pangolin's"
        " resource, the site, the proxy if there is one, the Service and its endpoints. The first"
        " broken link comes first, with its remedy. Each setting names where it comes from."
        " This command changes nothing. It exits with code 0 even if a link is broken, and with"
        " code 2 for an unknown host.\n\nOutside a project, pic shows what the watcher has"
        " published in the cluster, and how old it is. That needs only a kubeconfig.",
        f"  {pic} explain --stack prod app.example.com\n"
        f"  {pic} explain --stack prod ingress apps/web\n"
        f"  {pic} explain --stack prod httproute apps/web\n"
        f"  {pic} explain --stack prod tcp:15432\n"
        f"  {pic} explain --stack prod --snapshot prod.json app.example.com --output json\n"
        f"  {pic} explain app.example.com --offline --manifests deploy/",
    )
    verb.add_argument(
        "what",
        nargs="+",
        metavar="HOST",
        help=(
            "a host or a port, or one of ingress, httproute and service followed by NAMESPACE/NAME"
        ),
    )
    file_flags.add_manifests(verb)
    reporting.add_offline(verb)
    reporting.add_snapshot(verb)
    common.add_output(verb)
    finding.add_flag(verb)
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the explanation."""
    about = _parse_source_ref(options.what)
    reporting.check_sources(options)
    has_files = options.manifests or options.snapshot
    if has_files and options.watcher:
        raise SettingsError(["--watcher shows what is deployed, so it takes no files"])
    if not has_files and (found := finding.find_status(options, environment)):
        return _print_published_explanations(options, about, found)
    _, config = common.load_stack(options, environment, offline=options.offline)
    stack_status = explanation_inputs.read_status(
        config, reporting.prepare_sources(options, environment)
    )
    explainer = explanation_inputs.build_explainer(stack_status.context)
    common.check_snapshot(options, explainer.snapshot.cluster_id)
    if about and config.sources is not None and about not in config.sources:
        raise _make_unlisted_source_error(about, config.sources, options.component.name)
    file_summary.print_unselected_sources(
        options, explainer.snapshot, explainer.plan, config.settings
    )
    whose = "" if config.sources is None else f" of pic.Exposure {options.component.name}"
    source, explanations = _build_explanations(explainer, about, options.what[0], whose)
    planned = stack_status.context
    stack_status = explanation_inputs.read_all_access(stack_status, explanations)
    explainer = explanation_inputs.build_explainer(stack_status.context, planned)
    explanations = [explainer.explain(explanation.host) for explanation in explanations]
    as_json = options.output == "json"
    refusal = find_guard_refusal(planned) if explainer.is_run_refused else None
    text = _render_report(
        explanations, source, stack_status, explainer, refusal=refusal, as_json=as_json
    )
    sys.stdout.write(text)
    if options.verbose and not as_json:
        sys.stdout.writelines(f"{line}\n" for line in _list_help_pages(explanations))
    reporting.raise_if_unread(explainer.plan.unread, is_shown=not as_json)
    return 0


def _print_published_explanations(
    options: argparse.Namespace, about: Ref | None, found: finding.FoundStatus
) -> int:
    """Print the explanations that a watcher has published."""
    published = found.status
    as_json = options.output == "json"
    shown = published.shown
    source = None
    names = list[str]()
    if published.is_cut:
        raise SettingsError(
            [f"the stack is too large for published explanations. {found.pod_advice}"]
        )
    try:
        if about:
            source = _require_source_account(shown.sources, about)
            names = list(published.hosts_of.get(source.about.title, ()))
        else:
            names = [_resolve_host(published.explanations, options.what[0], "")]
    except SettingsError as error:
        if not shown.unread:
            raise SettingsError([str(error), found.heading]) from error
    explained = [published.explanations[name] for name in names]
    if as_json:
        document = report.build_document([explanation.json for explanation in explained], source)
        document = {**document, **serialise_read_failures(shown.unread), **found.as_json}
        print(format_json(document))
    else:
        parts = [found.heading, text_report.render_read_failures(shown.unread)]
        parts += [report.render_source(source, shown.absent)] if source else []
        parts += [
            report.join_visible_lines(explanation.text.split("\n")) for explanation in explained
        ]
        print("\n\n".join(filter(None, parts)))
    # First, because no remedy for a target helps while the watcher is gone.
    found.raise_if_stale()
    reporting.raise_if_unread(shown.unread, is_shown=not as_json)
    return 0


def _suggest_similar_sources(wanted: Ref, known: Iterable[Ref]) -> str:
    """Return a hint that names similar objects of the same kind; empty if there are none."""
    names = [str(ref) for ref in known if ref.kind == wanted.kind]
    near = get_close_matches(str(wanted), names, n=MOST_NEAR)
    return f" (did you mean {' or '.join(near)}?)" if near else ""


def _make_unlisted_source_error(about: Ref, given: frozenset[Ref], component: str) -> SettingsError:
    hint = _suggest_similar_sources(about, given)
    return SettingsError(
        [
            f"{about.kind} {make_visible(str(about)[:LONGEST_SHOWN])} is not among the ingresses of"
            f" pic.Exposure {component}{hint}. To expose it, add it to ingresses=[…] and run"
            " pulumi up"
        ]
    )


def _build_explanations(
    explainer: Explainer, about: Ref | None, argument: str, whose: str
) -> tuple[SourceAccount | None, list[Explanation]]:
    """Return the Ingress that a user asks about, if any, and the explanation of each host."""
    try:
        source = _resolve_source(explainer, about) if about else None
        known = explainer.hosts | explainer.foreign_hosts
        names = (
            explainer.list_source_hosts(source)
            if source
            else [_resolve_host(known, argument, whose)]
        )
    except SettingsError:
        if not explainer.snapshot.unread:
            raise
        # The target that did not answer may have it.
        return None, []
    if explainer.snapshot.hosts_unread:
        source = None  # without a response of Pangolin, planning has not looked at it
    return source, [explainer.explain(name) for name in names]


def _parse_source_ref(arguments: Sequence[str]) -> Ref | None:
    """Return the Ingress or the route that a user asks about; None for a host."""
    if (
        len(arguments) == 1
        and arguments[0].count("/") == 2
        and arguments[0].partition("/")[0].lower() in KINDS
    ):
        # As the output `hosts` names a source.
        arguments = arguments[0].split("/", 1)
    kind = KINDS.get(arguments[0].lower())
    if kind is None:
        if len(arguments) > 1:
            raise SettingsError(
                [
                    f"{wording.format_command('explain')} takes either one host"
                    " or ingress NAMESPACE/NAME"
                ]
            )
        return None
    namespace, slash, name = arguments[1].partition("/") if len(arguments) == 2 else ("", "", "")
    if not (namespace and slash and name) or "/" in name:
        raise SettingsError(
            [
                f"name the {kind} as NAMESPACE/NAME: {wording.format_command('explain')}"
                f" {kind.lower()} apps/web"
            ]
        )
    return Ref(kind, namespace, name)


def _resolve_host(known: Collection[str], text: str, whose: str) -> str:
    """Return the host that a user means, perhaps with the URL of a page there.

    Raises:
        SettingsError: Nothing names this host.
    """
    _, scheme_end, rest = text.partition("://")
    text = rest.partition("/")[0] if scheme_end else text
    shown = make_visible(text[:LONGEST_SHOWN])
    if "/" in text:
        kind, _, rest = shown.partition("/")
        problem = (
            f"{shown} is not a host. For an Ingress,"
            f" run {wording.format_command('explain')} ingress {shown}"
        )
        if kind.lower() in KINDS:
            name = rest if "/" in rest else f"NAMESPACE/{rest}"
            problem = (
                f"{shown} is not a host. Run {wording.format_command('explain')}"
                f" {kind.lower()} {name}"
            )
        raise SettingsError([problem])
    if text in known:
        return text
    try:
        host = port.name if (port := Port.parse(text.lower())) else normalise_host(text)
    except UnusableHostError as error:
        raise SettingsError([f"{shown} is not a host: {error}"]) from error
    if host not in known:
        kind = SERVICE if port else INGRESS
        near = get_close_matches(host, sorted(known), n=MOST_NEAR)
        hint = f" (did you mean {' or '.join(map(make_visible, near))}?)" if near else ""
        raise SettingsError(
            [
                f"no {kind}{whose} asks for {shown}, and pic has no record of that host{hint}."
                f" Run {wording.get_renderer().format_overview_command()} to see"
                f" every {kind} and its hosts"
            ]
        )
    return host


def _resolve_source(explainer: Explainer, about: Ref) -> SourceAccount:
    if source := explainer.get_source_account(about.key):
        return source
    if about.kind != SERVICE and not explainer.settings.reads_kind(about.kind):
        kind = about.kind.lower()
        raise SettingsError(
            [
                f"this stack does not read any {about.kind}. Add {kind} to"
                f" {wording.name_setting('sources')}"
            ]
        )
    return _require_source_account(explainer.plan.sources, about)


def _require_source_account(sources: Sequence[SourceAccount], about: Ref) -> SourceAccount:
    if source := next((account for account in sources if account.about == about), None):
        return source
    hint = _suggest_similar_sources(about, (account.about for account in sources))
    which = " with tcp-ports or udp-ports" if about.kind == SERVICE else ""
    raise SettingsError(
        [
            f"there is no {about.kind} {make_visible(str(about)[:LONGEST_SHOWN])}{which}{hint}. Run"
            f" {wording.get_renderer().format_overview_command()} to see every {about.kind}"
        ]
    )


def _render_report(  # noqa: PLR0913 - the parts of the report, and its format
    explanations: Sequence[Explanation],
    source: SourceAccount | None,
    stack_status: StackStatus,
    explainer: Explainer,
    *,
    refusal: RefusedError | None,
    as_json: bool,
) -> str:
    plan = explainer.plan
    if as_json:
        hosts = [
            report.as_json(
                explanation,
                stack_status.serialise_state(explanation),
                stack_status.trace_request(explanation),
            )
            for explanation in explanations
        ]
        document = {**report.build_document(hosts, source), **serialise_read_failures(plan.unread)}
        if refusal:
            document["nextRunRefused"] = str(refusal)
        return format_json(document) + "\n"
    absent = label_absent_hosts(explainer.views)
    parts = [report.render_source(source, absent)] if source else []
    parts += [
        report.render(explanation, stack_status.trace_request(explanation))
        for explanation in explanations
    ]
    if refusal:
        lines = f"The guard refuses the next run: {refusal}".split("\n")
        parts.insert(0, report.join_visible_lines(lines))
    return "\n\n".join(filter(None, (text_report.render_read_failures(plan.unread), *parts))) + "\n"


def _list_help_pages(explanations: Sequence[Explanation]) -> list[str]:
    """Return the pages that explain the hosts' stop reasons, held changes and notices."""
    reasons = [
        reason
        for explanation in explanations
        for reason in (
            explanation.stop.name,
            *(held.verdict.value for held in explanation.held),
            *(notice.reason.value for notice in explanation.notices),
        )
    ]
    return pages.list_reason_pages(filter(None, reasons))
