"""Each unit test stands beside its module, and each expected file beside its test."""

from dev.harness.workspace import ROOT

TESTS = ROOT / "tests"
UNIT, EXPECTED = TESTS / "unit", TESTS / "expected"


def has_module(test):
    package = ROOT / "pic" / test.parent.relative_to(UNIT)
    modules = [it.stem.strip("_") for it in package.glob("*") if it.suffix in ("", ".py")]
    subject = f"{test.stem.removeprefix('test_')}_"
    return package.is_dir() and any(subject.startswith(f"{it}_") for it in (package.name, *modules))


def test_each_unit_test_is_named_after_a_module_of_the_folder_that_it_mirrors():
    tests = sorted(UNIT.rglob("test_*.py"))

    assert [str(it.relative_to(TESTS)) for it in tests if not has_module(it)] == []
    assert not has_module(UNIT / "planning" / "test_views.py")


def test_each_expected_file_belongs_to_a_test():
    # pytest notices the texts of a removed test, but not the file of a removed module.
    files = [it.relative_to(EXPECTED) for it in EXPECTED.rglob("*.ambr")]

    assert [str(it) for it in files if not (TESTS / it.with_suffix(".py")).exists()] == []
    assert files
