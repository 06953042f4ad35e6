"""Lists the kinds whose controllers create or change Ingresses inside the cluster. No I/O.

A row of `_ROWS` says how to recognise the output of a kind among files. A kind without a row
counts too if its spec describes an Ingress, as that of many operators does.
"""

import hashlib
import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from itertools import takewhile
from typing import NamedTuple

from pic.core.json_values import Raw, as_str
from pic.model.names import HTTP_ROUTE, INGRESS
from pic.snapshot.files import embedded
from pic.snapshot.loose import (
    get_api_group,
    get_map,
    get_maps,
    get_name,
    get_str,
    walk_maps,
    walk_strings,
)

HELM = "helm"
ARGO = "argo"
_LONGEST_RELEASE = 53
_EVERY_PATH = "."
_VARYING = re.compile(r"[*?\[{$]")
_ROUTING = re.compile(r"(?i)\b(ingress|httproute|gateway|service)(e?s)?$")
_RELEASES = frozenset({"HelmRelease", "HelmChart", "Application", "OCIRepository"})
_CLASS_KEYS = frozenset({"ingressClassName", "ingress_class_name"})
# They speak of Ingresses, but make none that pic exposes.
_HARMLESS = (
    ".cert-manager.io",
    ".tunnel.pangolin.io",
    ".k8s.io",
    ".constraints.gatekeeper.sh",
    ".templates.gatekeeper.sh",
)
_HARMLESS_KINDS = ("ValidatingPolicy", "PrometheusRule", "VMRule", "GrafanaDashboard")


class Mark(NamedTuple):
    """The origin of an object, as the tool that made it has labelled it.

    Attributes:
        tool: `HELM`, `ARGO`, or the API group of a controller of Flux.
        namespace: Empty if it is not said.
    """

    tool: str
    namespace: str
    name: str


# Sets of marks.
type _Marks = tuple[tuple[Mark, ...], ...]


@dataclass(frozen=True, slots=True)
class ProducerKind:
    """The rules by which pic recognises the input and the output of one kind.

    Attributes:
        marks: Returns sets of marks. The files have the output if they have all marks of one set.
        folders: Returns the folders that it applies as they are, if it does nothing else.
        applies: Says whether an object of the kind can affect a host at all.
        reads: Returns the files and folders of its repository that it may read; `.` for all.
            Flux has none here, since its renderer follows what Flux would read.
    """

    marks: Callable[[Raw], _Marks] = lambda _: ()
    folders: Callable[[Raw], tuple[str, ...]] = lambda _: ()
    applies: Callable[[Raw], bool] = lambda _: True
    reads: Callable[[Raw], tuple[str, ...]] = lambda _: ()


def _make_own_mark(body: Raw) -> Mark:
    return Mark(get_api_group(body), get_str(body, "metadata", "namespace"), get_name(body))


def compute_flux_release_name(body: Raw) -> str:
    """Return the name of the release that Flux installs for a HelmRelease."""
    own = _make_own_mark(body)
    destination = get_str(body, "spec", "targetNamespace")
    name = f"{destination}-{own.name}" if destination else own.name
    if len(name) > _LONGEST_RELEASE:
        name = f"{name[:40]}-{hashlib.sha256(name.encode(errors='replace')).hexdigest()[:12]}"
    return get_str(body, "spec", "releaseName") or name


def _list_flux_marks(body: Raw) -> _Marks:
    own = _make_own_mark(body)
    destination = get_str(body, "spec", "targetNamespace")
    release = Mark(HELM, destination or own.namespace, compute_flux_release_name(body))
    # `helm template` does not run post-renderers, which may patch an Ingress.
    return ((own,),) if get_map(body, "spec").get("postRenderers") else ((own,), (release,))


def _list_flux_folders(body: Raw) -> tuple[str, ...]:
    changing = ("patches", "components", "targetNamespace", "namePrefix", "commonMetadata")
    spec = get_map(body, "spec")
    if any(map(spec.get, changing)) or get_map(spec, "postBuild").get("substituteFrom"):
        return ()
    return (get_str(spec, "path"),)


def _list_k3s_marks(body: Raw) -> _Marks:
    own = _make_own_mark(body)
    return ((Mark(HELM, get_str(body, "spec", "targetNamespace") or own.namespace, own.name),),)


def _list_argo_sources(body: Raw) -> list[Raw]:
    spec = get_map(body, "spec", "template", "spec") or get_map(body, "spec")
    return [*get_maps(spec, "sources")] or [*get_maps(spec, "source")]


def _list_argo_content_sources(body: Raw) -> list[Raw]:
    """Return the sources, except for any that only lend their files to another."""
    return [
        source
        for source in _list_argo_sources(body)
        if "ref" not in source or "path" in source or "chart" in source
    ]


