"""Explains the reasons that only HTTPRoutes have."""

from collections.abc import Mapping

from pic.model.notices import Reason
from pic.report.advice.model import Advice, Fate

ADVICE: Mapping[Reason, Advice] = {
    Reason.POLICIES_UNREAD: Advice(
        "The cluster serves SecurityPolicies, but pic may not list them. So it cannot tell whether "
        "one protects a route that it exposes.",
        "Grant list on securitypolicies.gateway.envoyproxy.io, as the current roles of pic do.",
    ),
    Reason.REF_NOT_PERMITTED: Advice(
        "A rule of the route uses a Service of another namespace, and no ReferenceGrant allows it.",
        "Create a ReferenceGrant in the namespace of the Service, or remove the rule.",
        Fate.HELD,
    ),
    Reason.ROUTE_NOT_ATTACHED: Advice(
        "The route names a Gateway of pic:gateways, but no listener serves its host now.",
        "The message names the rule that keeps the route out: see docs/gateway-api.md.",
        Fate.HELD,
    ),
    Reason.ROUTE_UNSUPPORTED: Advice(
        "Pangolin cannot express a rule of the route. pic never exposes a host without one of its "
        "rules, because that rule may protect a path.",
        "Change the field that the message names. Or set target: gateway in pic:gateways, so that "
        "the Gateway follows the rules.",
        Fate.HELD,
    ),
    Reason.SOURCES_DIFFER: Advice(
        "An Ingress and an HTTPRoute lead one path of a host to different backends.",
        "Make them agree, or delete one. Until then the older one decides about this path.",
    ),
}
