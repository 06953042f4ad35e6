"""Tests that no code searches or edits a message. What code needs to know belongs in a field."""

import ast
from pathlib import Path

import pytest

import pic

MESSAGES = {"message", "problem", "reason", "remedy", "remark", "why"}
METHODS = {
    *("startswith", "endswith", "find", "index", "partition", "rpartition", "split", "rsplit"),
    *("replace", "removeprefix", "removesuffix"),
}
OF_PATTERNS = {"search", "match", "fullmatch", "findall", "finditer", "sub", "split"}
ALLOWED = {
    # Messages of other programs: a storage library, the API server and Pulumi.
    ("backend/stores.py", "str(error).partition('Debug source:')"),
    ("engine/outcome/events.py", "_NAMESPACE_GONE.search(failure.message)"),
    ("package/provider.py", "'hook already registered' not in str(error)"),
    # Layout that depends on no wording: lines are joined, and a host is not named twice.
    ("cli/setup/pod.py", r"str(error).split('\n')"),
    ("model/notices.py", "self.host in self.message"),
    ("model/notices.py", "host not in self.message"),
}


def is_message(node):
    match node:
        case ast.Attribute(attr=name):
            return name in MESSAGES
        case ast.Call(func=ast.Name(id="str"), args=[error]):
            return ast.unparse(error).endswith("error")
        case ast.Call(func=ast.Attribute(value=text, attr="lower" | "casefold" | "strip")):
            return is_message(text)
    return False


def reads_message(node):
    match node:
        case ast.Compare(ops=[ast.In() | ast.NotIn()], comparators=[text]):
            return is_message(text)
        case ast.Call(func=ast.Attribute(value=text, attr=name), args=[_, *_] as arguments):
            is_searched = name in OF_PATTERNS and any(map(is_message, arguments))
            return is_searched or (name in METHODS and is_message(text))
    return False


@pytest.mark.parametrize(
    "code", ["'x' in it.message", "str(error).partition(':')", "re.sub('a', 'b', held.reason)"]
)
def test_each_way_to_read_a_message_is_recognised(code):
    assert reads_message(ast.parse(code, mode="eval").body)


def test_no_code_reads_a_message():
    root = Path(pic.__file__).parent
    found = {
        (path.relative_to(root).as_posix(), ast.unparse(node))
        for path in root.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_bytes()))
        if reads_message(node)
    }

    assert found - ALLOWED == set()
