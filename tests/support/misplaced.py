"""Made-up credentials, in the forms in which a user may give one in place of its file's name."""

import base64
import json
import re

import pytest

WORD = "madeUp7"
_YAML = f"users:\n- user:\n    token: {WORD}\n"
_JSON = json.dumps({"token": WORD, "server": "https://127.0.0.1:1"})
FORMS = {
    "short": WORD,
    "key": f"abc.{WORD}",
    "long token": f"{WORD * 40}.{WORD * 40}",
    "tilde": f"~{WORD}",
    "yaml": _YAML,
    "long yaml": _YAML.replace(WORD, WORD * 80),
    "json": _JSON,
    "base64": base64.b64encode(_YAML.encode()).decode(),
    "base64 with slashes": f"/{WORD}//ab/{WORD}",
}
each_form = pytest.mark.parametrize("secret", FORMS.values(), ids=FORMS)


def find_leaks(text):
    """Return the parts of a text that show one of the forms."""
    return re.findall(rf".{{0,80}}(?:{WORD}|{FORMS['base64'][:12]})", text)
