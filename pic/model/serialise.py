"""Turns planned values into JSON, for the Kubernetes API, `pic plan` and the register."""

import hashlib
import json
import re
from collections.abc import Mapping, Sequence

from pic.model import formats, names
from pic.model.access_control import access
from pic.model.backends import Backend, serialise_route
from pic.model.ingress import Owner
from pic.model.notices import Held, Notice, Ref
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.spec import Spec

type Json = dict[str, object]

PLAN_VERSION = 1
_ABSENT: tuple[object, ...] = (None, {}, [])
# As `json.dumps` with sorted keys, which makes a new encoder for each call.
encode_canonical = json.JSONEncoder(sort_keys=True, check_circular=False).encode


def dump_spec(value: Spec) -> Json:
    """Return `.spec` of a PangolinResource, exactly as pic sends it."""
    http = value.http
    backends = [dump_backend(backend) for backend in value.targets]
    first_backend = backends[0] if backends else None
    tunnel = None
    if value.tunnel is not None:
        tunnel = drop_absent({"name": value.tunnel.name, "namespace": value.tunnel.namespace})
    return drop_absent(
        {
            "enabled": value.enabled,
            "name": value.name,
            "protocol": value.protocol,
            "tunnelRef": tunnel,
            "httpConfig": drop_absent(
                {
                    "domainName": http.domain_name,
                    "domainId": http.domain_id,
                    "subdomain": http.subdomain,
                    "sso": http.sso,
                    "blockAccess": http.block_access,
                }
            ),
            # An object has one of these two fields, and `drop_absent` drops the other.
            "target": first_backend if value.single else None,
            "targets": None if value.single else backends,
            "access": access.as_json(value.access.in_force),
        }
    )


def dump_backend(value: Backend) -> Json:
    """Return a backend as an entry of `spec.targets`. A check that is switched off is absent."""
    result = serialise_route(value)
    check = value.health
    if check and check.enabled:
        path_or_mode = {"path": check.path} if check.mode == "http" else {"mode": check.mode}
        numbers = {"interval": check.interval, "port": check.port, "status": check.status}
        result["healthCheck"] = drop_absent({**path_or_mode, **numbers})
    return result


def format_spec_value(value: object) -> str:
    """Return a value of a spec as text for a message."""
    return json.dumps(value, ensure_ascii=False)


def drop_absent(fields: Mapping[str, object]) -> Json:
    """Return the fields that are not None, an empty map or an empty list."""
    # An empty field that the API server drops would differ from the live object in every run.
    return {key: value for key, value in fields.items() if value or value not in _ABSENT}


def select_referenced_owners(owners: Sequence[Owner]) -> list[Owner]:
    """Return the owners that get an owner reference: all but Gateways.

    With a reference, Kubernetes would delete the hosts of a Gateway together with it.
    """
    return [owner for owner in owners if owner.kind != names.GATEWAY]


def dump_owner_references(owners: Sequence[Owner]) -> list[Json]:
    """Return `metadata.ownerReferences`; Kubernetes allows one controller, which is the first."""
    return [
        {
            "apiVersion": names.get_api_version(owner.kind),
            "kind": owner.kind,
            "name": owner.name,
            "uid": owner.uid,
            "controller": position == 0,
            # A deletion of the Ingress in the foreground waits until this object is deleted.
            "blockOwnerDeletion": True,
        }
        for position, owner in enumerate(select_referenced_owners(owners))
    ]


def dump_plan(value: Plan) -> Json:
    """Return the whole plan; its shape is versioned by `PLAN_VERSION`."""
    return {
        "version": PLAN_VERSION,
        "resources": [dump_resource(planned) for planned in value.resources],
        "records": [
            {"host": record.host, "ip": record.ip, "owners": dump_owners(record.owners)}
            for record in value.records
        ],
        "notices": [dump_notice(reported) for reported in value.notices],
    }


