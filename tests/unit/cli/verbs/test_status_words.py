"""Tests that a status says each thing once, whole, and no more than it has read."""

from pic.cli.verbs.status import _Shown
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow
from pic.planning.trail import FullTrail
from pic.report import accounts
from pic.report.text import USUAL
from pic.run.reading import Reading
from pic.run.situation import gather
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

LONG = f"{'why ' * 60}run kubectl label"


def said(shown):
    return shown.as_text("pic up {}", "", USUAL, str)


def test_remedies_are_whole() -> None:
    report = StatusReport((StatusRow(HOST, "prod", "web", ReadyState.ERROR, message=LONG),))
    asked = {"state": "refused", "host": HOST, "namespace": "prod", "ingress": "web"}
    shown = _Shown(report, asked=[{**asked, "reason": "", "message": LONG}], is_direct=True)

    assert said(shown).count(LONG) == 2


def test_a_hold_is_shown_once(tmp_path) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST, sso="true"))
        publisher.deploy()
        publisher.ingresses(ingress("web", HOST))
        now = publisher.situation()
        now = gather(now.config, Reading(now.snapshot, now.transport, now.closer), FullTrail)
    asked = list(accounts.unexposed(now.plan, now.changes))

    text = said(_Shown(StatusReport(), now.plan.held, now.plan.sources, asked))

    assert [it["state"] for it in asked] == ["held"]
    assert says(text, 1, HOST, varying={r"\b[0-9a-f]{16}\b": "<digest>"})
