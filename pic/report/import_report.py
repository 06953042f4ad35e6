"""Defines the result of `pic import`, and renders it as text, JSON and manifests. No I/O.

Names come from Pangolin, where anyone with access to the dashboard has chosen them. Each form keeps
them text: a line has no invisible character, and a command quotes its values.
"""

import json
import re
import shlex
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, asdict, dataclass, replace
from enum import StrEnum

import yaml

from pic.core import wording
from pic.core.json_values import Raw, as_map, as_str
from pic.core.text import format_count, make_visible
from pic.model.notices import Ref
from pic.model.serialise import Json
from pic.planning.sources.keys import REQUIRE_LOGIN

# With kubectl's own field manager, applying the old manifest again would remove the annotations.
MANAGER = "pic-import"
# What a user must know about a proposed setting.
_CAVEATS = {
    "gateways": 'Keep enabled: "false" on the Gateway. Without it, all its routes opt in.',
    "hostPolicy": "hostPolicy names each host, so add every new host there too.",
    "addressPolicy": "Whoever may create an Ingress in a namespace of addressPolicy can expose its"
    " addresses.",
}
# A line of a command is broken after this many characters, where its value allows that.
_WIDTH = 100
# The room that a flag with its value usually needs.
_FLAG_WIDTH = 40
# The settings that grow with the organisation, and whose readers take line breaks.
_LISTS = ("takeOver", "hostPolicy", "portPolicy", "addressPolicy", "controllers", "gateways")
# How many backends of a resource its one line shows.
_MOST_BACKENDS = 2
_DO_NOT_DELETE = (
    "Never run kubectl delete -f with this file. It would delete the objects that are marked as",
    "your own, and take every moved host offline. To go back, see",
)


class Flaw(StrEnum):
    """A flaw of a resource, the worst first. The values are public: JSON has them."""

    OPEN = "open"
    FORGOTTEN = "forgotten"
    SKIPPED = "login-skipped-by-some"


class Movability(StrEnum):
    """Whether a resource can move to pic, in the order of the report. JSON has the values."""

    STAYS = "stays"
    DIFFERS = "differs"
    EQUAL = "equal"
    MANAGED = "managed"


# The label beside a host, and the label after a count in the first line.
_LABELS = {
    Flaw.OPEN: ("OPEN: every visitor skips its login", "open despite a login"),
    Flaw.FORGOTTEN: ("FORGOTTEN: its Service is gone", "forgotten"),
    Flaw.SKIPPED: ("some requests skip its login", "with a login that some requests skip"),
    Movability.EQUAL: ("can move, with equal access and reach", "can move unchanged"),
    Movability.DIFFERS: ("can move, with differences", "can move with differences"),
    Movability.STAYS: ("no proposal", "without a proposal"),
    Movability.MANAGED: ("managed by pic", "managed by pic"),
}


@dataclass(frozen=True, slots=True)
class Entry:
    """One resource of Pangolin. In camel case, its fields are the keys of its JSON.

    Attributes:
        host: Empty if it has none, as a private range of addresses.
        access: Who gets in, as `AccessMethods.as_json` says it.
        leads_to: Its backends, and the routes of a proxy behind them.
        direct_backends: The same without those routes.
        level: Its access level, as `pic status` shows it.
        partly_read: Whether Pangolin has refused to show a part of it. `access` says why.
        reason: Why it has no proposal; empty if the cluster was not read.
        annotations: The proposed ones, by the title of their object.
        differences: What the move would change.
        changes: What it would store differently, although visitors get the same.
        warnings: What a deployment would warn about.
        in_dashboard: What it would keep, although no annotation says it.
        dashboard_login: Its login methods, such as "password", if no annotation can describe any.
    """

    host: str
    _: KW_ONLY
    name: str
    id: int
    nice_id: str
    private: bool
    access: Json
    leads_to: Sequence[str]
    direct_backends: Sequence[str]
    flaws: Sequence[Flaw]
    outcome: Movability
    level: str = ""
    partly_read: bool = False
    reason: str = ""
    annotations: Mapping[str, Mapping[str, str]] = frozendict()
    differences: Sequence[str] = ()
    changes: Sequence[str] = ()
    warnings: Sequence[str] = ()
    in_dashboard: Sequence[str] = ()
    dashboard_login: str = ""


