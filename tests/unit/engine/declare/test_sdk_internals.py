"""pic registers in the slower, public way if the SDK's internals are not those that it knows."""

import pytest
from pulumi.runtime import resource as sdk

from pic.engine.declare import fast_registration, public_registration, registration, sdk_internals
from tests.support import engine
from tests.support.wording import says

NAME = "_prepare_resource_hooks"


async def with_another_argument(hooks, name_prefix, resource): ...
async def with_other_names(name_prefix, hooks): ...
async def with_an_option(hooks, name_prefix, resource=None): ...
def not_awaited(hooks, name_prefix): ...


@pytest.fixture(autouse=True)
def _undecided():
    registration.choose_register_function.cache_clear()
    yield
    registration.choose_register_function.cache_clear()


def choices(switch):
    chosen = []
    run = engine.run(
        lambda: chosen.extend(registration.choose_register_function(switch) for _ in range(2))
    )
    return set(chosen), run


def test_the_pinned_sdk_gets_the_fast_registration():
    chosen, run = choices("true")

    assert (chosen, run.log) == ({fast_registration.register}, [])


@pytest.mark.parametrize("changed", [with_another_argument, with_other_names, not_awaited, None])
def test_a_changed_function_is_named(monkeypatch, changed):
    monkeypatch.setattr(sdk, NAME, changed)

    assert sdk_internals.find_changed_internals() == [f"pulumi.runtime.resource.{NAME}"]


def test_a_further_option_is_no_difference(monkeypatch):
    monkeypatch.setattr(sdk, NAME, with_an_option)

    assert sdk_internals.find_changed_internals() == []


@pytest.mark.parametrize("name", ["resource_pb2:RegisterResourceResponse", "gone:Request"])
def test_a_missing_field_or_message_is_named(monkeypatch, name):
    monkeypatch.setitem(sdk_internals.MESSAGES, f"proto.{name}", ("gone",))

    assert len(sdk_internals.find_changed_internals()) == 1


def test_a_run_says_once_that_it_is_slower(monkeypatch):
    monkeypatch.delattr(sdk, NAME)

    chosen, run = choices("true")

    assert chosen == {public_registration.register}
    ((level, message),) = run.log
    assert level == "WARNING"
    assert says(message, "slower", NAME)


def test_whoever_switches_it_off_needs_no_warning():
    chosen, run = choices("false")

    assert (chosen, run.log) == ({public_registration.register}, [])


def test_the_switch_takes_only_a_boolean():
    assert says(choices("slow")[1].error, "PIC_FAST_REGISTRATION")
