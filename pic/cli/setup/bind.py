"""Binds a stack to its cluster for `pic init`, and reports the cluster's missing prerequisites.

The id of the cluster in the stack file is what later keeps a wrong kubeconfig from removing hosts:
the guard refuses any other cluster.
"""

import json
import secrets
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from pic.backend import passphrase
from pic.cli.setup import (
    auto_approve,
    cluster_choice,
    controllers,
    gateways,
    readiness,
    register,
    target,
    tunnels,
)
from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.cluster.review_access import CRDS, fetch_served_kinds, is_allowed
from pic.core import named_files, wording
from pic.core.errors import ClusterError, PicError, SettingsError
from pic.core.remedies import Set
from pic.planning.ownership import rebuild
from pic.report.layout.blocks import format_sentence
from pic.run import pulumi_keys
from pic.settings import plain_values
from pic.settings.fields import FILE_KEYS
from pic.settings.kinds import PANGOLIN, choose_register_namespace
from pic.settings.parse import Settings, parse
from pic.settings.stack_file import StackFile
from pic.targets import registry
from pic.targets.base.setup import Ask, Line, Rerun, SetupResult, ask_for_setting
from pic.targets.registry import list_up_permissions

NEXT_VERBS = ("diff", "up")
_SITE = "defaultTunnel"
_RUN_PROGRAM = "PULUMI_RUN_PROGRAM"
_NOT_READY = "The stack is not ready."


@dataclass(frozen=True, slots=True)
class BindResult:
    """The output of `pic init`, and its exit code.

    Attributes:
        is_ready: The stack can expose a host. Exit code 0 does not imply that, because a script
            may write the stack first, and add the tunnel or the key later.
        warning: The lines that precede all other output.
    """

    text: str
    exit_code: int
    is_ready: bool = False
    warning: Sequence[str] = ()


def bind_stack(  # noqa: PLR0913 - the last six are optional
    root: Path,
    stack: str,
    overrides: Mapping[str, object],
    environment: Mapping[str, str],
    ask: Ask = lambda _: "",
    *,
    is_asked: bool = False,
    asked: Sequence[str] = (),
    next_verbs: Sequence[str] = NEXT_VERBS,
    has_job: bool = False,
    offers_pulumi: bool = True,
) -> BindResult:
    """Write the stack file of a stack, and check its cluster.

    Args:
        root: The folder of the project.
        stack: The name of the stack, which may already have a file.
        overrides: Settings from the command line, which go into the file.
        environment: Selects the cluster, with KUBECONFIG.
        ask: Asks the user a question; an empty answer leaves it open.
        is_asked: A user answers the questions. Then no new stack is written that exposes nothing.
        asked: The questions so far, to which `ask` adds. Flags may have left none to ask.
        next_verbs: The verbs to suggest if the stack is ready.
        has_job: The account of a job is set up next, and with it the namespace of the register.
        offers_pulumi: The next steps may include a plain `pulumi up`.

    Raises:
        SettingsError: The settings are invalid, or the stack belongs to another cluster.
        ClusterError: The cluster does not answer.
    """
    file = StackFile(root, stack)
    file.refuse_other_sources()
    stored = file.read_settings() if file.path.exists() else {}
    keys = pulumi_keys.read_keys(root, stack)
    overrides = {**overrides, **cluster_choice.take_context(keys, {**stored, **overrides})}
    given = {**stored, **overrides}
    # Which names a site or a tunnel may have depends on the target, which may still be open.
    known = {key: value for key, value in given.items() if key != _SITE or "targets" in given}
    settings, _ = parse(known, environment)
    cluster = cluster_choice.resolve_cluster(keys, settings, environment)
    transport = listing.connect_to_cluster(cluster)
    if "targets" not in given:
        overrides = {
            **overrides,
            **_choose_target(given, settings, transport, ask, is_asked=is_asked),
        }
        settings, _ = parse({**stored, **overrides}, environment)
    elif is_asked and stored and not file.is_set_up():
        overrides = {**overrides, **target.ask_for_missing(given, settings, ask)}
        settings, _ = parse({**stored, **overrides}, environment)
    examine = partial(_review_targets, file, environment, ask, has_site=_SITE in given)
    review = examine(settings)
    while review.is_unread and "pangolinUrl" not in given:
        if not (
            answers := target.ask_for_corrections(settings, list(map(str, review.problems)), ask)
        ):
            break
        overrides = {**overrides, **answers}
        settings, _ = parse({**stored, **overrides}, environment)
        review = examine(settings)
    found = {_SITE: review.site, "pangolinUrl": review.url}
    overrides = {**overrides, **{key: value for key, value in found.items() if value}}
    settings, _ = parse({**stored, **overrides}, environment)
    proxies, offered = _offer_proxies(given, transport, settings, ask)
    overrides = {**overrides, **proxies}
    settings, _ = parse({**stored, **overrides}, environment)
    result = write_stack_file(
        file,
        overrides,
        settings,
        transport,
        ask,
        review=review,
        is_asked=is_asked,
        asked=asked,
        next_verbs=next_verbs,
        environment=environment,
        has_job=has_job,
        offers_pulumi=offers_pulumi,
        objection=partial(
            _check_deployable, file, environment, is_new=not file.path.exists(), has_job=has_job
        ),
    )
    advice = [
        *target.list_advice(settings),
        *controllers.list_advice(settings),
    ]
    for notice in pulumi_keys.compare_keys(keys, settings, environment):
        advice += ["", f"Warning: {notice.message}."]
    bound = [cluster_choice.describe_binding(stack, cluster.pinned)] if file.is_set_up() else []
    text = "\n".join([*bound, result.text, *advice, *([""] if offered else []), *offered])
    return replace(result, text=text, warning=target.format_operator_warning(settings))