def dump_resource(value: Resource) -> Json:
    """Return one planned resource."""
    return {
        "host": value.host,
        "namespace": value.namespace,
        "name": value.name,
        "owners": dump_owners(value.owners),
        "held": value.kept,
        "labels": dict(sorted(value.labels.items())),
        "spec": dump_spec(value.spec),
    }


def dump_owners(value: Sequence[Owner]) -> list[Json]:
    """Return owners as the output of the plan names them."""
    return [dump_source(owner) for owner in value]


def dump_source(value: Owner | Ref) -> Json:
    """Return the name of a source; only another kind than Ingress is named."""
    named: Json = {"namespace": value.namespace, "name": value.name}
    return named if value.kind == names.INGRESS else {"kind": value.kind, **named}


def dump_key(key: tuple[str, str]) -> Json:
    """Return the namespace and the name of an object."""
    namespace, name = key
    return {"namespace": namespace, "name": name}


def dump_notice(value: Notice) -> Json:
    """Return one notice."""
    result: Json = {
        "level": value.level.value,
        "reason": value.reason.value,
        "object": {
            "kind": value.about.kind,
            "namespace": value.about.namespace,
            "name": value.about.name,
        },
        "host": value.host,
    }
    # A notice about a whole Ingress is about all of its hosts.
    if value.hosts:
        result["hosts"] = list(value.hosts)
    result["message"] = value.message
    return result


type Order = tuple[int, str, str, str, int]


def rank_backend(backend: Backend) -> Order:
    """Sort by descending priority, then by path; the backend of the whole host comes last."""
    return (
        -(backend.priority or 0),
        backend.path or "",
        backend.match or "",
        backend.ip,
        backend.port,
    )


# Pangolin's list of resources shows only the addresses of backends, and nothing of `Access`. So the
# register keeps a `spec_hash` of both for each host, and pic reads a resource on its own if the
# plan has another hash.

_LENGTH = 12  # hexadecimal digits
# Release 0.1.0 read no access back, and wrote no prefix. So each of its hosts is read once.
_PREFIX = formats.SPEC_HASH_PREFIX
# No plan has this hash, so the host is read in every run.
UNSETTLED = formats.SPEC_HASH_UNSETTLED
# Follows the hash of a host that someone has edited in Pangolin while pic could not repair it. No
# plan has such a hash either, and it still says what pic has deployed.
EDITED = formats.SPEC_HASH_EDITED


def hash_spec(spec: Spec) -> str:
    """Return a hash of a spec's backends, in any order, and of the access that is in force."""
    content = list(map(dump_backend, sorted(spec.targets, key=rank_backend)))
    if stored_access := access.as_stored(spec.access.in_force):
        content.append(stored_access)
    digest = hashlib.sha256(encode_canonical(content).encode()).hexdigest()
    return f"{_PREFIX}{digest[:_LENGTH]}"


def parse_deployed_hash(text: str) -> str:
    """Return the hash of the deployed spec, from the `spec_hash` that the register has.

    The result is empty if the text has no such hash, as for `UNSETTLED` or release 0.1.0.
    """
    text = text.removesuffix(EDITED)
    return text if re.fullmatch(f"{_PREFIX}[0-9a-f]{{{_LENGTH}}}", text) else ""


def is_of_old_release(text: str) -> bool:
    """Say whether release 0.1.0 wrote a `spec_hash` of the register.

    That release left Pangolin's default login on at a new host, so the host may have a login that
    no Ingress ever asked for.
    """
    return bool(text) and not text.startswith(_PREFIX)


def dump_held(held: Held) -> Json:
    """Return a change that waits for an acknowledgement as JSON."""
    result: Json = {
        "host": held.host,
        "verdict": held.verdict,
        "namespace": held.namespace,
        "stays": held.old,
        "insteadOf": held.new or None,
        "reason": held.reason,
        "digest": held.digest,
    }
    if held.together_with:
        result["togetherWith"] = list(held.together_with)
    return result
