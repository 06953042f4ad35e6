"""Records a deployment of a release with `pic:foreignProtection: hold`, behind several proxies.

    python -m tests.engine.strict_deployments COMMIT

writes tests/releases/COMMIT/strict-pangolin-api, with the files of `proxy_deployments`. The first
label of each host says what stands in front of it.
"""

import sys

from tests.engine.deployments import RELEASES, running
from tests.engine.full_deployments import keep
from tests.engine.proxy_deployments import KINDS, NGINX, TRAEFIK, ProxyHistory
from tests.support.released import pangolin_for

STACK = "strict-pangolin-api"


def deploy(history: ProxyHistory) -> None:
    """Expose hosts behind external checks and behind Kong, and leave two more waiting."""
    stage, apps, edge = history.stage, history.apps, history.edge
    history.install_proxies()
    history.create(
        "IngressClass", "", "kong", {"controller": "ingress-controllers.konghq.com/kong"}
    )
    history.create("Service", edge, "kong", {"ports": [{"port": 443}]})
    classes = ("traefik", "nginx", "kong")
    controllers = [{"class": it, "service": f"{edge}/{it}:443"} for it in classes]
    stage.settings(controllers=controllers, foreignProtection="hold")

    history.ingress("forward-auth", history.using("login"))
    history.ingress("auth-url", {f"{NGINX}auth-url": "http://auth.example"}, "nginx")
    history.ingress("certificate", {f"{NGINX}auth-tls-secret": f"{apps}/ca"}, "nginx")
    history.ingress("kong", class_name="kong")
    history.route("ext-auth", "envoy")
    target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": "ext-auth"}
    check = {"http": {"backendRefs": [{"name": "app", "port": 80}]}}
    history.create("SecurityPolicy", apps, "ext-auth", {"targetRefs": [target], "extAuth": check})
    both = f"{apps}-login@kubernetescrd,{apps}-plugin@kubernetescrd"
    history.ingress("approved-plugin", {f"{TRAEFIK}router.middlewares": both})
    # 514e0de6 holds only the plugin. Later releases also hold each check, and Kong.
    history.up("--acknowledge", ",".join(it["digest"] for it in stage.query("diff")["held"]))

    history.ingress("waiting-forward-auth", history.using("login"))
    history.neighbour("waiting-forward-auth")
    history.ingress("waiting-kong", class_name="kong")
    history.neighbour("waiting-kong", class_name="kong")
    history.up()


if __name__ == "__main__":
    with running(sys.argv[1], STACK, pangolin_for(STACK)) as world:
        deploy(ProxyHistory(world, "pangolin-api"))
        keep(world, RELEASES / sys.argv[1] / STACK, KINDS)