def _offer_proxies(
    given: Mapping[str, object], transport: Transport, settings: Settings, ask: Ask
) -> tuple[dict[str, object], list[str]]:
    """Return the settings for the proxies that the user wants, and lines about the others."""
    values: dict[str, object] = {}
    lines: list[str] = []
    if "controllers" not in given and settings.capabilities.hosts:
        chosen, lines = controllers.offer(transport, settings, ask)
        if chosen:
            values["controllers"] = chosen
    if "gateways" not in given and settings.capabilities.hosts:
        of_gateways, others = gateways.offer(transport, settings, ask)
        values.update(of_gateways)
        lines += others
    return values, lines


def _review_targets(
    file: StackFile, environment: Mapping[str, str], ask: Ask, settings: Settings, *, has_site: bool
) -> SetupResult:
    reviews = (
        active_target.review_setup(
            file, settings, environment, partial(ask_for_setting, ask, key=_SITE), has_site=has_site
        )
        for active_target in registry.load_active_targets(settings)
    )
    first, *others = [*filter(None, reviews), SetupResult()]
    # Only the first target asks questions.
    return replace(
        first,
        notes=[*first.notes, *(line for review in others for line in review.notes)],
        unchecked=[*first.unchecked, *(line for review in others for line in review.unchecked)],
    )


def _choose_target(
    given: Mapping[str, object],
    settings: Settings,
    transport: Transport,
    ask: Ask,
    *,
    is_asked: bool,
) -> Mapping[str, object]:
    """Return the settings that name the target of a new stack; none for a stored one.

    Raises:
        SettingsError: A script has named no target.
    """
    # The operator may have hosts of a stack that is bound already: moving them is a migration.
    if settings.cluster_id:
        return {}
    if pihole := target.offer_pihole(settings, ask):
        return pihole
    # A variable must not take a stack away from the operator that a flag names.
    if settings.has_tunnel_namespace:
        settings = replace(settings, pangolin_url="")
    has_operator = not any(_find_missing_crds(transport))
    if chosen := target.offer(given, settings, ask, has_operator=has_operator):
        return chosen
    if settings.has_tunnel_namespace:
        return target.OPERATOR
    if not is_asked:
        raise SettingsError([target.UNNAMED])
    return target.OPERATOR if has_operator else {}


