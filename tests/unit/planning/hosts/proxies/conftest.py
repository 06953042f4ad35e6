import pytest

from tests.support.controllers import stack_with_traefik


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        yield stack
