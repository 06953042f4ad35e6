"""Tests that the log and the Events of a program have room for every namespace."""

import json

from pic.cluster.events import EVENTS_A_RUN
from pic.report.plans.text import SHOWN_NOTICES
from tests.support.api import Api, fill_cluster, ingress
from tests.support.programs import RunProgram
from tests.support.wording import says


def test_the_log_shows_notices_of_every_namespace_warnings_first(api: Api, run: RunProgram) -> None:
    count = SHOWN_NOTICES + 3
    noisy = [ingress(f"odd-{number:02}", "") for number in range(count)]
    fill_cluster(api, [*noisy, ingress("odd", "", namespace="team")])

    log = run().log

    [shown] = (text for _, text in log if "team/odd" in text)
    assert (len(log), log[-1][0]) == (SHOWN_NOTICES + 1, "WARNING")
    assert says(shown, "EmptyHost")
    assert says(log[-1][1], 4, "pic plan")


def test_a_namespace_with_many_new_hosts_leaves_others_their_events(
    api: Api, run: RunProgram
) -> None:
    hosts = [f"h{number:03}.example.com" for number in range(EVENTS_A_RUN)]
    fill_cluster(
        api, [ingress("web", *hosts), ingress("web", "quiet.example.com", namespace="team")]
    )

    registered = run({"pic:operatorLimit": "0"})

    bound = {
        entry["name"]: sorted(entry["hooks"])
        for entry in registered.resources
        if entry["name"] != "cluster"
    }
    every = ["afterCreate", "afterDelete", "afterUpdate", "beforeDelete"]
    assert bound == {
        **{host: ["afterDelete", "beforeDelete"] for host in hosts},
        "quiet.example.com": every,
    }
    [(level, text)] = registered.log
    assert level == "INFO"
    assert says(text, 100, "prod")


def test_a_namespace_with_100_warnings_leaves_others_their_events(
    api: Api, run: RunProgram
) -> None:
    noisy = [ingress(f"odd-{number:03}", "") for number in range(EVENTS_A_RUN)]
    fill_cluster(api, [*noisy, ingress("odd", "", namespace="team")])

    run()

    posted = [json.loads(request.body) for request in api.requests if request.method == "POST"]
    places = [event["metadata"]["namespace"] for event in posted]
    assert (len(places), places.count("team")) == (EVENTS_A_RUN, 1)


def test_the_ingresses_of_another_stack_share_one_line(api: Api, run: RunProgram) -> None:
    others = [ingress(f"other-{number:02}", f"h{number}.example.com") for number in range(60)]
    for other in others:
        other["spec"]["ingressClassName"] = "edge"
        other["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/sso": "true"}
    fill_cluster(api, others)

    [(level, text)] = run().log

    assert level == "INFO"
    assert says(text, "ObjectIgnored", "prod/other-00", 57, "pic plan")
