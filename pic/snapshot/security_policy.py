"""Parses the SecurityPolicies of Envoy Gateway, and finds what they protect. No I/O."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace

from pic.core.json_values import Raw, mapping, maps, text
from pic.model.ingress import Ingress, PolicyTarget
from pic.settings.kinds import POLICY, POLICY_LOGINS
from pic.snapshot import parse
from pic.snapshot.gateway import selector


def targets(body: Raw) -> tuple[PolicyTarget, ...]:
    """Return what a policy protects; nothing if it keeps nobody out, as one for CORS.

    Raises:
        MalformedError: A field has the wrong type, or a name is not legal.
    """
    (namespace, name), spec = parse.identity(body), mapping(body.get("spec"), "spec")
    if not _protects(spec):
        return ()
    title = f"{POLICY} {namespace}/{name}"
    one = mapping(spec.get("targetRef"), "spec.targetRef")
    named = (
        PolicyTarget(
            title,
            text(it.get("kind")),
            namespace,
            text(it.get("name")),
            text(it.get("sectionName")),
        )
        for it in (one, *maps(spec.get("targetRefs"), "spec.targetRefs"))
        if it
    )
    selected = (
        PolicyTarget(title, text(it.get("kind")), namespace, None, selector=selector(it))
        for it in maps(spec.get("targetSelectors"), "spec.targetSelectors")
    )
    return (*named, *selected)


def _protects(spec: Raw) -> bool:
    if any(spec.get(name) for name in POLICY_LOGINS):
        return True
    if spec.get("authorization") is None:
        return False
    authorization = mapping(spec["authorization"], "spec.authorization")
    rules = maps(authorization.get("rules"), "spec.authorization.rules")
    # Without a default action, the policy denies.
    actions = (authorization.get("defaultAction"), *(it.get("action") for it in rules))
    return any(action != "Allow" for action in actions)


class Policies:
    """Finds the policies of routes and Gateways."""

    def __init__(self, policies: Iterable[Iterable[PolicyTarget]]) -> None:
        self._targets: dict[tuple[str, str, str | None], list[PolicyTarget]] = defaultdict(list)
        for target in (it for policy in policies for it in policy):
            self._targets[target.kind, target.namespace, target.name].append(target)

    def marked(self, head: Ingress) -> Ingress:
        """Return a route or the head of a Gateway, with the policies that protect it."""
        found = {
            (it.policy, it.section)
            for name in (head.name, None)
            for it in self._targets.get((head.kind, head.namespace, name), ())
            if all(term.holds(head.labels) for term in it.selector)
        }
        return replace(head, policies=tuple(sorted(found))) if found else head
