"""Tests which settings the environment supplies."""

from collections.abc import Mapping
from datetime import timedelta

import pytest

from pic.core.errors import SettingsError
from pic.model.notices import Reason, Ref
from pic.settings.parse import (
    LogLevel,
    Settings,
    parse,
)
from tests.support.wording import says


def settings(
    values: Mapping[str, object], environment: Mapping[str, str] | None = None
) -> Settings:
    parsed, notices = parse(values, environment or {})
    assert notices == ()
    return parsed


def problems(
    values: Mapping[str, object], environment: Mapping[str, str] | None = None
) -> tuple[str, ...]:
    with pytest.raises(SettingsError) as caught:
        parse(values, environment or {})
    return caught.value.problems


def test_variables_supply_what_the_stack_does_not_set() -> None:
    environment = {
        "PIC_DEFAULT_TUNNEL_NAME": "site",
        "PIC_TUNNEL_CLASS_MAPPING": "eu=site-eu\nus=site-us",
        "PIC_BACKEND_SCHEME": "https",
        "PIC_RESYNC_PERIOD": "30s",
        "PIC_LOG_LEVEL": "warn",
        "LOG_LEVEL": "ignored because PIC_LOG_LEVEL is set",
        "PIC_WATCH_NAMESPACES": "",
        "WATCH_NAMESPACE": "prod",
        "PIC_ACKNOWLEDGE": "3f1c9a",
        "PIHOLE_URL": "http://pihole.lan",
        "DEFAULT_TARGET_IP": "10.0.0.1",
    }

    assert settings({}, environment) == Settings(
        default_tunnel="site",
        tunnel_class_mapping={"eu": "site-eu", "us": "site-us"},
        backend_scheme="https",
        resync_period=timedelta(seconds=30),
        log_level=LogLevel.WARN,
        namespaces=("prod",),
        acknowledge="3f1c9a",
        pihole_url="http://pihole.lan",
        pihole_target_ip="10.0.0.1",
    )


def test_the_stack_wins_over_a_variable_and_a_notice_reports_the_difference() -> None:
    environment = {
        "PIC_RESYNC_PERIOD": "10m",
        "PIC_BACKEND_SCHEME": "gopher",
        "LOG_LEVEL": "INFO",
        "WATCH_NAMESPACE": "dev",
    }
    values = {
        "resyncPeriod": "5m",
        "backendScheme": "http",
        "logLevel": "info",
        "namespaces": "prod",
    }

    parsed, notices = parse(values, environment)

    assert parsed == Settings(namespaces=("prod",))
    assert [(notice.reason, notice.about) for notice in notices] == [
        (Reason.SETTING_DIFFERS, Ref("Setting", "", key))
        for key in ("namespaces", "backendScheme", "resyncPeriod")
    ]
    assert says(notices[0].message, "WATCH_NAMESPACE", "'dev'", "pic:namespaces", "'prod'")
    assert says(notices[1].message, "PIC_BACKEND_SCHEME", "pic:backendScheme")
    assert "gopher" not in notices[1].message
    assert says(notices[2].message, "PIC_RESYNC_PERIOD", "'10m'", "pic:resyncPeriod", "'5m'")


@pytest.mark.parametrize("stored", ["ab,12", ["ab", 12], '["ab", "12"]'])
def test_approvals_of_the_stack_and_the_variable_add_up(stored: object) -> None:
    parsed, notices = parse({"acknowledge": stored}, {"PIC_ACKNOWLEDGE": "cd,ab"})

    assert (parsed.acknowledge, notices) == ("ab,12,cd", ())


def test_an_invalid_approval_in_the_variable_leaves_that_of_the_stack() -> None:
    parsed, (notice,) = parse({"acknowledge": "ab"}, {"PIC_ACKNOWLEDGE": "yes"})

    assert (parsed.acknowledge, notice.reason) == ("ab", Reason.SETTING_DIFFERS)


def test_a_variable_does_not_replace_a_wrong_value_of_the_stack() -> None:
    found = problems({"keepHistory": "x", "logLevel": "loud"}, {"PIC_LOG_LEVEL": "warn"})

    assert says(found, "pic:logLevel", "'loud'", "pic:keepHistory", "'x'")
