"""Tests the Events of Ingresses, also with a plain `pulumi up`."""

import pytest

from pic.planning.sources.annotations import NAMES, PREFIX
from tests.engine.stage import Stage
from tests.support.facts import mention_each

pytestmark = pytest.mark.weekly

ODD = f"{PREFIX}one-odd-word"


def test_an_ingress_gets_an_event_for_each_change_and_a_warning_only_once(stage: Stage) -> None:
    uid = stage.ingress("web", "www", "old")["metadata"]["uid"]
    # By default, an unknown name refuses a new host.
    stage.settings(foreignProtection="warn")
    stage.ingress("odd", "odd", annotations={ODD: "x", f"{PREFIX}sso": "true"})
    stage.up()
    www, old, odd = (stage.host(word) for word in ("www", "old", "odd"))
    keys = {it["spec"]["name"]: f"{stage.name}/{it['metadata']['name']}" for it in stage.objects()}
    stage.ingress("web", "www", paths=["/", "/api"])
    stage.up()

    assert mention_each(
        [" ".join(event) for event in stage.events()],
        *(["Normal Created", host, keys[host]] for host in (odd, old, www)),
        ["Normal Deleted", old, keys[old]],
        ["Normal Updated", www, keys[www]],
        ["Warning UnknownAnnotation", ODD, *NAMES, odd],
    )
    *_, warning = stage.events()[-1]
    assert [it["involvedObject"] for it in stage.event_objects() if it["reason"] == "Updated"] == [
        {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "namespace": stage.name,
            "name": "web",
            "uid": uid,
        }
    ]

    description = stage.plane.kubectl("describe", "ingress", "odd", "--namespace", stage.name)
    [line] = [row.split() for row in description.splitlines() if "Warning" in row]
    _, reason, age, source, *message = line
    assert (reason, source, " ".join(message)) == ("UnknownAnnotation", "pic", warning)
    # The age must be seconds or minutes, not `<unknown>` or `(x2 over 3s)`.
    assert age[0].isdigit()

    # The API server deletes Events after an hour.
    for event in stage.event_objects():
        stage.cluster.delete("Event", stage.name, event["metadata"]["name"])
    again = stage.pic("up")
    assert (again.is_idle, again.err) == (True, "")
    assert stage.events() == []


def test_pulumi_up_shows_and_posts_a_doubt_once(stage: Stage) -> None:
    # The port is that of Argo CD's chart.
    ports = [{"name": "https", "port": 443, "targetPort": 8080}]
    traefik = {"traefik.ingress.kubernetes.io/service.serversscheme": "https"}
    stage.cluster.apply("Service", stage.name, "argocd", {"ports": ports}, traefik)
    spec = stage.ingress("web", "www")["spec"]
    [path] = spec["rules"][0]["http"]["paths"]
    path["backend"]["service"] = {"name": "argocd", "port": {"number": 443}}
    stage.cluster.apply("Ingress", stage.name, "web", spec)

    logs = [" ".join(stage.up().remarks) for _ in range(2)]

    assert ["SchemeGuess" in log for log in logs] == [True, False]
    assert [event[:2] for event in stage.events()] == [
        ("Normal", reason) for reason in ("Created", "ForeignAnnotation", "SchemeGuess")
    ]
