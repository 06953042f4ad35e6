"""Tests the Events of Ingresses, also with a plain `pulumi up`."""

from pic.planning.sources.annotations import NAMES, PREFIX
from tests.engine.stage import PicRun, Stage

ODD = f"{PREFIX}one-odd-word"


def test_an_ingress_gets_an_event_for_each_change_and_a_warning_only_once(stage: Stage) -> None:
    uid = stage.ingress("web", "www", "old")["metadata"]["uid"]
    stage.ingress("odd", "odd", annotations={ODD: "x"})
    stage.up()
    www, old, odd = (stage.host(word) for word in ("www", "old", "odd"))
    keys = {it["spec"]["name"]: f"{stage.name}/{it['metadata']['name']}" for it in stage.objects()}
    stage.ingress("web", "www", paths=["/", "/api"])
    stage.up()

    warning = f"{ODD} is not a known annotation; known are {', '.join(NAMES)} (its hosts: {odd})"
    assert stage.events() == [
        *(
            ("Normal", "Created", f"{host} is exposed by PangolinResource {keys[host]}")
            for host in (odd, old, www)
        ),
        ("Normal", "Deleted", f"{old} is no longer declared: deleted PangolinResource {keys[old]}"),
        ("Normal", "Updated", f"{www} is changed in PangolinResource {keys[www]}"),
        ("Warning", "UnknownAnnotation", warning),
    ]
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
    assert stage.pic("up") == PicRun(0, "Nothing to do: everything is as it was deployed.\n", "")
    assert stage.events() == []