def _list_argo_marks(body: Raw) -> _Marks:
    name = get_name(body)
    destination = get_str(body, "spec", "destination", "namespace")
    marks = tuple(
        Mark(HELM, destination, get_str(source, "helm", "releaseName") or name)
        for source in _list_argo_content_sources(body)
    )
    # The output of one source does not stand for another source with the same release name.
    return (Mark(ARGO, "", name),), marks if len(set(marks)) == len(marks) else ()


def _list_argo_folders(body: Raw) -> tuple[str, ...]:
    sources = _list_argo_content_sources(body)
    is_plain = all(
        source.keys().isdisjoint(("chart", "helm", "kustomize", "plugin")) for source in sources
    )
    return tuple(get_str(source, "path") for source in sources) if is_plain else ()


def _list_argo_paths(body: Raw) -> tuple[str, ...]:
    """Return the paths that an Application or ApplicationSet may read, from the repository root."""
    # A plugin may read any file. A generator may have a template of its own, or a patch for it.
    sources = [
        source for holder in walk_maps(body) for source in _list_argo_sources({"spec": holder})
    ]
    if any("plugin" in source for source in sources) or "source" in get_str(
        body, "spec", "templatePatch"
    ):
        return (_EVERY_PATH,)
    paths = []
    for source in sources:
        folder = get_str(source, "path")
        helm = get_map(source, "helm")
        if "chart" not in source and ("path" in source or "ref" not in source):
            paths.append(folder)
        files = [*walk_strings(helm.get("valueFiles")), *walk_strings(helm.get("fileParameters"))]
        for file in files:
            # `$values/a.yaml` and `/a.yaml` begin at the top of a repository.
            from_top = re.sub(r"^(\$[\w-]+)?/", "", file)
            paths.append(from_top if from_top != file else posixpath.join(folder, file))
    for generator in walk_maps(get_map(body, "spec").get("generators")):
        listed = (*get_maps(generator, "directories"), *get_maps(generator, "files"))
        paths += [get_str(entry, "path") for entry in listed]
    return tuple(map(_extract_fixed_prefix, paths))


def _extract_fixed_prefix(pattern: str) -> str:
    """Return the folders of a path before its first wildcard or variable: `apps` of `apps/*/x`."""
    steps = takewhile(lambda step: not _VARYING.search(step), pattern.strip("/").split("/"))
    return posixpath.normpath("/".join(steps))


def _describes_ingress(value: object) -> bool:
    """Say whether some values have annotations of pic, settings for an Ingress, or a whole one."""
    if embedded.has_annotation(value):
        return True
    return any(
        not _CLASS_KEYS.isdisjoint(holder)
        or isinstance(holder.get("ingress"), dict)
        or (holder.get("kind") in (INGRESS, HTTP_ROUTE) and "spec" in holder)
        for holder in walk_maps(value)
    )


def _asks_for_ingress(body: Raw) -> bool:
    # Some kinds have no spec, such as a Template of OpenShift.
    content = {
        key: value for key, value in body.items() if key not in ("kind", "metadata", "status")
    }
    return _describes_ingress(content) or embedded.has_ingress(content)


def _names_routing(body: Raw) -> bool:
    """Say whether a webhook or a wrapper names a kind that pic takes hosts from."""
    named = [holder.get(key) for holder in walk_maps(body) for key in ("kind", "resources")]
    is_named = any(_ROUTING.search(name) or name.startswith("*") for name in walk_strings(named))
    return is_named or _asks_for_ingress(body)


def _may_mutate_routing(body: Raw) -> bool:
    """Judge a policy of Kyverno. A rule that names no kinds applies to every kind."""
    rules = (
        rule for rule in get_maps(body, "spec", "rules") if "mutate" in rule or "generate" in rule
    )
    return any(_names_routing(rule) or "kinds" not in walk_strings(rule) for rule in rules)


