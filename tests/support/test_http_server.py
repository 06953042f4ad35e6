"""A stand-in is silent about a client that hangs up, and about nothing else."""

from http.server import BaseHTTPRequestHandler

import pytest

from tests.support.http_server import StandInServer


@pytest.mark.parametrize(
    ("error", "is_printed"),
    [(ConnectionResetError, False), (BrokenPipeError, False), (KeyError, True)],
)
def test_only_a_fault_of_the_stand_in_is_printed(capsys, error, is_printed):
    with StandInServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as server:
        try:
            raise error  # noqa: TRY301 - the server asks for the error that is being handled
        except error:
            server.handle_error(None, ("127.0.0.1", 1))

    assert (error.__name__ in capsys.readouterr().err) is is_printed
