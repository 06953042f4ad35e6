"""Tests the lines of a log for the notices of a plan."""

from pic.core.logs import ERROR, INFO, WARN
from pic.model.ingress import Ingress
from pic.model.notices import Notice, Reason, Ref
from pic.run import plan_log
from pic.run.plan_log import LogLine

WEB = Ref("Ingress", "prod", "web")


def test_each_notice_is_one_line_with_its_fields() -> None:
    web = Ingress(
        "prod", "web", "u", annotations={"pihole.io/target-ip": "x" * 90, "a.b/null": None}
    )
    notices = [
        Notice(Reason.INVALID_TARGET_IP, WEB, "no address", annotation="pihole.io/target-ip"),
        Notice(Reason.INVALID_ANNOTATION, WEB, "no word", annotation="a.b/null"),
        Notice(Reason.INVALID_TARGET_IP, Ref("Ingress", "prod", "other"), "none set", None, "x/y"),
        Notice(Reason.NO_HOSTS, WEB, "it has no host"),
        Notice(Reason.HOST_CONFLICT, WEB, "it is taken", "a.org"),
        Notice(Reason.TUNNEL_NOT_READY, Ref("PangolinTunnel", "prod", "t"), "it starts"),
        Notice(Reason.PIHOLE_UNREADABLE, Ref("Pi-hole", "", "http://dns"), "HTTP 503"),
    ]

    values = plan_log.collect_invalid_values(notices, [web])

    assert tuple(plan_log.build_notice_line(it, values) for it in notices) == (
        LogLine(
            WARN,
            "invalid annotation",
            {
                "ingress": "prod/web",
                "annotation": "pihole.io/target-ip",
                "value": "x" * 80,
                "error": "no address",
            },
        ),
        LogLine(
            WARN,
            "invalid annotation",
            {"ingress": "prod/web", "annotation": "a.b/null", "value": "", "error": "no word"},
        ),
        LogLine(
            WARN,
            "notice",
            {"reason": "InvalidTargetIP", "ingress": "prod/other", "text": "none set"},
        ),
        LogLine(WARN, "ingress skipped (no hosts)", {"ingress": "prod/web"}),
        LogLine(
            WARN,
            "notice",
            {
                "reason": "HostConflict",
                "ingress": "prod/web",
                "host": "a.org",
                "text": "it is taken",
            },
        ),
        LogLine(
            INFO,
            "notice",
            {"reason": "TunnelNotReady", "object": "prod/t", "text": "it starts"},
        ),
        LogLine(
            ERROR,
            "pi-hole api error",
            {"ingress": "", "operation": "list", "error": "HTTP 503"},
        ),
    )
