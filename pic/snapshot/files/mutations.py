"""Says whether a policy or a webhook may change the objects that pic takes hosts from. No I/O.

A policy that names no kinds applies to every kind. One that writes pic's annotations counts for
any kind, because its object may be a producer.
"""

from collections.abc import Sequence
from fnmatch import fnmatchcase

from pic.core.json_values import Raw, text
from pic.model.names import GATEWAY, GATEWAY_API, HTTP_ROUTE, INGRESS, SERVICE
from pic.snapshot.files.embedded import has_annotation
from pic.snapshot.loose import maps_at, maps_in, part

# The API group, the kind and the resource.
_ROUTING = (
    ("networking.k8s.io", INGRESS, "ingresses"),
    ("extensions", INGRESS, "ingresses"),
    (GATEWAY_API, HTTP_ROUTE, "httproutes"),
    (GATEWAY_API, GATEWAY, "gateways"),
    ("", SERVICE, "services"),
)
_ALL = ("*",)


def of_gatekeeper(body: Raw) -> bool:
    """Judge a mutator, whose objects must be in both `applyTo` and `match`."""
    spec = part(body, "spec")
    lists = [*maps_at(spec, "applyTo")], [*maps_at(spec, "match", "kinds")]
    return has_annotation(spec) or all(map(_admits_routing, lists))


def of_admission_policy(body: Raw) -> bool:
    """Judge a MutatingAdmissionPolicy, or a policy of Kyverno that has the same form."""
    spec = part(body, "spec")
    rules = [*maps_at(spec, "matchConstraints", "resourceRules")]
    targets = maps_at(spec, "targetMatchConstraints", "resourceRules")
    return has_annotation(spec) or _admits_routing(rules) or any(map(_selects_routing, targets))


def of_webhooks(body: Raw) -> bool:
    """Judge a MutatingWebhookConfiguration. A webhook without rules is never called."""
    rules = (rule for hook in maps_at(body, "webhooks") for rule in maps_at(hook, "rules"))
    return any(map(_selects_routing, rules))


def of_kyverno(body: Raw) -> bool:
    """Judge a ClusterPolicy or a Policy."""
    for rule in maps_at(body, "spec", "rules"):
        actions = [rule[key] for key in ("mutate", "generate") if key in rule]
        if actions and (has_annotation(rule) or names_routing([rule.get("match"), *actions])):
            return True
        if "mutate" in rule and _matches_every_kind(part(rule, "match")):
            return True
    return False


def names_routing(value: object) -> bool:
    """Say whether a value names such a kind, as `Ingress`, `v1/Service`, `Ingr*` or `*`."""
    for holder in maps_in(value):
        for name in (*_words(holder, "kind"), *_words(holder, "kinds")):
            *before, kind = name.split("/")
            # In `Pod/*`, the last part is a subresource.
            if before and before[-1][:1].isupper():
                kind = before.pop()
            if _matches(before[:-1] or _ALL, [kind]):
                return True
    return False


def _matches_every_kind(match: Raw) -> bool:
    def is_open(condition: Raw) -> bool:
        return not _words(part(condition, "resources"), "kinds")

    if alternatives := [*maps_at(match, "any")]:
        return any(map(is_open, alternatives))
    return all(map(is_open, (match, *maps_at(match, "all"))))


def _admits_routing(selectors: Sequence[Raw]) -> bool:
    return not selectors or any(map(_selects_routing, selectors))


def _selects_routing(selector: Raw) -> bool:
    groups = _words(selector, "apiGroups") or _words(selector, "groups")
    names = _words(selector, "kinds") or _words(selector, "resources")
    return _matches(groups or _ALL, [it.removesuffix("/*") for it in names or _ALL])


def _matches(groups: Sequence[str], names: Sequence[str]) -> bool:
    for group, kind, resource in _ROUTING:
        is_named = any(fnmatchcase(kind, it) or it == resource for it in names)
        if is_named and any(fnmatchcase(group, it) for it in groups):
            return True
    return False


def _words(holder: Raw, key: str) -> list[str]:
    value = holder.get(key) or []
    return list(map(text, value if isinstance(value, list) else [value]))
