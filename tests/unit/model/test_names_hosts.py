"""Tests how hosts are normalised and split, and which ones are refused."""

import pytest

from pic.model import names
from tests.support.wording import says

LONG = ".".join(["a" * 61] * 4)


@pytest.mark.parametrize(
    ("written", "normal"),
    [
        ("app.example.com", "app.example.com"),
        ("APP.Example.COM", "app.example.com"),
        ("app.example.com.", "app.example.com"),
        ("a--b.example.com", "a--b.example.com"),
        ("1.example.com", "1.example.com"),
        ("bücher.example", "xn--bcher-kva.example"),
        ("BÜCHER.example.", "xn--bcher-kva.example"),
        ("XN--BCHER-KVA.example", "xn--bcher-kva.example"),
        ("bücher.example。", "xn--bcher-kva.example"),
        ("straße.example", "xn--strae-oqa.example"),
        ("ΣΑΣ.example", "xn--mxa9ab.example"),
        ("nas", "nas"),
        ("nas2", "nas2"),
        ("app.v2", "app.v2"),
        (f"{'a' * 63}.example", f"{'a' * 63}.example"),
        (f"{LONG}.abcde", f"{LONG}.abcde"),
    ],
)
def test_every_spelling_of_a_host_has_one_normal_form(written: str, normal: str) -> None:
    assert names.normalise_host(written) == normal
    assert names.normalise_host(normal) == normal


INVALID = {
    "empty": ("", []),
    "dot": (".", []),
    "two-dots": ("a..example", []),
    "leading-dot": (".example", []),
    "trailing-dots": ("a.example..", []),
    "wildcard": ("*.example", []),
    "wildcard-in-label": ("a*.example", []),
    "wildcard-in-idn": ("ü*.example", []),
    "ipv4": ("192.0.2.1", []),
    "numeric-end": ("a.example.1", []),
    "ipv6": ("::1", []),
    "ipv6-in-brackets": ("[::1]", []),
    "port": ("a.example:80", []),
    "url": ("https://a.example", ["https://"]),
    "url-with-port": ("http://a.example:80/shop", ["http://"]),
    "long-name": (f"{LONG}.abcdef", [253]),
    "long-label": (f"{'a' * 64}.example", ["a" * 20, 63]),
    "underscore": ("a_b.example", []),
    "leading-hyphen": ("-a.example", ["-a"]),
    "trailing-hyphen": ("a-.example", ["a-"]),
    "shell": ("${HOST}.example", ["${HOST}"]),
    "helm": ("{{ .Values.host }}", ["{{ .Values.host }}"]),
    "make": ("$(HOST).example", ["$(HOST)"]),
    "bare-variable": ("app.$DOMAIN", ["$DOMAIN"]),
    "placeholder": ("<your-host>.example", ["<your-host>"]),
    "variable-in-idn": ("${HÖST}.example", ["${HÖST}"]),
    "space": (" a.example", ["' '"]),
    "slash": ("a/b.example", ["'/'"]),
    "newline": ("a\n.example", ["\\u000a", "U+000A"]),
    "dot-leader": ("\u2024.example", ["\u2024", "U+2024"]),
    "punycode": ("xn--a.example", ["IDNA", "U+0080"]),
}


@pytest.mark.parametrize(("written", "facts"), INVALID.values(), ids=INVALID)
def test_an_invalid_host_is_refused_with_a_reason(written: str, facts: list[object]) -> None:
    with pytest.raises(names.UnusableHostError) as caught:
        names.normalise_host(written)

    assert says(caught.value, *facts, varying={"Codepoint .*": "<words of idna>"})


def test_a_single_label_is_not_public() -> None:
    with pytest.raises(names.UnusableHostError) as caught:
        names.normalise_public_host("nas")

    assert says(caught.value)
    assert names.normalise_public_host("Nas.example") == "nas.example"


def test_the_suffix_is_the_longest_domain_that_the_host_is_below() -> None:
    domains = ("example.com", "b.example.com", "xb.example.com", "a.b.example.com.org")

    assert names.find_longest_domain("a.b.example.com", domains) == "b.example.com"
    assert names.find_longest_domain("example.com", domains) == "example.com"
    assert names.find_longest_domain("anexample.com", domains) is None
    assert names.find_longest_domain("a.example.com", ()) is None


@pytest.mark.parametrize(
    ("host", "domain"),
    [
        ("a.b.example.com", "example.com"),
        ("a.example.co.uk", "example.co.uk"),
        ("a.me.github.io", "me.github.io"),
        ("a.b.unheard-of", "b.unheard-of"),
        ("co.uk", "co.uk"),
        ("a.xn--bcher-kva.example", "xn--bcher-kva.example"),
    ],
)
def test_the_registrable_domain_is_a_public_suffix_and_one_label(host: str, domain: str) -> None:
    assert names.find_registrable_domain(host) == domain


def test_the_subdomain_precedes_the_domain() -> None:
    assert names.strip_domain("a.b.example.com", "example.com") == "a.b"
    assert names.strip_domain("example.com", "example.com") is None
