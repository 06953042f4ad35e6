"""Advises on what newer versions of Pangolin bring: two permissions, and stricter rules for paths.

Runs work without them, so each finding is only a warning.
"""

from collections.abc import Iterator, Sequence

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.planning.sources import annotations
from pic.report.findings import Finding, make_warning
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api.client import labels, parse
from pic.targets.pangolin_api.client.reading import REDIRECTS_ACTION, Reader
from pic.targets.pangolin_api.doctor_features import describe_permissions, probe_permission

EXTRAS = "pangolin extras"
PATH_RULES = "pangolin rules"
_MOST_NAMED = 3


def check_newer_features(reader: Reader, raw: RawSnapshot) -> Iterator[Finding]:
    """Yield a warning for each such permission that the key lacks, and for rules that leak."""
    if parse.IDENTITY_HEADERS in reader.dialect.update:
        yield from _check_permissions(reader)
    if parse.REQUEST_LOGGING not in reader.dialect.update:
        yield from _check_path_rules(raw)


def _check_permissions(reader: Reader) -> Iterator[Finding]:
    probes = (
        (REDIRECTS_ACTION, ("GET", f"{reader.org_path}/redirects"), "a removal can lose redirects"),
        (
            labels.ATTACH,
            ("PUT", labels.format_attach_path(reader)),
            "a renamed host loses its labels",
        ),
    )
    for action, request, loss in probes:
        if probe_permission(reader, action, request):
            message = f"the key lacks {describe_permissions(action)}, so {loss}"
            yield make_warning(EXTRAS, message, f"tick it for the key {wording.KEY_PAGE}")


def _check_path_rules(raw: RawSnapshot) -> Iterator[Finding]:
    sources = sorted(
        source.annotated_title
        for source in assemble.build_snapshot(raw).ingresses
        if _guards_a_path(annotations.read(source.annotations).access.rules or ())
    )
    if sources:
        message = (
            "this Pangolin lets /Admin/x and /admin;a/x pass a rule for /admin/*. Such a rule"
            f" guards a path of {format_first_names(sources, _MOST_NAMED)}"
        )
        advice = (
            "upgrade Pangolin to 1.29 or later. First delete any rule whose path has a semicolon"
        )
        yield make_warning(PATH_RULES, message, advice)


def _guards_a_path(rules: Sequence[AccessRule]) -> bool:
    """Say whether a visitor would get further with a path that some rule does not match."""
    return any(
        rule.action == DENY or any(later.action == ALLOW for later in rules[index + 1 :])
        for index, rule in enumerate(rules)
        if rule.match == "path" and rule.action != ALLOW and not rule.concerns_everyone
    )
