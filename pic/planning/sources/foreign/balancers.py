"""Lists the annotations that keep visitors from the load balancer of a Service.

pic reaches a Service inside the cluster, so none of this limits who connects to its public ports.
"""

import re

from pic.model.names import SERVICE
from pic.planning.sources.foreign.table import Controller

# A field, which has a row as if it were an annotation.
SOURCE_RANGES = "spec.loadBalancerSourceRanges"

LOAD_BALANCERS = Controller(
    "load-balancer",
    "a load balancer",
    source="https://kubernetes.io/docs/concepts/services-networking/service/#internal-load-balancer",
    prefixes=(),
    classes=(),
    table="",
    others=f"""
    {SOURCE_RANGES} | allowed | allows only these addresses
    service.beta.kubernetes.io/load-balancer-source-ranges | allowed | allows only these addresses
    service.beta.kubernetes.io/aws-load-balancer-internal | internal | off the internet
    service.beta.kubernetes.io/aws-load-balancer-scheme | internal | internal is off the internet
    service.beta.kubernetes.io/azure-load-balancer-internal | internal | off the internet
    service.beta.kubernetes.io/azure-allowed-* | allowed | allows only these addresses
    networking.gke.io/load-balancer-type | internal | Internal is off the internet
    cloud.google.com/load-balancer-type | internal | Internal is off the internet
    service.beta.kubernetes.io/oci-load-balancer-internal | internal | off the internet
    service.beta.kubernetes.io/openstack-internal-load-balancer | internal | off the internet
    service.kubernetes.io/ibm-load-balancer-cloud-provider-ip-type | internal | private is internal
    service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type | internal | intranet only
    service.beta.kubernetes.io/alicloud-loadbalancer-address-type | internal | intranet only
    service.beta.kubernetes.io/do-loadbalancer-allow-rules | allowed | allows only these addresses
    service.beta.kubernetes.io/do-loadbalancer-deny-rules | denied | denies these addresses
    service.beta.kubernetes.io/do-loadbalancer-network | internal | INTERNAL is off the internet
    service.beta.kubernetes.io/scw-loadbalancer-private | internal | off the internet
    load-balancer.hetzner.cloud/disable-public-network | internal | off the internet
    """,
    kinds=(SERVICE,),
)

_OF_A_BALANCER = re.compile(r"load-?balancer|\b[cen]?lb\b")
_RESTRICTING = re.compile(
    r"\b(internal|intranet|source-ranges?|(allow|deny|block|white|black)-?(list|rules)|"
    r"allowed-(cidrs|ips?)|acl|firewall|security-groups|prefix-lists)\b"
)


def suggests_restriction(key: str) -> bool:
    """Say whether an annotation's key suggests that it restricts access to a load balancer.

    An example is `example.com/load-balancer-internal`.
    """
    return bool(_OF_A_BALANCER.search(key) and _RESTRICTING.search(key.partition("/")[2]))