def write_stack_file(  # noqa: PLR0913 - the last nine are optional
    file: StackFile,
    overrides: Mapping[str, object],
    settings: Settings,
    transport: Transport,
    ask: Ask = lambda _: "",
    *,
    review: SetupResult | None = None,
    is_asked: bool = False,
    asked: Sequence[str] = (),
    next_verbs: Sequence[str] = NEXT_VERBS,
    environment: Mapping[str, str] = {},
    has_job: bool = False,
    offers_pulumi: bool = True,
    objection: Callable[[], BindResult | None] = lambda: None,
) -> BindResult:
    """Write the stack file for a connected cluster, and check that cluster.

    `objection` is the last check, for a written stack that has passed all the others.

    Raises:
        SettingsError: The stack belongs to another cluster, or the file cannot be written.
        ClusterError: The cluster does not answer.
    """
    cluster_id = listing.read_cluster_id(transport, settings)
    if settings.cluster_id not in ("", cluster_id):
        raise SettingsError(
            [
                f"stack {file.stack} belongs to cluster {settings.cluster_id}, but this is cluster"
                f" {cluster_id}. Check {wording.name_setting('context')} and KUBECONFIG, or use"
                f" another stack. {rebuild.format_advice(settings, [Set('clusterId', cluster_id)])}"
            ]
        )
    found = tunnels.read(transport, settings)
    chosen = tunnels.choose(found or {}, settings, ask)
    review = review or SetupResult()
    crds = list(_find_missing_crds(transport)) if settings.capabilities.objects else []
    with_tunnels = _with_chosen_settings(settings, chosen)
    needed = () if found is None else tunnels.describe_open_choice(found, with_tunnels)
    is_new = not file.is_set_up()
    asks_at_terminal = ask if is_asked else None
    is_asked = is_asked and is_new
    stored = file.read_settings() if file.path.exists() else {}
    given = {**stored, **overrides}
    if is_asked and (crds or needed or review.is_open):
        of_target = review.problems or review.unchecked
        why = _describe_missing_target() if crds else needed or of_target
        return _make_unwritten_result({**overrides, **chosen}, why)
    if not settings.register_namespace:
        namespace = register.choose_namespace(file, transport, with_tunnels, asks_at_terminal)
        chosen["registerNamespace"] = namespace
    # Flags that leave nothing to ask come from a script, even if it has a terminal.
    is_interview = is_asked and bool(asked or stored)
    values: dict[str, object] = {**overrides, "clusterId": cluster_id}
    if not settings.stack_id:
        values.update(_choose_first_settings(given, settings, ask, is_interview=is_interview))
    values.update(chosen)
    settings = _with_chosen_settings(settings, chosen)
    # The namespace of a job is among the steps to which the user has yet to agree.
    may_create = is_new and not has_job
    created = (
        register.create_usual_namespace(transport, choose_register_namespace(settings))
        if may_create
        else ()
    )
    missing = [
        *crds,
        *(_suggest_integration_api() if crds else ()),
        *_find_missing_permissions(transport, settings),
        *_check_register_namespace(transport, settings, has_job=has_job),
    ]
    # Last, so that an error of the cluster leaves no file behind.
    lines = [*created, *_write_settings(file, values)]
    if needed and not settings.cluster_id:
        # A stack that was bound before may have hosts, and moving those is a migration.
        needed = [*needed, *_suggest_integration_api()]
    awaited = () if found is None else tunnels.describe_missing_tunnel(found, settings)
    next_steps = _list_next_steps(file.stack, next_verbs, environment, offers_pulumi=offers_pulumi)
    result = _build_result(lines, missing, needed or awaited, review, next_steps)
    if result.is_ready and (refused := objection()):
        notes = ["", *review.notes] if review.notes else []
        return replace(refused, text="\n".join([*lines, *notes, "", _NOT_READY, refused.text]))
    return result


