"""Tests what pic makes of a Secret, and that only `read_credential` gives its values away."""

# ruff: noqa: S106 - made-up passwords are what this is about

import json
import re
import traceback

import pytest

from pic.cluster import listing, secrets
from pic.cluster.secrets import Login, SecretError
from pic.model.access_control.secrets import Secret, Stamp
from pic.settings.parse import Settings
from tests.support.api import SHORT_TIMEOUTS, Answer, serving
from tests.support.facts import mentions
from tests.support.secrets import asked, path_of, put, secret
from tests.support.wording import says

STAMP = Stamp("prod", "door", "uid-door", "1")


@pytest.fixture
def api():
    with serving() as api:
        yield api


@pytest.fixture
def transport(api, tmp_path):
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    return listing.connect(Settings(), environment, SHORT_TIMEOUTS)


def test_one_secret_can_serve_every_credential(api, transport):
    put(api, secret(username="anna", password="sés: ame", pincode="012345"))

    assert secrets.read(transport, "prod", "door") == Secret("uid-door", "1")
    assert secrets.read_credential(transport, STAMP, "password") == Login("", "sés: ame")
    assert secrets.read_credential(transport, STAMP, "pincode") == Login("", "012345")
    assert secrets.read_credential(transport, STAMP, "basic_auth") == Login("anna", "sés: ame")
    assert repr(secrets.read_credential(transport, STAMP, "basic_auth")) == "Login()"


@pytest.mark.parametrize("label", ["", "false", "True"])
def test_a_secret_without_the_label_looks_like_a_missing_one(api, transport, label):
    missing = secrets.read(transport, "prod", "door")
    put(api, secret(label=label, password="x"))

    assert secrets.read(transport, "prod", "door") == missing
    assert missing == Secret(problem=missing.problem, advice=missing.advice)
    command = "kubectl label secret door --namespace prod pic.ingress.k8s.io/secret=true"
    assert says([missing.problem, missing.advice], "prod/door", command, "help access-reference")


FLAWED = {
    "other key": ("password", {"Password": "sesame"}, ["password"]),
    "empty": ("password", {"password": ""}, [4, 100]),
    "short": ("password", {"password": "xyz"}, [4, 100]),
    "long": ("password", {"password": "x" * 101}, [4, 100]),
    "long in UTF-16": ("password", {"password": "🔑" * 51}, [4, 100]),
    "binary": ("password", {"password": b"\xff\xfesesame"}, ["UTF-8"]),
    "line feed": ("password", {"password": "sesame\n"}, []),
    "carriage return": ("password", {"password": "sesame\r"}, []),
    "control character": ("password", {"password": "ses\name"}, []),
    "PIN with line feed": ("pincode", {"pincode": "123456\n"}, []),
    "short PIN": ("pincode", {"pincode": "12345"}, ["pincode"]),
    "long PIN": ("pincode", {"pincode": "1234567"}, ["pincode"]),
    "Arabic digits": ("pincode", {"pincode": "١٢٣٤٥٦"}, ["pincode"]),
    "colon": ("basic_auth", {"username": "an:na", "password": "sesame"}, ["username"]),
    "short user": ("basic_auth", {"username": "bob", "password": "sesame"}, ["username", 4, 100]),
    "no keys": ("basic_auth", {}, ["username", "password"]),
}


@pytest.mark.parametrize(("lock", "values", "facts"), FLAWED.values(), ids=FLAWED)
def test_a_flaw_has_its_remedy_and_no_value(api, transport, lock, values, facts):
    put(api, secret(**values))

    found = secrets.read(transport, "prod", "door")

    assert not found.problem
    assert says(found.flaws[lock], *facts)
    assert [it for it in values.values() if it and str(it).strip() in repr(found)] == []
    with pytest.raises(SecretError, match=re.escape(found.flaws[lock])):
        secrets.read_credential(transport, STAMP, lock)


@pytest.mark.parametrize("password", ["wxyz", "x" * 100, "ä" * 100])
def test_the_limits_themselves_are_allowed(api, transport, password):
    put(api, secret(password=password))

    assert secrets.read_credential(transport, STAMP, "password").value == password


@pytest.mark.parametrize(
    ("stamp", "label"),
    [
        (STAMP._replace(version="0"), "true"),
        (STAMP._replace(uid="another"), "true"),
        (Stamp("prod", "door"), "true"),
        (STAMP, ""),
    ],
    ids=["version", "uid", "no stamp", "no label"],
)
def test_only_the_planned_version_gives_its_value(api, transport, stamp, label):
    put(api, secret(label=label, password="sesame"))

    with pytest.raises(SecretError) as raised:
        secrets.read_credential(transport, stamp, "password")
    assert says(raised.value, "prod/door")


@pytest.mark.parametrize(
    "answer",
    [
        Answer(b'{"data": {"password": "sesame"'),
        Answer(json.dumps({"data": {"password": "sesame" * 20}}).encode(), cut=True),
        Answer({"message": "cannot decode sesame"}, 400),
        Answer({"metadata": "sesame"}),
        Answer(["sesame"]),
    ],
)
def test_no_error_holds_on_to_a_broken_answer(api, transport, answer):
    api.set_answers(path_of(), answer)

    with pytest.raises(SecretError) as caught:
        secrets.read_credential(transport, STAMP, "password")

    assert caught.value.__context__ is None
    assert "sesame" not in "".join(traceback.format_exception(caught.value))