@dataclass(frozen=True, slots=True)
class Import:
    """The result of an import.

    Attributes:
        unread: Why a list of Pangolin, or the cluster, was not read, by its label.
        sites: The niceIds of the sites that are known to resolve the cluster's names.
        site_names: The same sites as the dashboard calls them.
        own_objects: The titles of those `manifests` that only add annotations to a user's object.
        overwrites: Whether one of them changes an annotation, which kubectl must be told to do.
        settings: The whole value of each setting that the stack needs, as `--config` takes it.
        further_hosts: The new hosts that `pic up` would expose with or without the proposals.
    """

    resources: Sequence[Entry]
    unread: Mapping[str, str] = frozendict()
    sites: Sequence[str] = ()
    manifests: Sequence[Raw] = ()
    settings: Mapping[str, object] = frozendict()
    further_hosts: Sequence[str] = ()
    site_names: Sequence[str] = ()
    own_objects: Sequence[str] = ()
    overwrites: bool = False


def format_headline(found: Import) -> str:
    """Return the first line of the report."""
    counts = Counter(
        category for entry in found.resources for category in (*entry.flaws, entry.outcome)
    )
    parts = [
        f"{counts[category]} {counted}"
        for category, (_, counted) in _LABELS.items()
        if counts[category]
    ]
    if partly := sum(entry.partly_read for entry in found.resources):
        parts.append(f"{partly} with parts not read")
    parts += [f"{part} not read" for part in found.unread]
    total = format_count(len(found.resources), "resource")
    return f"{total}: {', '.join(parts)}" if parts else total


def _format_head(found: Import) -> list[str]:
    return [
        format_headline(found),
        *(f"{part} not read: {why}" for part, why in found.unread.items()),
    ]


def render_text(found: Import, *, verbose: bool = False) -> str:
    """Return the headline and all resources, the flawed ones first."""
    lines = _format_head(found)
    if "cluster" not in found.unread:
        lines.append(_describe_sites(found))
    entries = sorted(found.resources, key=_rank_entry)
    if verbose:
        for entry in entries:
            lines += ["", *_format_block(entry)]
    elif entries:
        lines += _format_table(entries)
        lines += [
            "",
            "--verbose shows who gets in, the annotations, and what stays in the dashboard.",
        ]
    return "\n".join(map(make_visible, lines))


def _describe_sites(found: Import) -> str:
    if found.site_names:
        return f"Sites that resolve this cluster's names: {', '.join(found.site_names)}."
    return (
        "No site is known to resolve this cluster's names, so each target keeps its address. If a"
        " newt runs in the cluster, add --site NAME."
    )


def _format_table(entries: Sequence[Entry]) -> Iterator[str]:
    """Yield the resources under a heading for each outcome, with one line and its notes each."""
    groups: dict[str, list[Entry]] = {}
    for entry in entries:
        groups.setdefault(_describe_outcome(entry), []).append(entry)
    for said, group in groups.items():
        yield ""
        yield f"{said[0].upper()}{said[1:]}:"
        host_width = max(len(entry.host or entry.name) for entry in group)
        level_width = max(len(entry.level) for entry in group)
        for entry in group:
            host = entry.host or entry.name
            yield (
                f"{host:<{host_width}}  {entry.level:<{level_width}}  {_summarise_entry(entry)}"
            ).rstrip()
            notes: dict[str, Sequence[object]] = {
                "who gets in": [entry.access["sentence"]] if entry.partly_read else [],
                "why not": [entry.reason],
                "differs": entry.differences,
                "warning": entry.warnings,
            }
            for label, values in notes.items():
                yield from (f"  {label}: {value}" for value in values if value)


def _summarise_entry(entry: Entry) -> str:
    """Return the first backends of a resource, and the values that a move stores differently."""
    backends = entry.direct_backends
    shown = ", ".join(backends[:_MOST_BACKENDS])
    if len(backends) > _MOST_BACKENDS:
        shown += f", and {len(backends) - _MOST_BACKENDS} more"
    return "; ".join((shown, *entry.changes))


