import pytest

from pic.planning.sources.access_values import UnusableError, parse_emails, parse_names, parse_roles


@pytest.mark.parametrize("parse", [parse_names, parse_emails])
@pytest.mark.parametrize(
    "text",
    [
        "b@x.org a@x.org",
        "a@x.org;b@x.org",
        "a@x.org ; b@x.org;",
        "a@x.org;\nb@x.org;",
        "a@x.org\tb@x.org",
        "a@x.org\N{NO-BREAK SPACE}b@x.org",
        "a@x.org, a@x.org b@x.org",
        "- a@x.org b@x.org # c@x.org",
        '["a@x.org" "b@x.org"]',
    ],
)
def test_spaces_and_semicolons_separate_addresses(parse, text):
    assert parse(text) == ("a@x.org", "b@x.org")


@pytest.mark.parametrize(
    "name", ["Ann Lee", "ann;bob", "not a@x.org", "a@x.org bob", "a@x.org #b@x.org", "a@x b@x"]
)
def test_an_item_stays_whole_unless_each_part_is_an_address(name):
    assert parse_names(name) == (name,)


def test_a_whole_domain_counts_as_an_address():
    assert parse_emails("A@x.org *@y.org") == ("*@y.org", "a@x.org")


@pytest.mark.parametrize(
    "text", [";", "a@x.org bob", "* @x.org", " ".join(f"a{count}@x.org" for count in range(51))]
)
def test_a_whitelist_is_as_strict_without_commas(text):
    with pytest.raises(UnusableError):
        parse_emails(text)


@pytest.mark.parametrize("name", ["Ops Devs", "Ops;Devs", "Ops\tDevs", "a@x.org b@x.org"])
def test_the_name_of_a_role_is_never_split(name):
    assert parse_roles(name) == (name,)
