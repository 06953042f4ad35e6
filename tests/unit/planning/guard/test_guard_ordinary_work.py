"""Tests a day of ordinary work in a home lab, of which the guard holds nothing."""

from pic.settings.parse import Tenants
from tests.support.tenants import cluster, ingress, live, places, plan, settled

WWW, HOME = "www.example.com", "home.example.com"
PREVIEWS = [f"p{at}.example.com" for at in range(10)]


def test_no_ordinary_work_is_held_where_one_team_has_the_cluster() -> None:
    settings = settled(tenants=Tenants.ONE, ephemeral=("preview",), max_weakened=1)
    app = ingress(HOME, namespace="apps")
    day = {
        "the first host": [ingress(WWW, sso="true")],
        "it gets another name": [ingress(HOME, sso="true")],
        "it moves to another namespace": [ingress(HOME, namespace="apps", sso="true")],
        "it needs no login any more": [app],
        "previews come": [app, ingress(*PREVIEWS, namespace="preview")],
        "previews go": [app, ingress(namespace="preview")],
        "a backup is restored": [
            ingress(WWW, sso="true"),
            ingress(HOME, namespace="apps", name="app"),
        ],
    }
    planned = plan(cluster(), settings)

    for step, ingresses in day.items():
        objects = [
            live(it.host, it.namespace, sso=bool(it.spec.http.sso)) for it in planned.resources
        ]
        planned = plan(cluster(ingresses, objects, planned.register), settings)

        wanted = {rule.host: it.namespace for it in ingresses for rule in it.rules}
        assert (planned.held, planned.no_host_survives) == ((), False), step
        assert places(planned) == wanted, step