def _describe_outcome(entry: Entry) -> str:
    return "; ".join(_LABELS[category][0] for category in (*entry.flaws, entry.outcome))


def _rank_entry(entry: Entry) -> tuple[int, str]:
    ranks = [*Flaw, *Movability]
    return min(map(ranks.index, (*entry.flaws, entry.outcome))), entry.host or entry.name


def _format_block(entry: Entry) -> Iterator[str]:
    yield f"{entry.host or entry.name}   {_describe_outcome(entry)}"
    additions = []
    for title, annotations in entry.annotations.items():
        pairs = (
            f"{_strip_prefix(key)}={_join_list_items(value)!r}"
            for key, value in annotations.items()
        )
        additions.append(f"{title}: {' '.join(pairs)}")
    rows: dict[str, Sequence[object]] = {
        "resource": [f"{entry.name} ({entry.nice_id})"],
        "who gets in": [entry.access["sentence"]],
        "leads to": entry.leads_to,
        "why not": [entry.reason],
        "annotate": additions,
        "differs": entry.differences,
        "changes": entry.changes,
        "warning": entry.warnings,
        "not in code": [", ".join(entry.in_dashboard)],
    }
    for label, values in rows.items():
        yield from (f"  {label:<12} {value}" for value in values if value)


def _join_list_items(value: str) -> str:
    """Return the value of an annotation with commas between the items of a block."""
    return ", ".join(line.removeprefix("- ") for line in value.splitlines())


def _strip_prefix(annotation: str) -> str:
    return annotation.rpartition("/")[2]


def list_next_steps(
    found: Import, flags: Sequence[str], stack: str, file: str, *, is_new: bool
) -> list[str]:
    """Return the advice and the commands that end a report; nothing without a proposal.

    `flags` are those that repeat the import, and `stack` is the one that the user has named.
    `file` gets the manifests. `is_new` says that the commands create a stack.
    """
    if not found.settings:
        return []
    named = f"--stack {stack}" if stack else ""
    lines = [
        "Before the move:",
        "  - If a blueprint has one of these hosts, take the host out of it. Otherwise Pangolin",
        "    creates a second resource for the host.",
        "  - Commit the manifests with your others, above all if Flux, Argo CD or Helm manages the",
        "    objects. Once a host has moved, it goes offline if its annotations are reverted.",
        *(f"  - {caveat}" for key, caveat in _CAVEATS.items() if key in found.settings),
    ]
    if is_new and any(entry.outcome is Movability.MANAGED for entry in found.resources):
        lines.append("  - You have a stack already. To add to it, run the import in its project.")
    if found.further_hosts:
        lines.append(f"  - The cluster asks for new hosts too: {', '.join(found.further_hosts)}.")
    lines += ["", "To move them, run:"]
    if found.manifests:
        again = [shlex.quote(argument) for argument in (*flags, "--output", "yaml")]
        lines += _wrap_command([wording.format_command("import"), *again, ">", file])
        force = " --force-conflicts" if found.overwrites else ""
        lines.append(f"  kubectl apply --server-side --field-manager {MANAGER}{force} -f {file}")
    lines.append(f"  {wording.format_command('init', named)}")
    for key, value in found.settings.items():
        lines[-1] += " \\"
        lines += _format_config_flag(key, str(value))
    if wording.get_renderer().is_scheduled:
        lines.append(f"Then commit, push, and run {wording.name_deployer()}.")
    else:
        lines.append(f"  {wording.format_command('up')} {named}".rstrip())
    return list(map(make_visible, lines))


def _wrap_command(arguments: Iterable[str]) -> list[str]:
    """Return a command in lines that a shell joins again. A flag stays beside its value."""
    lines = [" "]
    for argument in arguments:
        if argument.startswith("--") and len(lines[-1]) > _WIDTH - _FLAG_WIDTH:
            lines[-1] += " \\"
            lines.append("   ")
        lines[-1] += f" {argument}"
    return lines


