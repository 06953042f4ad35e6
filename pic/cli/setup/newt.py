"""Writes the manifest of a site's newt. The Helm chart renders the same Deployment."""

from pic.cluster import newt_secrets
from pic.core.json_values import Raw

IMAGE = "fosrl/newt:1.23.0"
_USER = 65534
_FOLDER = "/var/run/newt"
_HEALTH_FILE = f"{_FOLDER}/healthy"


def build_deployment(site: str, namespace: str, endpoint: str) -> Raw:
    """Return the Deployment of the newt that connects a site to the dashboard at `endpoint`."""
    labels = {"app.kubernetes.io/name": "newt", "pic.ingress.k8s.io/site": site}
    pod = {
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": {
            "runAsNonRoot": True,
            "runAsUser": _USER,
            "runAsGroup": _USER,
            "fsGroup": _USER,
            "seccompProfile": {"type": "RuntimeDefault"},
        },
        # newt copies its secret into its configuration file, which so stays off the disk.
        "volumes": [{"name": "run", "emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}}],
        "containers": [_build_container(site, endpoint)],
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": f"newt-{site}", "namespace": namespace, "labels": labels},
        "spec": {
            # Pangolin drops a site's tunnel when a second newt connects, so two must never overlap.
            "replicas": 1,
            "strategy": {"type": "Recreate"},
            "progressDeadlineSeconds": 1800,
            "selector": {"matchLabels": {**labels}},
            "template": {"metadata": {"labels": {**labels}}, "spec": pod},
        },
    }


def _build_container(site: str, endpoint: str) -> Raw:
    secret = newt_secrets.format_secret_name(site)
    keys = {"NEWT_ID": newt_secrets.ID_KEY, "NEWT_SECRET": newt_secrets.SECRET_KEY}
    values = {
        "CONFIG_FILE": f"{_FOLDER}/config.json",
        "DISABLE_SSH": "true",
        "HEALTH_FILE": _HEALTH_FILE,
        "PANGOLIN_ENDPOINT": endpoint,
    }
    return {
        "name": "newt",
        "image": IMAGE,
        # A killed newt leaves its health file, which would make the next one ready too early.
        "args": ["sh", "-c", 'rm -f "$HEALTH_FILE" && exec newt'],
        "env": [
            *(
                {"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": key}}}
                for name, key in keys.items()
            ),
            *({"name": name, "value": value} for name, value in values.items()),
        ],
        # newt has the file while its pings pass through the tunnel. The kubelet delays the restart
        # of a container that ran under ten minutes, which would prolong an outage of Pangolin.
        "startupProbe": _build_probe(period=5, failures=132),
        "livenessProbe": _build_probe(period=30, failures=10),
        "readinessProbe": _build_probe(period=10, failures=3),
        "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}, "limits": {"memory": "256Mi"}},
        "securityContext": {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        },
        "volumeMounts": [{"name": "run", "mountPath": _FOLDER}],
    }


def _build_probe(period: int, failures: int) -> Raw:
    return {
        "exec": {"command": ["test", "-f", _HEALTH_FILE]},
        "periodSeconds": period,
        "timeoutSeconds": 5,
        "failureThreshold": failures,
    }
