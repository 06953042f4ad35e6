"""Runs a shop in the cluster of the kubeconfig, and exposes it behind Pangolin's login."""

import pulumi
import pulumi_kubernetes as k8s

import pic

HOST = "shop.example.com"
LABELS = {"app": "shop"}
LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}
# Pulumi would wait for an address in the status of the Ingress, and time out: no controller writes
# one. The Deployment and the Service need this only in a cluster without nodes, as of make cluster.
NO_WAIT = {"pulumi.com/skipAwait": "true"}

namespace = k8s.core.v1.Namespace("shop", metadata={"name": "shop"}).metadata.name

k8s.apps.v1.Deployment(
    "shop",
    metadata={"namespace": namespace, "annotations": NO_WAIT},
    spec={
        "selector": {"match_labels": LABELS},
        "template": {
            "metadata": {"labels": LABELS},
            "spec": {"containers": [{"name": "web", "image": "nginx:stable"}]},
        },
    },
)

service = k8s.core.v1.Service(
    "shop",
    metadata={"name": "shop", "namespace": namespace, "annotations": NO_WAIT},
    spec={"selector": LABELS, "ports": [{"port": 80}]},
)

backend = {"service": {"name": service.metadata.name, "port": {"number": 80}}}
paths = [{"path": "/", "path_type": "Prefix", "backend": backend}]
shop = k8s.networking.v1.Ingress(
    "shop",
    metadata={"name": "web", "namespace": namespace, "annotations": NO_WAIT | LOGIN},
    spec={"ingress_class_name": "pangolin", "rules": [{"host": HOST, "http": {"paths": paths}}]},
)

# With the Service among them, the first preview knows its ports.
exposure = pic.Exposure("public", ingresses=[shop, service], tunnel_namespace="pangolin")

# A host that pic could not expose is not among the hosts; a warning says why.
pulumi.export("url", exposure.hosts.apply(lambda hosts: hosts.get(HOST, {}).get("url")))
