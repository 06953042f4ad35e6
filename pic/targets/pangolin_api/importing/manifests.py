"""Puts the annotations of proposals into manifests, and into a copy of the cluster. No I/O."""

import json
from collections.abc import Iterable
from dataclasses import replace

from pic.core import lists
from pic.core.json_values import Raw
from pic.model import names
from pic.model.notices import Ref
from pic.model.resource_types import KUBECTL
from pic.report.import_report import MANAGER
from pic.settings.kinds import BY_NAME, NAMESPACE
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.loose import get_map, get_maps, get_str
from pic.targets.pangolin_api.importing.proposals import (
    SECRET_NAME,
    CannotMoveError,
    Edit,
    ProposedMove,
)

_LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_ASSIGNED_ADDRESSES = ("clusterIP", "clusterIPs")


class Objects:
    """The objects of a cluster."""

    def __init__(self, raw: RawSnapshot) -> None:
        self._bodies = {
            _make_ref(kind, body): body for kind in raw.objects for body in raw.objects[kind]
        }

    def get_body(self, about: Ref) -> Raw:
        """Return an object as the cluster has it; an empty one if it has none."""
        return self._bodies.get(about, {})

    def build_manifests(self, edits: Iterable[Edit]) -> dict[Ref, Raw]:
        """Return one manifest for each edited object, for `kubectl apply --server-side`."""
        found: dict[Ref, Raw] = {}
        for about, annotations, spec, _ in filter(self._is_pending, edits):
            base = found.get(about) or self._build_base_manifest(about, spec)
            before = {**_get_annotations(self._bodies.get(about)), **_get_annotations(base)}
            merged = {**_get_annotations(base), **annotations}
            # One annotation of a Service lists all its ports.
            for key in (key for key in annotations if key.endswith("-ports")):
                ports = lists.split_items(f"{get_str(before, key)}, {annotations[key]}")
                merged[key] = ", ".join(dict.fromkeys(ports))
            found[about] = _with_annotations(base, merged)
        # kubectl applies them in this order, and a namespace must exist before its objects.
        return dict(sorted(found.items(), key=lambda pair: pair[0].kind != NAMESPACE))

    def overwrites_annotation(self, edits: Iterable[Edit]) -> bool:
        """Say whether a manifest gives another value to an annotation that its object has."""
        for about, manifest in self.build_manifests(edits).items():
            existing = _get_annotations(self._bodies.get(about))
            proposed = _get_annotations(manifest)
            if any(key in existing and existing[key] != proposed[key] for key in proposed):
                return True
        return False

    def _is_pending(self, edit: Edit) -> bool:
        """Say whether an edit is still to be made. A user may have made the edit already."""
        existing = _get_annotations(self._bodies.get(edit.about))
        creates_object = edit.spec is not None
        return creates_object or not edit.annotations.items() <= existing.items()

    def _build_base_manifest(self, about: Ref, spec: Raw | None) -> Raw:
        """Return a manifest without the new annotations. `spec` is that of a new object.

        kubectl removes whatever it has applied earlier and a manifest lacks. So the manifest of an
        object that kubectl has applied is whole. That of any other object has only its name.
        """
        kind = BY_NAME[about.kind]
        body = self._bodies.get(about, {})
        version = body.get("apiVersion") or f"{kind.group}/{kind.version}".removeprefix("/")
        metadata: dict[str, object] = {"name": about.name, "namespace": about.namespace}
        base = {"apiVersion": version, "kind": about.kind, "metadata": metadata}
        if about.kind == NAMESPACE:
            return {**base, "metadata": {"name": about.name}}
        if spec:
            return {**base, "spec": spec}
        annotations = dict(_get_annotations(body))
        managers = {
            get_str(field_set, "manager")
            for field_set in get_maps(body, "metadata", "managedFields")
        }
        last_applied = annotations.pop(_LAST_APPLIED, "")
        is_applied_by_kubectl = last_applied or KUBECTL in managers or MANAGER in managers
        if not is_applied_by_kubectl:
            return base
        if labels := get_map(body, "metadata", "labels"):
            metadata["labels"] = labels
        own_spec = dict(get_map(body, "spec"))
        # The cluster keeps the addresses that it has assigned, and another one would refuse them.
        if own_spec.get("clusterIP") != "None":
            for key in _ASSIGNED_ADDRESSES:
                own_spec.pop(key, None)
        return _with_annotations({**base, "spec": own_spec}, annotations)

    def check_printable(self, proposal: ProposedMove) -> None:
        """Raise a `CannotMoveError` if a manifest would be invalid, or may show a secret."""
        for edit in (edit for edit in proposal.edits if edit.spec):
            for name in (edit.about.name, get_str(edit.spec, "ingressClassName")):
                if name and not names.is_object_name(name):
                    raise CannotMoveError(f"Kubernetes would refuse the name {name} in an Ingress")
        for edit in (
            edit for edit in proposal.edits if self._is_pending(edit) and edit.spec is None
        ):
            base = self._build_base_manifest(edit.about, spec=None)
            has_headers = "header" in json.dumps(base.get("spec")).lower()
            if has_headers or any(map(SECRET_NAME.search, _get_annotations(base))):
                raise CannotMoveError(
                    f"the manifest of {edit.about.title} would show headers or annotations that"
                    " may be secret. Add these annotations, and import again:"
                    f" {json.dumps(edit.annotations)}"
                )

    def simulate_apply(self, raw: RawSnapshot, edits: Iterable[Edit]) -> RawSnapshot:
        """Return a reading of the cluster as it would be once the manifests are applied."""
        manifests = self.build_manifests(edits)
        objects = {
            kind: [body for body in bodies if _make_ref(kind, body) not in manifests]
            for kind, bodies in raw.objects.items()
        }
        for about, manifest in manifests.items():
            old = self._bodies.get(about, manifest)
            new = {**old, **manifest, "metadata": old["metadata"]}
            if about.kind == names.SERVICE:
                # A Service keeps the assigned addresses, which its manifest leaves out.
                new["spec"] = {**get_map(old, "spec"), **get_map(manifest, "spec")}
            annotations = {**_get_annotations(old), **_get_annotations(manifest)}
            objects.setdefault(about.kind, []).append(_with_annotations(new, annotations))
        return replace(raw, objects=objects)


def _make_ref(kind: str, body: Raw) -> Ref:
    return Ref(kind, get_str(body, "metadata", "namespace"), get_str(body, "metadata", "name"))


def _get_annotations(body: Raw | None) -> Raw:
    return get_map(body, "metadata", "annotations")


def _with_annotations(body: Raw, annotations: Raw) -> Raw:
    if not annotations:
        return body
    return {**body, "metadata": {**get_map(body, "metadata"), "annotations": annotations}}
