"""Exposes the Service shop behind Pangolin's login."""

import pulumi
import pulumi_kubernetes as k8s

import pic

backend = {"service": {"name": "shop", "port": {"number": 80}}}
paths = [{"path": "/", "path_type": "Prefix", "backend": backend}]
shop = k8s.networking.v1.Ingress(
    "shop",
    metadata={
        "name": "web",
        "namespace": "shop",
        "annotations": {"pangolin.ingress.k8s.io/sso": "true", "pulumi.com/skipAwait": "true"},
    },
    spec={
        "ingress_class_name": "pangolin",
        "rules": [{"host": "shop.example.com", "http": {"paths": paths}}],
    },
)

exposure = pic.Exposure(
    "public",
    ingresses=[shop],
    targets=["pangolin-api"],
    default_tunnel="home",
    pangolin_url="https://pangolin.example.com/api/v1/integration",
    pangolin_org="acme",
)
pulumi.export("hosts", exposure.hosts)
