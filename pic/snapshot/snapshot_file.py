"""Writes a run's snapshot of the cluster to a file, and reads such a file.

With a snapshot file, a run can plan without access to the cluster: for example on a pull request
from a fork. Everyone who sees the pull request may see the file. So it contains only what planning
reads (`pic.snapshot.projection`), our records in Pi-hole, and the records of others for hosts that
an Ingress requests.
"""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import BinaryIO

from pic.core import wording
from pic.core.errors import ManifestError, PiholeError, SettingsError
from pic.core.ip_addresses import normalise_ip
from pic.core.json_values import MalformedError, Raw, as_str
from pic.model.access_control.secrets import Secret, Stamp
from pic.model.operators import Schema
from pic.model.published import Published
from pic.model.read_failures import PANGOLIN_API, PIHOLE, UnresponsiveTarget
from pic.model.resources import LiveRecord, Maker
from pic.model.servers import Server
from pic.planning.dns import requests as dns_requests
from pic.planning.sources.unreadable import with_sources_only
from pic.settings import permissions
from pic.settings.kinds import CONFIG_MAP, select_optional_kinds
from pic.settings.parse import Settings
from pic.snapshot import assemble, neighbours, pangolin, privacy, projection, published_file
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import encodings
from pic.snapshot.files.bounded_reading import MIB, read_file, read_stream

VERSION = 1
KIND = "pic snapshot"
STDIN = "-"
# The file of a cluster with 100,000 hosts has a quarter of it.
LARGEST = 256 * MIB


_SCHEMA = {
    "singleTarget": "single_target",
    "subdomainOptional": "subdomain_optional",
    "tunnelNamespace": "tunnel_namespace",
    "protection": "protection",
}
# Absent in files of earlier versions.
_LATER_SCHEMA = {"domainId": "domain_id"}
_RECORD = {"host": str, "ip": str, "ours": bool, "alone": bool}
# Present only if true, so files of earlier versions can be read.
_OPTIONAL = {"legacy": bool, "maker": str, "stack_id": str}
_MAKERS = frozenset(map(str, Maker))


def render(raw: RawSnapshot, settings: Settings) -> str:
    """Return the text of a snapshot file: ASCII, one object per line, sorted.

    Args:
        raw: The raw snapshot of the run.
        settings: The settings of that run. The file records what they list, because a run with
            other settings may need more.
    """
    head = {
        "kind": KIND,
        "version": VERSION,
        "clusterId": raw.cluster_id,
        **({"now": raw.now} if raw.now else {}),
        "schema": {
            key: getattr(raw.schema, name) for key, name in {**_SCHEMA, **_LATER_SCHEMA}.items()
        },
        "listings": describe_listings(settings),
        **({"servers": dict(sorted(raw.servers.items()))} if raw.servers else {}),
    }
    if raw.secrets:
        head["secretWarnings"] = {
            "/".join(key): secret.warnings for key, secret in raw.secrets.items()
        }
    objects = privacy.redact_objects(
        {**{kind.name: () for kind in select_optional_kinds(settings)}, **raw.objects}
    )
    kinds = ",\n".join(_render_section(kind, objects[kind]) for kind in sorted(objects))
    pihole = _render_pihole(raw, settings) if settings.capabilities.records else ""
    pangolin_api = _render_pangolin(raw, settings) if settings.capabilities.direct else ""
    return f'{json.dumps(head)[:-1]}, {pangolin_api}{pihole}"objects": {{\n{kinds}\n}}}}\n'


def _render_pangolin(raw: RawSnapshot, settings: Settings) -> str:
    """Return Pangolin's live state, or why Pangolin did not answer."""
    sources = with_sources_only(assemble.build_snapshot(raw), settings).ingresses
    hosts = {rule.host.lower() for source in sources for rule in source.rules}
    return f'"pangolin": {json.dumps(published_file.serialise_published(raw, frozenset(hosts)))}, '


def _render_pihole(raw: RawSnapshot, settings: Settings) -> str:
    """Return the records in Pi-hole, one per line, or why Pi-hole did not answer."""
    unresponsive = raw.unread.get(PIHOLE)
    why = unresponsive and {"url": unresponsive.url, "problem": str(unresponsive.error)}
    head = f'"unanswered": {json.dumps(why)}, "records": '
    if raw.records is None:
        return f"{head}null, "
    snapshot = with_sources_only(assemble.build_snapshot(raw), settings)
    needed = dns_requests.list_requested_hosts(snapshot, settings)
    # Where Pi-hole's interface has no markers, the register says which records are ours.
    for register in (snapshot.registers or {}).values():
        needed |= {entry.host for entry in register.records.values()}
    records = (
        json.dumps({key: getattr(record, key) for key in _list_record_keys(record)})
        for record in raw.records
        # Other records are private to the network of the Pi-hole, and planning does not need them.
        if record.ours or record.host in needed
    )
    lines = ",\n".join(sorted(records))
    needed_shadows = {host: raw.shadows[host] for host in sorted(raw.shadows) if host in needed}
    shadows = f'"shadows": {json.dumps(needed_shadows)}, ' if needed_shadows else ""
    return f"{head}[\n{lines}\n], {shadows}"