def _choose_first_settings(
    given: Mapping[str, object], settings: Settings, ask: Ask, *, is_interview: bool
) -> dict[str, object]:
    """Return the id for a stack that has none, and the setting that a user is offered."""
    values: dict[str, object] = {"stackId": secrets.token_hex(8)}
    if is_interview and settings.capabilities.hosts:
        values.update(auto_approve.choose(given, ask))
    return values


def _check_deployable(
    file: StackFile, environment: Mapping[str, str], *, is_new: bool, has_job: bool
) -> BindResult | None:
    """Say why `pic up` would not deploy a written stack; None if it would.

    The exit code is 0 unless the stack file is wrong for this cluster. A script may go on to
    install what is missing, or to approve the run.
    """
    up = wording.format_command("up")
    try:
        found = readiness.find_refusals(
            file.stack, file.read_settings(), environment, creates_namespace=has_job
        )
    except PicError as error:
        return BindResult(
            "\n".join(_format_section(f"{up} would fail:", str(error).splitlines())), 0
        )
    if not found:
        return None
    lines = [
        *_format_section(f"{up} would refuse to deploy:", [refusal.message for refusal in found])
    ]
    if all(refusal.acknowledgeable for refusal in found):
        return BindResult(
            "\n".join([*lines, format_sentence(readiness.describe_how_to_approve())]), 0
        )
    if is_new:
        lines += [
            f"To give this new stack another name, delete {file.display_path}, and repeat this"
            " command with --stack NAME",
            "The new stack would not manage the hosts of another stack. To manage those, run pic in"
            " the folder of their project instead.",
        ]
    return BindResult("\n".join(lines), ClusterError.exit_code)


def _write_settings(file: StackFile, values: Mapping[str, object]) -> Sequence[str]:
    """Write settings, and return a line for each, with the value that it replaces."""
    before = file.read_settings() if file.path.exists() else {}
    file.write_settings(values)
    lines = [f"wrote {file.display_path}"]
    for key, value in values.items():
        lines.append(f"  {wording.name_setting(key)}: {value}")
        old = str(_format_flag_value(before.get(key, value)))
        if plain_values.expand_text(key, before.get(key)) == plain_values.expand_text(key, value):
            continue
        # A flag spells `true` as text, and the file may have a boolean.
        if old.lower() != str(_format_flag_value(value)).lower():
            if key in FILE_KEYS:
                old = named_files.format_path(old)
            lines.append(f"    This replaces {old}")
    return lines


def _list_next_steps(
    stack: str, verbs: Sequence[str], environment: Mapping[str, str], *, offers_pulumi: bool
) -> Sequence[str]:
    if not verbs:
        return ()
    if wording.get_renderer().is_scheduled:
        return (
            f"  {wording.format_stack_command('diff')}",
            f"Then commit, push, and run {wording.name_deployer()}.",
        )
    commands = [f"  {wording.format_stack_command(verb)}" for verb in verbs]
    if not offers_pulumi:
        return commands
    return (
        *commands,
        "Or deploy with Pulumi itself:",
        *list_pulumi_setup(stack, environment),
        f"  pulumi up --stack {stack}",
    )


def list_pulumi_setup(stack: str, environment: Mapping[str, str]) -> Iterator[str]:
    """Yield the commands without which Pulumi's own commands ask questions, or need flags."""
    assignments = [f"{passphrase.VARIABLE}="] if passphrase.make_variables(environment) else []
    # With this, a refresh and a destroy run pic's checks, and need no flag.
    if environment.get(_RUN_PROGRAM) != "true":
        assignments.append(f"{_RUN_PROGRAM}=true")
    if assignments:
        yield f"  export {' '.join(assignments)}"
    yield f"  pulumi stack select --create {stack}"


