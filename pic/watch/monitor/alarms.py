"""Raises and ends the alarms for hosts whose protection is not in force or cannot be verified."""

from dataclasses import dataclass, replace

from pic.core import logs
from pic.core.logs import Log
from pic.model.problems import Risk
from pic.watch.monitor.findings import UNKNOWN, Findings, ProtectionFault
from pic.watch.runner.run_report import RunReport
from pic.watch.status.metrics import HostValues

BEGUN = {Risk.NOT_IN_FORCE: "protection not in force", Risk.UNVERIFIED: "protection unverified"}
ENDED = "protection alarm ended"


@dataclass
class Alarms:
    """Logs when an alarm begins and when it ends.

    Attributes:
        raised: The current alarms, by host.
    """

    log: Log

    def __post_init__(self) -> None:
        self.raised: dict[str, ProtectionFault] = {}
        # Findings that the next run may mend, and the messages of those that a run has had.
        self._waiting: dict[str, ProtectionFault] = {}
        self._tried: dict[str, str] = {}
        self._last_findings = UNKNOWN
        self._is_answering = False

    def record_evaluation(self, findings: Findings, *, run_follows: bool) -> None:
        """Raise and end alarms by the findings of a new reading of the target."""
        for host, alarm in list(self.raised.items()):
            if host not in findings.risks and findings.have_checked(host, alarm):
                del self.raised[host]
                self.log(logs.INFO, ENDED, ingress=_format_sources(alarm), host=host)
        self._waiting = {}
        for host, finding in findings.risks.items():
            is_new = host not in self.raised and self._tried.get(host) != finding.message
            if is_new and run_follows and host in findings.changing:
                self._waiting[host] = finding
            else:
                self._raise_alarm(host, finding)
        self._tried = {}
        self._is_answering = findings.answered
        if findings.answered:
            self._last_findings = findings

    def record_run_end(self, report: RunReport) -> None:
        """Raise alarms for faults that a run has failed to mend. The others await a new reading."""
        for host, finding in self._waiting.items():
            if report.has_failed_for(host):
                self._raise_alarm(host, finding)
            else:
                self._tried[host] = finding.message
        self._waiting = {}

    def _raise_alarm(self, host: str, finding: ProtectionFault) -> None:
        earlier = self.raised.get(host)
        if earlier and earlier.risk is Risk.NOT_IN_FORCE and finding.risk is Risk.UNVERIFIED:
            # A host that was seen open is no safer because pic cannot read it now.
            return
        if earlier and earlier.risk is finding.risk:
            finding = replace(finding, remembered=finding.remembered & earlier.remembered)
        if earlier is None or (earlier.risk, earlier.message) != (finding.risk, finding.message):
            fields = {"ingress": _format_sources(finding), "host": host, "text": finding.message}
            self.log(logs.WARN, BEGUN[finding.risk], **fields)
        self.raised[host] = finding

    @property
    def values(self) -> HostValues:
        """The values for the metrics, absent in place of 0 while the hosts are unknown."""
        last = self._last_findings
        if not (self._is_answering or self.raised or last.errors):
            return HostValues()
        risks = [alarm.risk for alarm in self.raised.values()]
        return HostValues(
            alarms={risk.value: risks.count(risk) for risk in BEGUN},
            errors=len(last.errors.union(self.raised)),
            oldest_reading=last.audit.oldest if last.audit else None,
            unread=last.audit.unread if last.audit else None,
        )


def _format_sources(finding: ProtectionFault) -> str:
    return ",".join(source.about.short for source in finding.sources)
