"""Tests that the stack file gets lists and maps as YAML, with the meaning that their text had."""

import pytest

from pic.settings.parse import parse
from pic.settings.stack_file import StackFile


@pytest.mark.parametrize(
    ("key", "text", "written"),
    [
        ("targets", "pangolin-api", ["pangolin-api"]),
        ("namespaces", "no, 123,08", ["no", "123", "08"]),
        ("namespaces", "", []),
        ("takeOver", "a.example.com,tcp:5432", ["a.example.com", "tcp:5432"]),
        ("hostPolicy", '{"123": "*.example.com", "no": []}', {"123": ["*.example.com"], "no": []}),
        ("hostPolicy", "{}", {}),
        ("portPolicy", '{"db": ["tcp:5432", "udp:50-60"]}', {"db": ["tcp:5432", "udp:50-60"]}),
        ("addressPolicy", '{"lan": ["nas.lan:22"]}', {"lan": ["nas.lan:22"]}),
        ("tunnelClassMapping", "a=home,secure=office", {"a": "home", "secure": "office"}),
        ("tunnelClassMapping", "secure=home", {"secure": ["home"]}),
        ("gateways", "edge/public", [{"gateway": "edge/public"}]),
        (
            "controllers",
            '[{"class": "nginx", "service": "a/b:80", "scheme": "https"}]',
            [{"class": "nginx", "service": "a/b:80", "scheme": "https"}],
        ),
        ("context", "[a, b]", "[a, b]"),
    ],
)
def test_a_text_is_written_as_what_it_means(tmp_path, key, text, written):
    file = StackFile(tmp_path, "prod")

    file.write_settings({key: text})

    assert file.read_settings() == {key: written}
    assert parse(file.read_settings(), {}) == parse({key: text}, {})


def test_the_json_of_a_release_becomes_yaml_once_the_file_changes(tmp_path):
    file = StackFile(tmp_path, "prod")
    file.path.parent.mkdir()
    rest = "  other:hostPolicy: '{}'\n  pic:portPolicy: '{wrong'\n  pic:domains: a.org, b.org\n"
    old = f"""config:\n  pic:hostPolicy: '{{"no":\n    ["*.a.org"]}}'\n{rest}  pic:context: a\n"""
    file.path.write_text(old)

    file.write_settings({"context": "a"})
    assert file.path.read_text() == old

    file.write_settings({"context": "b"})
    assert file.path.read_text() == (
        f"config:\n  pic:hostPolicy:\n    'no':\n      - '*.a.org'\n{rest}  pic:context: b\n"
    )