def _list_record_keys(record: LiveRecord) -> Iterable[str]:
    return (*_RECORD, *(key for key in _OPTIONAL if getattr(record, key)))


def _render_section(kind: str, bodies: Iterable[Raw]) -> str:
    project = projection.PROJECTIONS[kind]
    # Each line starts with namespace and name, so sorting the text sorts the objects.
    lines = ",\n".join(sorted(json.dumps(project(body)) for body in bodies))
    return f"{json.dumps(kind)}: [\n{lines}\n]"


def write(text: str, path: Path) -> None:
    """Write the text to a snapshot file.

    A full disk can cut the file off. The rest is not valid JSON, so `read` refuses it.

    Raises:
        SettingsError: The file cannot be written.
    """
    try:
        path.write_text(text, encoding="ascii")
    except OSError as error:
        raise SettingsError([f"{path} cannot be written: {error.strerror}"]) from error


def parse_write_time(content: bytes) -> datetime | None:
    """Return the time in the head of a file, without decoding all of it; None if it has none."""
    match = re.search(rb'"now": "([0-9T:-]{19}Z)"', content[:1_000])
    try:
        return datetime.fromisoformat(match[1].decode()) if match else None
    except ValueError:
        return None


def describe_listings(settings: Settings) -> list[str]:
    """Return the listings of a run with these settings, such as `services in prod`."""
    return sorted(
        permission.objects
        for permission in permissions.list_read_permissions(settings)
        if permission.verb == "list" and not permission.optional
    )


def read(path: str, settings: Settings, stdin: BinaryIO) -> RawSnapshot:
    """Read a snapshot file, or standard input for `-`.

    Raises:
        ManifestError: The file is not a snapshot, has another version, or was written for settings
            that list something else.
    """
    where = "stdin" if path == STDIN else path
    try:
        raw = _parse_content(_decode_content(where, _read_content(path, stdin)), settings)
    except MalformedError as error:
        raise ManifestError(where, f"{error}; {describe_next_step()}") from error
    return neighbours.with_neighbours(raw, settings)


def _parse_content(content: Raw, settings: Settings) -> RawSnapshot:
    """Return the raw snapshot in a file, or raise a `MalformedError` that names the mistake."""
    content = _with_register(content, settings)
    _check_settings(content, settings)
    cluster_id = content.get("clusterId")
    if not isinstance(cluster_id, str):
        raise MalformedError("clusterId is not a string")
    # As in a run on the cluster, pic:resourceSchema wins over the CRD.
    fixed = pangolin.choose_fixed_schema(settings)
    published, silent = _parse_published(content)
    unread = {PANGOLIN_API: silent, PIHOLE: _parse_unresponsive(content.get("unanswered"))}
    # An earlier release, or a stack with other settings, has read fewer kinds.
    lacking = {
        kind.name: [assemble.make_unlisted_placeholder("not in the file")]
        for kind in select_optional_kinds(settings)
    }
    return RawSnapshot(
        {**lacking, **_parse_objects(content.get("objects"))},
        cluster_id,
        fixed or _parse_schema(content.get("schema")),
        _parse_records(content.get("records")),
        {target: why for target, why in unread.items() if why},
        as_str(content.get("now")),
        shadows=_parse_shadows(content.get("shadows")),
        published=published,
        servers=_parse_servers(content.get("servers", {})),
        secrets=_parse_secrets(content.get("secretWarnings", {})),
    )


def _parse_published(content: Raw) -> tuple[Published | None, UnresponsiveTarget | None]:
    if "pangolin" not in content:
        return None, None
    try:
        return published_file.read(content["pangolin"])
    except MalformedError as error:
        raise MalformedError(f"pangolin cannot be read: {error}") from error


def _read_content(path: str, stdin: BinaryIO) -> str | bytes:
    try:
        return read_stream(stdin, LARGEST) if path == STDIN else read_file(path, LARGEST)
    except OSError as error:
        raise ManifestError(
            path, f"cannot be read: {error.strerror}; {describe_next_step()}"
        ) from error


def _decode_content(where: str, data: str | bytes) -> Raw:
    text = encodings.decode_content(data, where)
    try:
        content = json.loads(text)
    except json.JSONDecodeError as error:
        problem = f"the file is not JSON, or it was cut off; {describe_next_step()}"
        raise ManifestError(f"{where}:{error.lineno}", problem) from error
    except (ValueError, RecursionError) as error:
        raise ManifestError(where, f"the file is not JSON; {describe_next_step()}") from error
    if not isinstance(content, dict) or content.get("kind") != KIND:
        raise MalformedError("the file is not a snapshot of pic")
    version = content.get("version")
    if version != VERSION:
        raise MalformedError(f"the file has version {json.dumps(version)}, but pic reads {VERSION}")
    return content


