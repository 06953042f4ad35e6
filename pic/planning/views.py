"""Writes specs in a form in which two of them can be compared, field by field. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import fields, replace
from operator import attrgetter
from typing import TypeGuard

from pic.model import serialise
from pic.model.access import as_json
from pic.model.plan import Spec, Target
from pic.model.serialise import Json

_BUT_TARGETS = attrgetter(*(it.name for it in fields(Spec) if it.name != "targets"))
_OF_TARGET = attrgetter(*(it.name for it in fields(Target)))


def of(spec: Spec) -> Json:
    """Return a spec to compare, with `path: None` in each target of the whole host.

    Otherwise a target that is opened from one path to the whole host would equal the live one,
    since only planned fields are compared.
    """
    view = serialise.spec(spec)
    if "targets" in view:
        view["targets"] = [{"path": None, **serialise.target(it)} for it in spec.targets]
    return view


def agree(planned: Spec, live: Spec) -> bool:
    """Say quickly whether nothing differs; False leaves the question to `unequal`."""
    return (
        _BUT_TARGETS(planned) == _BUT_TARGETS(live)
        and len(planned.targets) == len(live.targets)
        and all(map(_target_agrees, planned.targets, live.targets))
    )


def _target_agrees(planned: Target, live: Target) -> bool:
    # The CRD fills in defaults, such as the priority of a target of the whole host.
    pairs = zip(_OF_TARGET(planned), _OF_TARGET(live), strict=True)
    return planned.path == live.path and all(new is None or new == old for new, old in pairs)


def in_pangolin(planned: Spec, live: Spec, *, shallow: bool) -> tuple[Json, Json]:
    """Return two specs of Pangolin itself to compare.

    Args:
        planned: What should be there.
        live: What is there.
        shallow: Whether only what the list shows is known of the live one.
    """
    new, old = (_comparable(spec, shallow=shallow) for spec in (planned, live))
    absent = _absent((*new.targets, *old.targets))
    return _with_parts(new, absent), _with_parts(old, absent)


def _comparable(spec: Spec, *, shallow: bool) -> Spec:
    """Return what to compare: the base domain is part of the host, which is the same."""
    targets, access = spec.targets, spec.access
    if shallow:
        # The list of Pangolin shows the addresses alone. The register knows the rest.
        addresses = sorted((target.ip, target.port) for target in targets)
        targets = tuple(Target(ip, port) for ip, port in addresses)
    else:
        access = replace(access, checked=None)  # the targets say it
    http = replace(spec.http, domain_name=None, domain_id=None, subdomain=None)
    return replace(spec, protocol=None, http=http, targets=targets, access=access)


def _absent(targets: tuple[Target, ...]) -> Json:
    """Return what targets lack that have no rewrite, and no health check that pic would end."""
    rewrites = any(target.rewrite for target in targets)
    ended = any(target.health and not target.health.enabled for target in targets)
    return {
        **({"rewritePath": None, "rewritePathType": None} if rewrites else {}),
        **({"healthCheck": None} if ended else {}),
    }


def _with_parts(spec: Spec, absent: Json) -> Json:
    view = of(spec)
    if "targets" in view:
        view["targets"] = [{"path": None, **absent, **serialise.target(it)} for it in spec.targets]
    # A part that is empty is one that has to go.
    return {**view, "access": as_json(spec.access)}


def unequal(new: object, old: object, path: str) -> Iterator[tuple[str, tuple[object, object]]]:
    """Yield the path of each planned field that differs, with its planned and its live value."""
    # The keys of the planned map decide. The live map also has the defaults of the CRD.
    if isinstance(new, Mapping):
        values = old if isinstance(old, Mapping) else {}
        for key, value in new.items():
            yield from unequal(value, values.get(key), f"{path}.{key}")
    elif _are_maps(new) and _are_maps(old) and len(new) == len(old):
        for index, value in enumerate(new):
            yield from unequal(value, old[index], f"{path}[{index}]")
    # The list of targets is atomic in the CRD: whoever applies it owns all of it, its length too.
    elif new != old:
        yield path, (new, old)


def _are_maps(value: object) -> TypeGuard[list[Mapping[str, object]]]:
    return isinstance(value, list) and all(isinstance(it, Mapping) for it in value)