def test_a_refusal_or_an_error_costs_only_its_secret(api, transport):
    put(api, secret(password="sesame"))
    api.refuse(path_of("closed"), 403, "forbidden")
    api.refuse(path_of("broken"), 400, "bad")
    names = ["door", "closed", "broken", "door"]

    found = secrets.read_all(transport, [("prod", it) for it in names])

    assert {name: (bool(it.problem), it.is_forbidden) for (_, name), it in found.items()} == {
        "door": (False, False),
        "closed": (True, True),
        "broken": (True, False),
    }
    assert asked(api) == ["prod/broken", "prod/closed", "prod/door"]


@pytest.mark.parametrize("name", ["", "..", "a/b", "a?watch=1"])
def test_what_is_no_name_is_never_requested(api, transport, name):
    assert secrets.read(transport, "prod", name).problem
    assert api.requests == []


APR1 = "$apr1$saltsalt$" + "Ab1./" * 4 + "xy"
BCRYPT = "$2y$10$" + "Ab1./" * 10 + "xyz"


NO_PASSWORDS = {
    "hash": (
        *(APR1, f"{APR1}\n", APR1.replace("$", "$$"), BCRYPT, BCRYPT.replace("$", "$$")),
        *(f"anna:{APR1}\r\nbert:{BCRYPT}\r\n", "{SHA}" + "Ab1+" * 6 + "xyz="),
        *("$6$rounds=5000$salt$" + "Ab" * 43, "$argon2id$v=19$m=65536,t=3,p=4$c2Fs$aGFz"),
    ),
    "placeholder": (
        "#{DoorToken}#",
        *("${DOOR_PASSWORD}", "${door:=open}", "my-${DOOR}-1", "$(DOOR)", "$DOOR_PASSWORD"),
        *("<no value>", "<path:kv/data/web#door>", "<change-me>", "{{ .Values.door }}"),
        *("${{ secrets.DOOR }}", "ref+vault://kv/web#/door", "vault:kv/data/web#door"),
    ),
    "encrypted": (f"ENC[AES256_GCM,data:{'Ab' * 8},iv:{'Ab' * 22},tag:{'Ab' * 12},type:str]",),
}


@pytest.mark.parametrize("kind", NO_PASSWORDS)
def test_a_hash_or_a_placeholder_is_never_the_password(api, transport, kind):
    flaws = set()
    for value in NO_PASSWORDS[kind]:
        put(api, secret(username="anna", password=value, pincode=value))

        found = secrets.read(transport, "prod", "door")

        assert len(found.flaws) == 3, value
        assert not [at for at in range(len(value) - 6) if value[at : at + 7] in repr(found)]
        with pytest.raises(SecretError, match=re.escape(found.flaws["password"])):
            secrets.read_credential(transport, STAMP, "password")
        flaws |= {*found.flaws.values()}

    assert says(sorted(flaws), "password", "pincode")


@pytest.mark.parametrize(
    "password",
    [
        "pa$$word",
        "$ecret",
        "$ECRET1",
        "$1$dollar",
        "$2y$ok",
        "a${b}c",
        "${open",
        "<3you>",
        "{SHA}1",
    ],
)
def test_a_password_may_have_the_characters_of_hashes_and_placeholders(api, transport, password):
    put(api, secret(password=password))

    assert secrets.read_credential(transport, STAMP, "password").value == password


@pytest.mark.parametrize("key", ["auth", "users"])
def test_a_secret_of_htpasswd_is_told_that_the_hash_does_not_serve(api, transport, key):
    put(api, secret(**{key: f"anna:{APR1}\n"}))

    flaw = secrets.read(transport, "prod", "door").flaws["basic_auth"]

    assert says(flaw, "htpasswd", "username", "password")
    assert "anna" not in flaw


INVISIBLE = {
    "\ufeff": "byte order mark",
    "\u200b": "zero-width",
    "\u034f": "zero-width",
    "\xa0": "no-break space",
    "\xad": "soft hyphen",
    "\u202e": "writing direction",
    "\u3164": "filler",
    "\ufe0f": "variation selector",
    "\u2028": "line break",
    "\x9b": "control character",
    "\u2062": "format character",
    "\u3000": "unusual space",
    " ": "trailing space",
}


@pytest.mark.parametrize(("character", "kind"), INVISIBLE.items())
def test_an_invisible_character_is_named_and_stays_in_the_value(api, transport, character, kind):
    user, password = f"anna{character}", f"{character}sesame"
    put(api, secret(username=user, password=password, pincode=f"{character}123456"))

    found = secrets.read(transport, "prod", "door")

    assert mentions(found.warnings["password"], "prod/door", "key password", kind)
    assert mentions(found.warnings["basic_auth"], "key username", "key password", kind)
    assert mentions(found.flaws["pincode"], "prod/door", "key pincode", kind)
    assert not re.search("anna|sesame|123456", repr(found))
    assert secrets.read_credential(transport, STAMP, "basic_auth") == Login(user, password)


@pytest.mark.parametrize(
    ("value", "kind"),
    [
        ("sesame\r\n".encode("utf-16"), "UTF-16"),
        ("sesame".encode("utf-16-be"), "UTF-16"),
        ("sésame".encode("utf-16-le"), "UTF-16"),
        ("sesame".encode("utf-32"), "UTF-32"),
        ("\ufeffsesame\r\n", "byte order mark"),
        ("ses\tame", "tab"),
    ],
)
def test_a_refusal_names_what_cannot_be_seen(api, transport, value, kind):
    put(api, secret(password=value))

    found = secrets.read(transport, "prod", "door")

    assert mentions(found.flaws["password"], kind)
    assert not found.warnings


@pytest.mark.parametrize("password", ["se\u0301same", "пароль", "كلمة السر", "🔑🔑🔑🔑"])
def test_other_scripts_get_no_warning(api, transport, password):
    put(api, secret(username=password, password=password, pincode="123456"))

    assert secrets.read(transport, "prod", "door") == Secret("uid-door", "1")
