"""Exposes metrics to Prometheus; each scrape builds them from plain values."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from itertools import accumulate

from prometheus_client import CollectorRegistry, ProcessCollector, generate_latest
from prometheus_client.core import (
    CounterMetricFamily,
    GaugeMetricFamily,
    HistogramMetricFamily,
    InfoMetricFamily,
    Metric,
)
from prometheus_client.registry import Collector

# In seconds. A run takes from half a second to some minutes (docs/performance.md).
BUCKETS = (0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 600.0)
_BY_EXIT_CODE = {2: "settings", 3: "refused", 4: "locked", 5: "unreachable", 6: "failed"}
# All outcomes are exposed from the start. For a counter that first appears with the value 1,
# increase() in Prometheus would return 0.
OUTCOMES = ("changed", "unchanged", *_BY_EXIT_CODE.values(), "error")


@dataclass(frozen=True, slots=True)
class Histogram:
    """Durations in seconds, counted by `BUCKETS`; the last count is of the longer ones."""

    counts: tuple[int, ...] = (0,) * (len(BUCKETS) + 1)
    total: float = 0.0

    def with_duration(self, seconds: float) -> Histogram:
        """Return this histogram with one more duration."""
        index = sum(seconds > bound for bound in BUCKETS)
        counts = (*self.counts[:index], self.counts[index] + 1, *self.counts[index + 1 :])
        return Histogram(counts, self.total + seconds)

    @property
    def cumulative(self) -> list[tuple[str, float]]:
        """The bound of each bucket, with the number of durations up to it."""
        return list(zip([*map(str, BUCKETS), "+Inf"], accumulate(self.counts), strict=True))


@dataclass(frozen=True, slots=True)
class HostValues:
    """The values of the metrics about live hosts.

    Attributes:
        alarms: The number of hosts with an alarm, by risk.
        errors: The number of hosts in error.
        oldest_reading: The Unix time of the audit's oldest reading; None without one.
        unread: The number of hosts that the audit has not read; None if there is no audit.
    """

    alarms: Mapping[str, int] = frozendict()
    errors: int | None = None
    oldest_reading: float | None = None
    unread: int | None = None


@dataclass(slots=True)
class MetricValues:
    """The values of all metrics.

    Hosts and notices are empty before the first plan, because a 0 would look like a loss.

    Attributes:
        runs: The number of runs that ended, by outcome.
        last_success: Unix time in seconds; None before the first success.
        hosts: The number of hosts by target and state; empty before the first plan.
        notices: The number of notices by reason; empty before the first plan.
        held: The number of changes that wait for an acknowledgement, by verdict; empty before the
            first plan.
        removals_refused: How many removals the guard refuses now; None if that is unknown.
        queue_age: How long the oldest change has waited for a run, in seconds.
        unexpected: How many changes only a full pass has found.
        sites: Whether each site is online, by its niceId; without those whose state is unknown.
    """

    version: str
    runs: Mapping[str, int] = frozendict()
    durations: Histogram = field(default_factory=Histogram)
    last_success: float | None = None
    hosts: Mapping[tuple[str, str], int] = frozendict()
    notices: Mapping[str, int] = frozendict()
    held: Mapping[str, int] = frozendict()
    removals_refused: int | None = 0
    queue_age: float = 0.0
    leader: bool = False
    unexpected: int = 0
    sites: Mapping[str, bool] = frozendict()
    live: HostValues = field(default_factory=HostValues)


def classify_run(exit_code: object, changed: object) -> str:
    """Return the outcome of a run, one of `OUTCOMES`, from the fields of its report."""
    if exit_code == 0:
        return "changed" if changed else "unchanged"
    return _BY_EXIT_CODE.get(exit_code, "error") if isinstance(exit_code, int) else "error"


def build_families(values: MetricValues) -> Iterable[Metric]:
    """Return all metrics of pic."""
    live = values.live
    # The library adds the suffix `_info` or `_total` to the names where Prometheus expects it.
    # A gauge with the value None has no sample.
    return (
        InfoMetricFamily("pic_build", "The version of pic.", {"version": values.version}),
        _build_runs_counter(values),
        HistogramMetricFamily(
            "pic_run_duration_seconds",
            "How long the runs took that the watcher started.",
            buckets=values.durations.cumulative,
            sum_value=values.durations.total,
        ),
        # None gives no sample before the first success: a 0 would be a success in 1970.
        GaugeMetricFamily(
            "pic_last_success_timestamp_seconds",
            "When the cluster last matched its Ingresses, as Unix time.",
            values.last_success,
        ),
        _build_hosts_gauge(values),
        _build_gauge(
            "pic_notices", "Notices of the last plan, by reason.", "reason", values.notices
        ),
        _build_gauge(
            "pic_held",
            "Changes that wait for an acknowledgement, by verdict.",
            "verdict",
            values.held,
        ),
        _build_gauge(
            "pic_site_online",
            "1 if a site that hosts use is connected to Pangolin, 0 if it is not.",
            "site",
            values.sites,
        ),
        _build_gauge(
            "pic_protection_alarms",
            "Hosts whose protection is not in force or cannot be verified, by risk.",
            "risk",
            live.alarms,
        ),
        GaugeMetricFamily("pic_hosts_in_error", "Live hosts that are in error.", live.errors),
        GaugeMetricFamily(
            "pic_audit_oldest_reading_timestamp_seconds",
            "When the audit read the host that it has not read for longest, as Unix time.",
            live.oldest_reading,
        ),
        GaugeMetricFamily(
            "pic_audit_unread_hosts", "Live hosts of which the audit has no reading.", live.unread
        ),
        GaugeMetricFamily(
            "pic_removals_refused",
            "Removals that the guard refuses now.",
            values.removals_refused,
        ),
        GaugeMetricFamily(
            "pic_queue_age_seconds",
            "How long the oldest change has waited for a run that includes it; 0 if none waits.",
            values.queue_age,
        ),
        GaugeMetricFamily(
            "pic_leader", "1 if this watcher holds the Lease, 0 if it does not.", values.leader
        ),
        CounterMetricFamily(
            "pic_unexpected_changes", "Changes that only a full pass has found.", values.unexpected
        ),
    )


def _build_runs_counter(values: MetricValues) -> Metric:
    family = CounterMetricFamily("pic_runs", "Runs that ended, by outcome.", labels=["outcome"])
    for name in OUTCOMES:
        family.add_metric([name], values.runs.get(name, 0))
    return family


def _build_hosts_gauge(values: MetricValues) -> Metric:
    family = GaugeMetricFamily(
        "pic_hosts",
        "Hosts of the last plan, by target and state.",
        labels=["target", "state"],
    )
    for labels, count in sorted(values.hosts.items()):
        family.add_metric(labels, count)
    return family


def _build_gauge(name: str, description: str, label: str, samples: Mapping[str, float]) -> Metric:
    """Return a gauge with one sample for each value of its label."""
    family = GaugeMetricFamily(name, description, labels=[label])
    for value, number in sorted(samples.items()):
        family.add_metric([value], number)
    return family


class _PicCollector(Collector):
    def __init__(self, read: Callable[[], MetricValues]) -> None:
        self._read = read

    def collect(self) -> Iterable[Metric]:
        return build_families(self._read())


def build_registry(read: Callable[[], MetricValues]) -> CollectorRegistry:
    """Return a registry with the metrics of pic and of this process.

    Args:
        read: Returns the current values; called at each scrape.
    """
    collectors = CollectorRegistry()
    collectors.register(_PicCollector(read))
    ProcessCollector(registry=collectors)
    return collectors


def render_exposition(collectors: CollectorRegistry) -> bytes:
    """Return the response to a scrape, in the Prometheus text format 0.0.4."""
    return generate_latest(collectors)