def _format_config_flag(key: str, value: str) -> list[str]:
    """Return the flag for a setting. A long list goes on in further lines, inside its quotes."""
    if key not in _LISTS:
        return [f"    --config {shlex.quote(f'{key}={value}')}"]
    lines = [f"{key}="]
    # Outside of its strings, JSON takes a line break after any comma, and so does a plain list.
    for item in re.findall(r'(?:"(?:\\.|[^"\\])*"|[^,])+,?', value):
        if lines[-1] != f"{key}=" and len(lines[-1]) + len(item) > _WIDTH - len("    --config "):
            lines.append(f"      {item.lstrip()}")
        else:
            lines[-1] += item
    quoted = shlex.quote("\n".join(lines))
    return f"    --config {quoted}".split("\n")


def render_json(found: Import) -> str:
    """Return everything as JSON. It is in ASCII, so that it is safe in a terminal too."""
    found = replace(found, resources=sorted(found.resources, key=_rank_entry))
    document = asdict(
        found, dict_factory=lambda pairs: {_to_camel_case(key): value for key, value in pairs}
    )
    for resource in document["resources"]:
        del resource["directBackends"]  # leadsTo has them
    return json.dumps({"verdict": format_headline(found), **document}, indent=2)


def _to_camel_case(name: str) -> str:
    first, _, second = name.partition("_")
    return first + second.title()


class _Dumper(yaml.SafeDumper):
    """Writes rules as a block, and quotes strings that look like a boolean or a number."""

    def represent_str(self, data: str) -> yaml.ScalarNode:
        style = None if len(data) > 1 and data[0].isalpha() else "'"
        return self.represent_scalar(self.DEFAULT_SCALAR_TAG, data, "|" if "\n" in data else style)

    def ignore_aliases(self, data: object) -> bool:
        del data
        return True


_Dumper.add_representer(str, _Dumper.represent_str)


def render_yaml(found: Import, steps: Sequence[str]) -> str:
    """Return the manifests, with the headline, a warning and the next steps as comments."""
    head = _format_head(found)
    if found.manifests:
        way_back = f"{wording.format_command('help')} migrating#leave-pic-and-keep-the-hosts"
        head += ["", *_DO_NOT_DELETE, f"  {way_back}"]
    login_remarks = _describe_dashboard_logins(found.resources)
    documents = []
    for manifest in found.manifests:
        metadata = as_map(manifest.get("metadata"), "metadata")
        kind = as_str(manifest.get("kind"))
        about = Ref(kind, as_str(metadata.get("namespace")), as_str(metadata.get("name")))
        remark = "New"
        if about.title in found.own_objects:
            remark = "YOUR OWN OBJECT: this only adds annotations to it"
        comment = "\n".join(_format_comments([remark, *login_remarks.get(about.title, ())]))
        documents.append(f"{comment}\n{yaml.dump(manifest, Dumper=_Dumper, sort_keys=False)}")
    return "\n".join(
        [*_format_comments(head), "", "---\n".join(documents), *_format_comments(steps)]
    )


def _describe_dashboard_logins(entries: Iterable[Entry]) -> dict[str, list[str]]:
    """Return the comments about logins that stay in the dashboard, by the title of their object."""
    remarks: dict[str, list[str]] = {}
    for entry in entries:
        if not entry.dashboard_login:
            continue
        login = (
            f"The login of {entry.host} ({entry.dashboard_login}) stays in Pangolin's dashboard."
        )
        for title, annotations in entry.annotations.items():
            names = set(map(_strip_prefix, annotations))
            if REQUIRE_LOGIN in names:
                effect = (
                    f"With {REQUIRE_LOGIN}, pic exposes no host of this object without a login."
                )
            elif "sso" in names:
                effect = f"This object also has a public host. Split it to use {REQUIRE_LOGIN}."
            else:
                continue
            remarks.setdefault(title, [effect]).insert(-1, login)
    return remarks


def _format_comments(lines: Iterable[str]) -> list[str]:
    return [f"# {make_visible(line)}".rstrip() for line in lines]
