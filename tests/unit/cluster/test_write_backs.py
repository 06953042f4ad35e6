"""Tests how pic writes back to Ingresses; a failure never ends a run."""

from dataclasses import replace

from pic.cluster import write_backs
from pic.cluster.listing import NETWORKING, StatusError
from pic.cluster.write_backs import HostsAnnotation, IngressAddress
from pic.model.ingress import Ingress, Owner
from pic.model.plan import Plan
from pic.model.resources import Record, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.dns.requests import MANAGED_HOSTS
from pic.settings.parse import Settings, TargetName
from tests.support.wording import says

WEB, API, OLD = (
    Ingress("prod", name, f"uid-{name}", class_name="pangolin") for name in ("web", "api", "old")
)


class Api:
    """An API server that records requests, and refuses those for some Ingresses."""

    def __init__(self, **statuses: int) -> None:
        self.statuses = statuses
        self.requests: list[object] = []

    def get(self, path: str) -> object:
        raise AssertionError(path)

    def now(self) -> str:
        return "2026-11-28T12:00:00Z"

    def request(self, method: str, path: str, body: object) -> object:
        self.requests.append((method, path, body))
        name = path.rpartition("/")[2].partition("?")[0]
        if name in self.statuses:
            raise StatusError(self.statuses[name], f"no {name}")
        return {}


def test_annotations_and_statuses_are_stale_unless_they_failed() -> None:
    settings = Settings(
        targets=(TargetName.PANGOLIN, TargetName.PIHOLE), ingress_status="pangolin.example.com"
    )
    addressed = replace(OLD, addresses=("pangolin.example.com",), has_own_address=True)
    record = Record("a.lan", "10.0.0.1", (Owner("prod", "web", "uid-web"),))
    plan = Plan(records=(record,))

    assert write_backs.find_stale_fields(Snapshot(ingresses=(WEB, addressed)), plan, settings) == (
        HostsAnnotation(WEB, ("a.lan",)),
        IngressAddress(addressed, ""),
    )
    assert (
        write_backs.find_stale_fields(
            Snapshot(ingresses=(WEB,)), plan, settings, (), {make_record_id(record)}
        )
        == ()
    )


def test_an_apply_sends_only_what_is_written_and_the_uid() -> None:
    api, lines = Api(), list[str]()

    write_backs.write(api, [HostsAnnotation(WEB, ("a.lan", "b.lan"))], lines.append)
    write_backs.write(api, [IngressAddress(OLD, "192.0.2.1")], lines.append)

    common = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress"}
    web = {"name": "web", "namespace": "prod", "uid": "uid-web"}
    old = {"name": "old", "namespace": "prod", "uid": "uid-old"}
    annotations = {MANAGED_HOSTS: "a.lan,b.lan"}
    path = f"{NETWORKING}/namespaces/prod/ingresses"
    assert lines == []
    assert api.requests == [
        (
            "APPLY",
            f"{path}/web?fieldManager=pic-pihole&force=true",
            {**common, "metadata": {**web, "annotations": annotations}},
        ),
        (
            "APPLY",
            f"{path}/old/status?fieldManager=pic-status",
            {
                **common,
                "metadata": old,
                "status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}},
            },
        ),
    ]


def test_what_is_refused_is_reported_unless_its_ingress_was_deleted() -> None:
    lines = list[str]()
    annotations = [HostsAnnotation(ingress, ()) for ingress in (WEB, API, OLD)]

    write_backs.write(Api(web=409, api=404), annotations, lines.append)
    write_backs.write(Api(web=403), annotations, lines.append)
    write_backs.write(Api(web=403, old=403), annotations, lines.append)
    write_backs.write(Api(status=403), [IngressAddress(WEB, "")], lines.append)

    one, two, of_status = lines
    assert says(one, MANAGED_HOSTS, "prod/web", "no web")
    assert says(two, MANAGED_HOSTS, "prod/web", 1)
    assert says(of_status, "prod/web", "no status")
