"""A wrong entry of `pic:controllers` or `pic:gateways` is refused with its key."""

import pytest

from pic.core.errors import SettingsError
from pic.settings.parse import parse


@pytest.mark.parametrize(
    ("setting", "entry", "fact"),
    [
        ("controllers", {"class": "traefik"}, "lacks the key service"),
        ("controllers", {"service": "a/b:80"}, "lacks the key class"),
        ("controllers", {"class": "traefik", "servce": "a/b:80"}, "unknown key 'servce'"),
        ("controllers", {"class": "traefik", "service": "a/b"}, "value for service"),
        ("gateways", {"tunnel": "home"}, "lacks the key gateway"),
    ],
)
def test_the_error_names_the_key(setting, entry, fact):
    with pytest.raises(SettingsError, match=fact):
        parse({setting: [entry]}, {})