def _with_register(content: Raw, settings: Settings) -> Raw:
    """Give a file of the first release, which has no time, the register that it had: none yet."""
    listings = content.get("listings")
    objects = content.get("objects")
    wanted = [name for name in describe_listings(settings) if name.startswith("configmaps")]
    if "now" in content or not isinstance(listings, list) or not isinstance(objects, dict):
        return content
    if CONFIG_MAP in objects or all(name in listings for name in wanted):
        return content
    return {**content, "listings": [*listings, *wanted], "objects": {**objects, CONFIG_MAP: []}}


def _check_settings(content: Raw, settings: Settings) -> None:
    listings = content.get("listings")
    if not isinstance(listings, list) or not all(isinstance(name, str) for name in listings):
        raise MalformedError("listings is not a list of strings")
    # A snapshot with more than a run reads is refused too: objects of other namespaces could claim
    # hosts.
    written = set(listings)
    needed = set(describe_listings(settings))
    differences = [
        *(f"lacks {name}" for name in sorted(needed - written)),
        *(f"also has {name}" for name in sorted(written - needed)),
        *_describe_target_differences(content, settings),
    ]
    if differences:
        raise MalformedError(
            f"the file was written for other settings: it {', '.join(differences)}"
        )


def _describe_target_differences(content: Raw, settings: Settings) -> Iterator[str]:
    written = "records" in content
    needed = settings.capabilities.records
    if written != needed:
        yield f"{'also has' if written else 'lacks'} the records of Pi-hole"
    if ("pangolin" in content) != settings.capabilities.direct:
        yield f"{'lacks' if settings.capabilities.direct else 'also has'} the contents of Pangolin"


def _parse_records(value: object) -> tuple[LiveRecord, ...] | None:
    if value is None:
        return None
    items = value if isinstance(value, list) else [None]
    records = [item if isinstance(item, dict) else {} for item in items]
    if not all(record.keys() - _OPTIONAL.keys() == _RECORD.keys() for record in records):
        raise MalformedError(f"records is not a list of maps with {', '.join(_RECORD)}")
    kinds = {**_RECORD, **_OPTIONAL}
    values = (item for record in records for item in record.items())
    if not all(isinstance(value, kinds[key]) for key, value in values):
        raise MalformedError("records contains a value of the wrong type")
    if any(record.get("maker", "") not in _MAKERS for record in records):
        raise MalformedError("records contains an unknown maker")
    return tuple(
        LiveRecord(
            **{**record, "ip": normalise_ip(record["ip"]), "maker": Maker(record.get("maker", ""))}
        )
        for record in records
    )


def _parse_shadows(value: object) -> Mapping[str, str]:
    if value is None:
        return {}
    if not isinstance(value, dict) or not all(isinstance(item, str) for item in value.values()):
        raise MalformedError("shadows is not a map of strings")
    return value


def _parse_servers(value: object) -> Mapping[str, Server]:
    if not isinstance(value, dict) or not all(server in tuple(Server) for server in value.values()):
        raise MalformedError(f"servers is not a map of {', '.join(Server)}")
    return {key: Server(server) for key, server in value.items()}


def _parse_secrets(value: object) -> Mapping[tuple[str, str], Secret]:
    if not isinstance(value, dict) or not all(
        isinstance(warnings, dict) for warnings in value.values()
    ):
        raise MalformedError("secretWarnings is not a map of maps")
    return {
        Stamp.of(name)[:2]: Secret(
            warnings={credential: as_str(warning) for credential, warning in warnings.items()}
        )
        for name, warnings in value.items()
    }


def _parse_unresponsive(value: object) -> UnresponsiveTarget | None:
    if value is None:
        return None
    why = value if isinstance(value, dict) else {}
    url = why.get("url")
    problem = why.get("problem")
    if not isinstance(url, str) or not isinstance(problem, str):
        raise MalformedError("unanswered is not a map with url, problem")
    return UnresponsiveTarget(url, PiholeError(problem))


def _parse_schema(value: object) -> Schema:
    flags = value if isinstance(value, dict) else {}
    present = {**_SCHEMA, **{key: name for key, name in _LATER_SCHEMA.items() if key in flags}}
    if not all(isinstance(flags.get(key), bool) for key in present):
        raise MalformedError(f"schema is not a map with {', '.join(present)}")
    return Schema(**{name: flags[key] for key, name in present.items()})


def _parse_objects(value: object) -> Mapping[str, Sequence[Raw]]:
    kinds: dict[str, Sequence[Raw]] = value if isinstance(value, dict) else {"": ()}
    for kind, bodies in kinds.items():
        is_list = isinstance(bodies, list) and all(isinstance(body, dict) for body in bodies)
        if kind not in projection.PROJECTIONS or not is_list:
            raise MalformedError(
                f"objects is not a map of lists of {', '.join(projection.PROJECTIONS)}"
            )
    return kinds


def describe_next_step() -> str:
    """Return the advice for a file that cannot be used."""
    return f"run {wording.format_command('snapshot')} --out FILE to write a new one"