_OPAQUE = ProducerKind()
_FROM_GIT = ProducerKind(reads=lambda _: (_EVERY_PATH,))
_WRAPPER = ProducerKind(applies=_names_routing)
_OF_OPERATOR = ProducerKind(applies=_asks_for_ingress)
# By API group, and by kinds with spaces between them.
_ROWS: Mapping[str, Mapping[str, ProducerKind]] = {
    "helm.toolkit.fluxcd.io": {"HelmRelease": ProducerKind(_list_flux_marks)},
    "helm.fluxcd.io": {"HelmRelease": ProducerKind(_list_flux_marks)},
    "kustomize.toolkit.fluxcd.io": {
        "Kustomization": ProducerKind(
            lambda body: ((_make_own_mark(body),),), folders=_list_flux_folders
        )
    },
    "fluxcd.controlplane.io": {"ResourceSet FluxInstance": _OPAQUE},
    "argoproj.io": {
        "Application": ProducerKind(_list_argo_marks, _list_argo_folders, reads=_list_argo_paths),
        "ApplicationSet": ProducerKind(reads=_list_argo_paths),
    },
    "helm.cattle.io": {"HelmChart": ProducerKind(_list_k3s_marks), "HelmChartConfig": _OPAQUE},
    "helm.k0sproject.io": {"Chart": _OPAQUE},
    "fleet.cattle.io": {"GitRepo": _FROM_GIT, "Bundle HelmOp": _OPAQUE},
    "kappctrl.k14s.io": {"App": _FROM_GIT},
    "packaging.carvel.dev": {"PackageInstall": _OPAQUE},
    "config.projectsveltos.io": {"ClusterProfile Profile": _OPAQUE},
    "configsync.gke.io": {"RootSync RepoSync": _FROM_GIT},
    "core.oam.dev": {"Application": _OPAQUE},
    "helm.crossplane.io": {"Release": _OPAQUE},
    "helm.m.crossplane.io": {"Release": _OPAQUE},
    "kubernetes.crossplane.io": {"Object": _WRAPPER},
    "kubernetes.m.crossplane.io": {"Object": _WRAPPER},
    "apiextensions.crossplane.io": {"Composition": _OPAQUE},
    "kro.run": {"ResourceGraphDefinition": _OPAQUE},
    "serving.knative.dev": {"Service Route DomainMapping": _OPAQUE},
    "kyverno.io": {"ClusterPolicy Policy": ProducerKind(applies=_may_mutate_routing)},
    "policies.kyverno.io": {
        "MutatingPolicy NamespacedMutatingPolicy": _OPAQUE,
        "GeneratingPolicy NamespacedGeneratingPolicy": _OPAQUE,
    },
    "mutations.gatekeeper.sh": {"Assign AssignMetadata ModifySet": _OPAQUE},
    "admissionregistration.k8s.io": {
        "MutatingAdmissionPolicy MutatingAdmissionPolicyBinding": _OPAQUE,
        "MutatingWebhookConfiguration": _WRAPPER,
    },
}
_BY_KIND = {
    (group, kind): row
    for group, rows in _ROWS.items()
    for kinds, row in rows.items()
    for kind in kinds.split()
}


def find_producer_kind(body: Raw) -> ProducerKind | None:
    """Return the row of an object; None if it produces no Ingress."""
    group = get_api_group(body)
    kind = as_str(body.get("kind"))
    is_harmless = f".{group}".endswith(_HARMLESS) or kind.endswith(_HARMLESS_KINDS)
    row = _BY_KIND.get((group, kind), _OF_OPERATOR if "." in group and not is_harmless else None)
    return row if row and row.applies(body) else None


def list_input_paths(body: Raw) -> tuple[str, ...]:
    """Return the value of `ProducerKind.reads` for an object."""
    row = find_producer_kind(body)
    return row.reads(body) if row else ()


def is_argo_application(body: Raw) -> bool:
    """Say whether an object is an Application or an ApplicationSet of Argo CD."""
    return get_api_group(body) == "argoproj.io" and get_str(body, "kind").startswith("Application")


def is_release(body: Raw) -> bool:
    """Say whether an object may install a chart, or is the source of one."""
    return body.get("kind") in _RELEASES


def has_chart(body: Raw) -> bool:
    """Say whether the version in a release is that of a chart, and not a branch of git."""
    return body["kind"] != "Application" or any(
        "chart" in source for source in _list_argo_sources(body)
    )


def list_marks(body: Raw) -> Iterator[Mark]:
    """Yield the marks that an object has of the tools that made it."""
    labels = get_map(body, "metadata", "labels")
    notes = get_map(body, "metadata", "annotations")
    namespace = get_str(body, "metadata", "namespace")
    if labels.get("app.kubernetes.io/managed-by") == "Helm":
        yield Mark(HELM, namespace, get_str(labels, "app.kubernetes.io/instance"))
    if labels.get("heritage") == "Helm":
        yield Mark(HELM, namespace, get_str(labels, "release"))
    if tracked := get_str(notes, "argocd.argoproj.io/tracking-id"):
        # An Application outside the namespace of Argo CD is called NAMESPACE_NAME there.
        yield Mark(ARGO, "", tracked.partition(":")[0].rpartition("_")[2])
    for group in ("helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io"):
        if name := get_str(labels, f"{group}/name"):
            yield Mark(group, get_str(labels, f"{group}/namespace"), name)