def _suggest_integration_api() -> Sequence[str]:
    return (
        "To use the Integration API instead, which is recommended:",
        f"  {wording.format_stack_command('init')} --config targets=pangolin-api {target.FLAGS}",
    )


def _describe_missing_target() -> Sequence[Line]:
    return (
        "pic needs the URL of Pangolin's dashboard, or an operator in the cluster.",
        f"To create an API key, see {wording.format_command('help')} pangolin-api. Then run:",
        Rerun("  ", target.FLAGS),
    )


def _make_unwritten_result(answers: Mapping[str, object], why: Sequence[Line]) -> BindResult:
    """Say why there is no stack. Each command in the text carries the answers so far."""
    renderer = wording.get_renderer()
    values = (shlex.quote(f"{key}={_format_flag_value(value)}") for key, value in answers.items())
    flags = " ".join([renderer.stack_flags, *(f"--config {pair}" for pair in values)]).strip()
    lines = ["", "pic wrote no stack, because the stack would not expose your hosts.", *why]
    with wording.use_renderer(replace(renderer, stack_flags=flags)):
        return BindResult("\n".join(map(str, lines)), ClusterError.exit_code)


def _format_flag_value(value: object) -> object:
    if isinstance(value, dict):
        return json.dumps(value, default=str)
    if not isinstance(value, list):
        return value
    return (
        ",".join(value) if all(isinstance(member, str) for member in value) else json.dumps(value)
    )


def _with_chosen_settings(settings: Settings, chosen: Mapping[str, str]) -> Settings:
    parsed, _ = parse(chosen, {})
    return replace(
        settings,
        tunnel_namespace=parsed.tunnel_namespace or settings.tunnel_namespace,
        default_tunnel=chosen.get(_SITE, settings.default_tunnel),
        register_namespace=parsed.register_namespace or settings.register_namespace,
    )


def _find_missing_crds(transport: Transport) -> Iterator[str]:
    served = fetch_served_kinds(transport)
    for plural in CRDS:
        if plural not in served:
            yield f"CRD {plural}.{PANGOLIN} is missing: {listing.INSTALL_HINT}"


def _find_missing_permissions(transport: Transport, settings: Settings) -> Iterator[str]:
    required = (
        permission for permission in list_up_permissions(settings) if not permission.optional
    )
    if denied := [permission for permission in required if not is_allowed(transport, permission)]:
        yield from (f"the permission to {permission} ({permission.why})" for permission in denied)
        yield (
            f"Grant the permissions ({wording.format_command('help')} permissions), and run"
            f" {wording.format_stack_command('init')}"
        )


def _check_register_namespace(
    transport: Transport, settings: Settings, *, has_job: bool
) -> Iterator[str]:
    namespace = choose_register_namespace(settings)
    if has_job and register.is_absent(transport, namespace):
        return
    if (finding := register.examine(transport, namespace)).is_failure:
        yield f"{finding.message}: {finding.remedy}"


def _build_result(
    done: Sequence[str],
    missing: Sequence[str],
    needed: Sequence[Line],
    review: SetupResult,
    next_steps: Sequence[str],
) -> BindResult:
    lines = list(done)
    if review.notes:
        lines += ["", *review.notes]
    problems = [
        *_format_section("pic cannot use Pangolin yet:", review.problems),
        *_format_section("The cluster lacks:", missing),
    ]
    if reasons := [*problems, *review.unchecked, *needed]:
        # Last, and in place of the next steps, which would deploy nothing.
        lines += ["", _NOT_READY, *map(str, reasons)]
    else:
        ready = "The cluster has everything that pic needs."
        lines += ["", f"{ready} Next:" if next_steps else ready]
        lines += next_steps
    code = ClusterError.exit_code if problems else 0
    return BindResult("\n".join(lines), code, is_ready=not reasons)


def _format_section(title: str, lines: Sequence[Line]) -> Sequence[str]:
    return [title, *(f"  {line}" for line in lines)] if lines else []
