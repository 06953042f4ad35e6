"""Reads the cluster and plans as pic does, for a stack that has no host yet."""

from pic.cluster import listing
from pic.model.backends import Backend
from pic.planning.decision_log import FullDecisionLog
from pic.run import plan_steps, stack_config
from pic.settings.parse import parse
from pic.snapshot import assemble
from tests.traefik import surroundings


def before_and_after_approval(kubeconfig, setup):
    """Return the plan, and the plan in which all of its holds are approved."""
    values = surroundings.settings(setup)
    settings, _ = parse(values, {})
    transport = listing.connect(settings, {"KUBECONFIG": str(kubeconfig)})
    snapshot = assemble.build_snapshot(listing.read_snapshot(transport, settings))
    plan = plan_steps.build_plan(stack_config.build("prod", settings), snapshot, FullDecisionLog())
    if not plan.held:
        return plan, plan
    approving, _ = parse(values | {"acknowledge": [it.digest for it in plan.held]}, {})
    return plan, plan_steps.build_plan(stack_config.build("prod", approving), snapshot)


def backend(plan, host, setup):
    """Return where a host leads. For a refused host, return where the settings would lead it."""
    for resource in plan.resources:
        if resource.host == host:
            [target] = resource.spec.targets
            return target
    if setup.port in ("80", "web"):
        return Backend(surroundings.SERVICE, 80, "http")
    return Backend(surroundings.SERVICE, 443, "https")
