"""Reads Pangolin for `pic init`: chooses the site, and lists the problems that would stop a run."""

import socket
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime

from pic.core import credentials, wording
from pic.core.errors import PangolinError
from pic.model.published import Site
from pic.model.spec import parse_site_list
from pic.report.layout.blocks import format_sentence
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.targets.base.doctor_context import DoctorContext
from pic.targets.base.setup import NEEDED, Ask, Line, Rerun, SetupResult, ask_until_valid
from pic.targets.pangolin_api import doctor, doctor_audit, provisioning
from pic.targets.pangolin_api.client.connection import KEY

SITE_QUESTION = "Name of the site in Pangolin that reaches this cluster: "


def review(
    file: StackFile, settings: Settings, environment: Mapping[str, str], ask: Ask, *, has_site: bool
) -> SetupResult:
    """Choose a site unless the user has named one, and run the doctor's checks. Nothing changes.

    `has_site` says that the user has named a site. The result `is_open` if a setting is still
    missing, and `is_unread` if there are problems and pic has seen no site.
    """
    init = wording.format_stack_command("init")
    if unset := list(_list_unset_settings(settings)):
        return SetupResult(problems=unset, is_open=True)
    # In a migration, the setting also names the tunnel of the operator's hosts.
    must_choose_site = not has_site and not settings.capabilities.objects
    if not credentials.is_given(KEY, environment):
        site = (
            ask_until_valid(ask, SITE_QUESTION, lambda _: "", needed=NEEDED)
            if must_choose_site
            else ""
        )
        is_open = must_choose_site and not site
        return SetupResult(
            site, is_open=is_open, unchecked=list(_describe_missing_key(lacks_site=is_open))
        )
    context = DoctorContext(
        root=file.root,
        stack=file.stack,
        pairs=(),
        environment=environment,
        host=socket.gethostname(),
        now=datetime.now(UTC),
    )
    url = provisioning.find_api_url(settings, environment)
    found_url = "" if url == settings.pangolin_url else url
    settings = replace(settings, pangolin_url=url)
    sites = _fetch_sites(context, settings)
    site = _choose_site(sites, settings, ask) if must_choose_site else ""
    settings = replace(settings, default_tunnel=site or settings.default_tunnel)
    problems: list[Line] = []
    warnings = []
    for finding in doctor.check_pangolin(context, settings):
        if finding.name == doctor_audit.AUDIT:
            warnings.append(f"{format_sentence(finding.message)} {format_sentence(finding.remedy)}")
        # The plugin is of this machine, not of Pangolin, and one host stops no run.
        if not finding.is_failure or finding.name in (doctor.PLUGIN, doctor.HOSTS):
            continue
        if (
            finding.name == doctor.SITES
            and sites
            and not _has_named_sites(sites, settings.default_tunnel)
        ):
            named = f"There is no site {settings.default_tunnel}"
            problem = named if has_site or site else "No site is chosen"
            problems.append(
                Rerun(f"{problem}. The sites are {_format_sites(sites)}. Run ", "--site NAME")
            )
        else:
            problems.append(": ".join(filter(None, (finding.message, finding.remedy))))
    if problems and not sites:
        problems.append(
            f"Correct that, and run {init} again. To change the settings, add --pangolin-url or"
            f" --pangolin-org. pic reads the key from {KEY}"
        )
    accepted = f"Pangolin accepts the key, and has the site {settings.default_tunnel}."
    is_open = bool(sites) and not _has_named_sites(sites, settings.default_tunnel)
    is_unread = bool(problems) and not sites
    return SetupResult(
        site=site,
        url=found_url,
        problems=problems,
        notes=() if problems else (accepted, *warnings),
        is_open=is_open,
        is_unread=is_unread,
    )


def _list_unset_settings(settings: Settings) -> Iterator[Line]:
    if not settings.pangolin_url:
        yield Rerun("The URL of Pangolin is not set. Run ", "--pangolin-url URL")
    if not settings.pangolin_org:
        yield Rerun("The id of the organisation is not set. Run ", "--pangolin-org ID")


def _describe_missing_key(*, lacks_site: bool) -> Iterator[Line]:
    """Yield the lines that ask the user to set the API key and to run the command again."""
    yield f"pic has not checked Pangolin, because {KEY} is not set."
    if lacks_site:
        yield "No site is chosen yet. With the key, pic can list the sites."
    yield "pic cannot expose a host without the API key. Set the key, and continue:"
    yield f"  read -rs {KEY} && export {KEY}"
    yield Rerun("  ")


def _fetch_sites(context: DoctorContext, settings: Settings) -> Sequence[Site]:
    try:
        return doctor.connect_to_pangolin(context, settings).reader.fetch_sites()
    except PangolinError:
        # The doctor's checks say why.
        return ()


def _has_named_sites(sites: Sequence[Site], reference: str) -> bool:
    """Say whether a reference names one site, or is a list of sites that all exist."""
    names = {name for site in sites for name in (site.nice_id, site.name)}
    return reference in names or {*parse_site_list(reference)} <= names


def _choose_site(sites: Sequence[Site], settings: Settings, ask: Ask) -> str:
    """Return the only site, or the one that the user picks; "" if there is nothing to choose."""
    # A stack that relies on the default of the setting keeps its site.
    if not sites or _has_named_sites(sites, settings.default_tunnel):
        return ""
    if len(sites) == 1:
        return sites[0].nice_id
    question = f"The sites of the organisation are {_format_sites(sites)}.\n{SITE_QUESTION}"
    problem = "There is no such site."
    return ask_until_valid(
        ask,
        question,
        lambda answer: "" if _has_named_sites(sites, answer) else problem,
        needed=NEEDED,
    )


def _format_sites(sites: Sequence[Site]) -> str:
    names = (
        site.nice_id if site.name == site.nice_id else f"{site.nice_id} ({site.name})"
        for site in sites
    )
    return ", ".join(sorted(names))
