"""Reads every resource of an organisation, with its whole access policy. It only sends GET."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from pic.model.access_control.access import Access
from pic.model.pass_through import OPTIONS, OptionValues
from pic.model.published import DetailLevel, PublicResource, Published, Question
from pic.model.register import HostEntry
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.settings.parse import Settings
from pic.targets.pangolin_api import live, reading, rules
from pic.targets.pangolin_api.client import private
from pic.targets.pangolin_api.client.errors import NoRouteError, RejectedError
from pic.targets.pangolin_api.host_reading import ApiHostReader
from pic.targets.pangolin_api.needs import Needs

# How many resources are read between two lines of progress.
BATCH = 100
# Asks for every option, such as the Host header. Options come with the resource itself, so they
# cost no request.
_ALL_OPTIONS = Access(pass_through=OptionValues(dict.fromkeys(OPTIONS, "")))


@dataclass(frozen=True, slots=True)
class Organisation:
    """The resources, sites, base domains and members of an organisation.

    Attributes:
        published: Has a reading of each resource, and also the resources without a host.
        reader: Answers further questions from the responses that it has, as far as it can.
        unread: Why Pangolin did not give a list, by the list's title, such as `sites`.
        hindrances: Why pic cannot take over a resource, wherever it leads.
    """

    published: Published
    reader: ApiHostReader
    unread: Mapping[str, str]
    hindrances: Mapping[ResourceId, str]

    def build_live_host(self, row: PublicResource) -> LiveResource:
        """Return a resource in the form that reports take."""
        return live.convert_row(self.published, row, HostEntry(row.host, "", ""), {}, offered=True)

    @property
    def listed(self) -> Published:
        """The resources that have a host, without details, as a deployment first lists them."""
        rows = tuple(row for row in self.published.resources if row.host)
        return replace(self.published, resources=rows, readings={})


def read(
    settings: Settings, environment: Mapping[str, str], progress: Callable[[str], None]
) -> Organisation:
    """Read the settings' organisation. A list that Pangolin refuses is noted in `unread`.

    Raises:
        PangolinError: Pangolin does not answer, or does not list its public resources.
    """
    reader = replace(reading.open_reader(settings, environment, None), kept={})
    unread: dict[str, str] = {}

    def fetch_optional_list[Row](
        title: str, read_list: Callable[[], tuple[Row, ...]]
    ) -> tuple[Row, ...]:
        """Return a list of Pangolin. If it is refused, note why in `unread` and return no rows."""
        try:
            return read_list()
        except (RejectedError, NoRouteError) as error:
            unread[title] = str(error)
            return ()

    rows = reader.fetch_resources()
    rows += fetch_optional_list("private resources", lambda: private.fetch_resources(reader))
    sites = fetch_optional_list("sites", reader.fetch_sites)
    domains = fetch_optional_list("base domains", reader.fetch_domains)
    reading.refuse_empty_organisation(settings, [*rows, *sites, *domains, *unread])
    members = reading.fetch_members(reader)
    host_reader = ApiHostReader(reader, members)
    readings = {}
    for start in range(0, len(rows), BATCH):
        if len(rows) > BATCH:
            progress(f"reading the resources of Pangolin ({start} of {len(rows)} done)")
        batch = rows[start : start + BATCH]
        questions = [Question(row, DetailLevel.WHOLE, _ALL_OPTIONS) for row in batch]
        readings.update(host_reader.read(questions, ""))
    published = Published(
        url=settings.pangolin_url,
        org=settings.pangolin_org,
        sites=sites,
        domains=domains,
        # A resource without a reading was deleted meanwhile.
        resources=tuple(row for row in rows if row.id in readings),
        readings=readings,
        members=members,
        resource_segment=reader.dialect.resource_segment,
        private_asked=True,
        response_headers=reader.dialect.response_headers,
    )
    details = (host_reading.detail for host_reading in readings.values() if host_reading.detail)
    needs = Needs(providers=any(detail.access.pass_through.provider for detail in details))
    published = reading.fetch_needed_lists(reader, published, needs)
    hindrances = rules.find_takeover_hindrances(Snapshot(published=published))
    return Organisation(published, host_reader, {**unread, **members.unread}, hindrances)
