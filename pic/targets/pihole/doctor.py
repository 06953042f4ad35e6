"""Checks Pi-hole: does it answer, does the password work, and may pic write its DNS records?

The doctor logs in as a run does, reads only, and logs out again.
"""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence

from pic.cluster import listing
from pic.cluster.listing import Timeouts
from pic.core import wording
from pic.core.errors import ClusterError, FailureClass, PiholeError
from pic.core.json_values import Raw, as_list, as_map
from pic.core.remedies import Deploy
from pic.model.resources import make_record_id
from pic.report.findings import (
    USAGE,
    Finding,
    make_failure,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from pic.settings.kinds import CONFIG_MAP
from pic.settings.parse import PiholeApi, Settings
from pic.snapshot import register
from pic.targets.base import plugin_check
from pic.targets.base.doctor_context import DoctorContext, make_error_finding
from pic.targets.pihole import live as record_ownership
from pic.targets.pihole.client import connect, dns_local, hosts_lines, requests, responses, v6
from pic.targets.pihole.client import lines as hosts_line
from pic.targets.pihole.client.http import HttpTimeouts, PiholeClient
from pic.targets.pihole.client.lock import LockTimeouts
from pic.targets.pihole.client.v6_session import Session

PLUGIN = "pihole plugin"
REACHED = "pihole"
TLS = "pihole TLS"
LOGIN = "pihole login"
RIGHTS = "pihole rights"
SEATS = "pihole seats"
RECORDS = "pihole records"
AFTER_LOGIN = (RIGHTS, SEATS, RECORDS)

CONNECT_SECONDS = 5.0
AUTH = "/api/auth"
SESSIONS = "/api/auth/sessions"
API = "/api/config/webserver/api"
WEB = "the web password"
APP = "an app password"
CLI = "its CLI password"
ANY = "any password, because it has none"
_NEARLY_FULL = 0.8
# The status codes of the interface for a client that has not logged in.
_STATUS_BEFORE_LOGIN = (200, 401, 403)
# Shorter than for a run: a user waits for the result.
TIMEOUTS = Timeouts(connect=5.0)


def check_pihole(
    context: DoctorContext, settings: Settings, sleep: Callable[[float], None] = time.sleep
) -> Iterator[Finding]:
    """Yield the findings on the Pi-hole of a stack.

    Args:
        context: The environment with the password, and how long a response may take.
        settings: Where Pi-hole is.
        sleep: Waits between two attempts to log in.
    """
    yield from run_check(
        PLUGIN, lambda: plugin_check.check_provider_starts(context, "pihole", PLUGIN)
    )
    http = HttpTimeouts(CONNECT_SECONDS, context.seconds)
    timeouts = connect.SessionTimeouts(LockTimeouts(context.seconds), http, sleep)
    try:
        client = connect.make_client(settings, timeouts)
        reached = _check_interface(client, settings.pihole_api)
    except PiholeError as error:
        yield from _make_no_response_findings(error)
        return
    yield reached
    yield _check_tls(client, settings)
    try:
        if settings.pihole_api is PiholeApi.V6:
            secret = connect.read_password(context.environment)
            with connect.lock_and_log_in(client, secret, timeouts) as session:
                # The session must not stay open while the caller handles a finding.
                findings = list(_check_after_login(session, settings, context.environment))
            yield from findings
        else:
            yield from _check_dns_local(settings, context.environment, timeouts)
    except PiholeError as error:
        yield make_error_finding(LOGIN, error)
        yield from (make_skip(name, "the login failed") for name in AFTER_LOGIN)


def describe_missing_rights(
    settings: Settings, environment: Mapping[str, str], timeouts: connect.SessionTimeouts
) -> str:
    """Return why the password may not write records, with the remedy; empty if nothing says so.

    Raises:
        PiholeError: The login has failed.
    """
    if settings.pihole_api is not PiholeApi.V6:
        return ""
    client = connect.make_client(settings, timeouts)
    with connect.lock_and_log_in(client, connect.read_password(environment), timeouts) as session:
        findings = list(_check_session(session))
    for finding in findings:
        if finding.name == RIGHTS and finding.is_failure:
            return ": ".join(filter(None, (finding.message, finding.remedy)))
    return ""


def _make_no_response_findings(error: PiholeError) -> Iterator[Finding]:
    # Nothing but the certificate can be a matter of trust before a login.
    failing = TLS if error.kind is FailureClass.AUTH else REACHED
    for name in (REACHED, TLS, LOGIN, *AFTER_LOGIN):
        if name == failing:
            yield make_error_finding(name, error)
        else:
            yield make_skip(name, "Pi-hole does not answer")


def _check_interface(client: PiholeClient, api: PiholeApi) -> Finding:
    """Return the finding that Pi-hole answers with the interface of the settings.

    Raises:
        PiholeError: It does not.
    """
    is_v6 = api is PiholeApi.V6
    response = client.send("GET", AUTH if is_v6 else dns_local.RECORDS_PATH)
    if response.status not in _STATUS_BEFORE_LOGIN or (is_v6 and "session" not in response.data):
        raise PiholeError(
            f"{client.url} answers, but without the interface {api.value} (HTTP {response.status})."
            f" Check {wording.name_setting('piholeUrl')} and {wording.name_setting('piholeApi')}",
            kind=FailureClass.INVALID if response.status < 500 else FailureClass.TEMPORARY,
        )
    return make_pass(REACHED, f"{client.url} answers with the interface {api.value}")


def _check_tls(client: PiholeClient, settings: Settings) -> Finding:
    if not client.url.startswith("https://"):
        advice = "set an https URL, unless you trust the network"
        return make_warning(TLS, "without TLS, pic sends the password as plain text", advice)
    if settings.pihole_insecure:
        advice = (
            f"set {wording.name_setting('piholeCa')} and"
            f" {wording.name_setting('piholeServerName')} instead"
        )
        return make_warning(
            TLS,
            f"pic accepts any certificate, because of {wording.name_setting('piholeInsecure')}",
            advice,
        )
    return make_pass(TLS, "pic accepts the certificate")


def _check_after_login(
    session: Session, settings: Settings, environment: Mapping[str, str]
) -> Iterator[Finding]:
    yield from _check_session(session)
    yield from run_check(RECORDS, lambda: _check_records(session, settings, environment))


def _check_session(session: Session) -> Iterator[Finding]:
    response = session.request("GET", SESSIONS)
    if response.status == 200:
        yield from _check_with_session_list(session, response.data)
    elif response.status == 403:
        # FTL 6.9 refuses the list to a password that may only read. The login has worked.
        yield make_pass(LOGIN, "Pi-hole accepts the password")
        yield from run_check(RIGHTS, lambda: _check_rights_without_sessions(session))
        yield make_skip(SEATS, "Pi-hole does not show its sessions to this password")
    else:
        raise responses.make_refusal_error(response, "reading its sessions")


def _check_with_session_list(session: Session, content: Raw) -> Iterator[Finding]:
    entries = [as_map(entry, "session") for entry in as_list(content.get("sessions"), "sessions")]
    own = next((entry for entry in entries if entry.get("current_session") is True), None)
    password = _classify_password(own)
    yield make_pass(LOGIN, f"Pi-hole accepts {password}")
    yield from run_check(RIGHTS, lambda: _check_rights(session, password))
    yield from run_check(SEATS, lambda: _check_seats(session, len(entries) - (own is not None)))


def _check_rights_without_sessions(session: Session) -> Iterator[Finding]:
    if _read_api_setting(session, "app_sudo"):
        # An app password could list them now, so this is the CLI password, or a proxy refuses.
        yield make_skip(RIGHTS, "Pi-hole does not show which kind of password this is")
    else:
        yield from _check_rights(session, APP)


def _classify_password(session: Mapping[str, object] | None) -> str:
    if session is None:
        # A Pi-hole without a password does not count sessions.
        return ANY
    return CLI if session.get("cli") is True else APP if session.get("app") is True else WEB


def _check_rights(session: Session, password: str) -> Iterator[Finding]:
    problem = ""
    if password == CLI:
        problem = responses.describe_read_only_cli_password()
    elif password == APP and not _read_api_setting(session, "app_sudo"):
        by_variable = _read_api_setting(session, "app_sudo", "flags", "env_var") is True
        problem = (
            responses.describe_app_sudo_variable()
            if by_variable
            else responses.describe_read_only_app_password()
        )
    if problem:
        yield make_failure(RIGHTS, problem, exit_code=USAGE)
        return
    try:
        v6.check_rights(session)
    except PiholeError as error:
        yield make_error_finding(RIGHTS, error)
        return
    yield make_pass(RIGHTS, "pic may write the local DNS records")


def _check_seats(session: Session, used: int) -> Iterator[Finding]:
    """Judge the sessions of others: the one of the doctor ends at once."""
    limit = _read_api_setting(session, "max_sessions")
    message = f"{used} of {limit} sessions are in use, not counting this check"
    advice = ""
    if limit == 1:
        advice = "raise webserver.api.max_sessions, so that pic and a browser can both log in"
    elif used and limit == used + 1:
        advice = "log out of some sessions in Settings, Web interface / API"
    yield (make_warning if advice else make_pass)(SEATS, message, advice)


def _read_api_setting(session: Session, name: str, *detail: str) -> object:
    """Return a setting of the API, or with `detail` a field of Pi-hole's metadata about it."""
    query = "?detailed=true" if detail else ""
    response = session.get(f"{API}/{name}{query}", "reading its configuration")
    return v6.get_config_value(response, "webserver", "api", name, *detail)


def _check_records(
    session: Session, settings: Settings, environment: Mapping[str, str]
) -> Iterator[Finding]:
    rules = hosts_lines.make_rules(settings.cluster_id, settings.stack_id)
    pihole = v6.V6(session, rules)
    lines = pihole.read_lines()
    if blocked := _describe_blocking_line(lines):
        yield make_failure(RECORDS, blocked, exit_code=USAGE)
        return
    records = hosts_lines.parse_records(lines, rules)
    if not settings.cluster_id:
        message = (
            f"{len(records)} records. Without {wording.name_setting('clusterId')},"
            " pic cannot tell its own"
        )
        yield make_skip(RECORDS, message)
        return
    made = read_registered_record_ids(settings, environment)
    # As in a run, the register says which lines of earlier versions are those of this stack.
    records = record_ownership.decide_legacy_by_hosts(
        records, {name.rpartition("/")[0] for name in made} or None
    )
    legacy = sum(record.legacy for record in records)
    ours = sum(record.ours and not record.legacy for record in records)
    foreign = len(records) - ours - legacy
    whose = "stack" if settings.stack_id else "cluster"
    message = f"{ours} belong to this {whose}, {foreign} do not"
    if legacy:
        message += f", {legacy} have the marker that all stacks of the cluster share"
    shadows = pihole.read_shadows()
    shadowed = sorted({record.host for record in records if record.ours and record.host in shadows})
    advice = [
        f"{host} has no effect, because Pi-hole answers with {shadows[host]}" for host in shadowed
    ]
    advice += [
        *_describe_long_list(lines, rules),
        *_describe_lost_records(sorted(made - set(map(make_record_id, records)))),
    ]
    advice += _describe_doubtful_lines(lines, rules)
    others = ["pic does not change the records of others"] if foreign else []
    yield (make_warning if advice else make_pass)(RECORDS, message, "; ".join([*others, *advice]))


def _describe_lost_records(names: Sequence[str]) -> Iterator[str]:
    """Yield advice on records that Pi-hole has lost, as one does that cannot save them."""
    if names:
        yield (
            f"{len(names)} of pic's records are missing, such as {names[0]}."
            f" {wording.format_sentence(Deploy())}. If they disappear at each start of Pi-hole,"
            " mount the folder /etc/pihole and not the file pihole.toml"
        )


def _describe_blocking_line(lines: Sequence[str]) -> str:
    """Return the problem of the first line for which Pi-hole refuses every change."""
    for index, text in enumerate(lines):
        if problem := hosts_line.describe_problem(text, utf8=True):
            return (
                f"Pi-hole refuses every change because of dns.hosts[{index}], {text!r}: {problem}."
                " Correct or remove the line in pihole.toml or in the web interface"
            )
    return ""


def _describe_doubtful_lines(lines: Sequence[str], rules: hosts_lines.Rules) -> Iterator[str]:
    """Yield advice on lines that pic has lost to an edit, or that only some Pi-holes accept."""
    for index, text in enumerate(lines):
        line = hosts_line.parse(text)
        if line and 0 < hosts_line.count_written_names(line, rules.marker) < len(line.names):
            yield (
                f"dns.hosts[{index}], with {line.names[0]}, has more names than pic wrote, so pic"
                " leaves it alone. Delete the line, put your own names on another, and"
                f" {wording.advise(Deploy())}"
            )
        elif hosts_line.describe_problem(text):
            yield (
                f"dns.hosts[{index}] has a name that is not ASCII. FTL 6.7 refuses every change"
                f" because of it, so write it in punycode if {wording.format_command('up')} fails"
            )


def _describe_long_list(lines: Sequence[str], rules: hosts_lines.Rules) -> Iterator[str]:
    """Yield advice on a list that soon does not fit into one request."""
    if requests.compute_body_size(lines) > requests.LARGEST_FOR_WEB:
        yield 'the list is too long for the page "All settings" to save. Edit pihole.toml instead'
    share = (
        requests.compute_body_size(hosts_line.compact(lines, rules.marker)) / requests.LARGEST_BODY
    )
    if share > _NEARLY_FULL:
        yield (
            f"the list takes {share:.0%} of what fits into one request. pic changes a longer"
            " list line by line, so use fewer lines or another Pi-hole for other stacks"
        )


def _check_dns_local(
    settings: Settings, environment: Mapping[str, str], timeouts: connect.SessionTimeouts
) -> Iterator[Finding]:
    """Read the records: this interface offers nothing else to check."""
    # Reading needs no cluster id, but a session asks for one.
    reading = connect.read_contents(
        settings, settings.cluster_id or "unknown", environment, timeouts
    )
    yield make_pass(LOGIN, "Pi-hole accepts the token")
    yield make_skip(RIGHTS, "this interface shows the rights only at a write")
    yield make_skip(SEATS, "this interface has no sessions")
    message = (
        f"{len(reading.records)} records. Only the register and the state show which are pic's"
    )
    yield make_pass(RECORDS, message)


def read_registered_record_ids(
    settings: Settings, environment: Mapping[str, str], timeouts: Timeouts = TIMEOUTS
) -> frozenset[str]:
    """Return the ids of the records that the register of the stack has.

    A cluster that does not answer shows none: the checks of the cluster report that.

    Args:
        settings: Name the register and the stack.
        environment: Holds KUBECONFIG.
        timeouts: How long to wait for the cluster.
    """
    if not settings.stack_id or not settings.register_namespace:
        return frozenset()
    try:
        transport = listing.connect(settings, environment, timeouts)
        bodies = listing.read_register(transport, settings).get(CONFIG_MAP, ())
    except ClusterError:
        return frozenset()
    return frozenset(
        name
        for stored in register.read(bodies).values()
        if any(bucket.stack_id == settings.stack_id for bucket in stored.buckets.values())
        for name, entry in stored.records.items()
        if not entry.gone
    )
