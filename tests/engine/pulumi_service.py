"""Stands in for Pulumi Cloud while another update is open, after pkg/backend/httpstate."""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler

from tests.support.http_server import StandInServer

USER = {"githubLogin": "me", "organizations": [{"githubLogin": "acme"}]}
CONFLICT = {"code": 409, "message": "Conflict: Another update is currently in progress."}


@contextmanager
def busy_service(stack):
    """Yield the URL of a service with one empty stack of acme, and its requests."""
    base, requests = f"/api/stacks/acme/pic/{stack}", []
    answers = {
        "GET /api/user": (200, USER),
        "GET /api/capabilities": (200, {"capabilities": []}),
        f"GET {base}": (200, {"orgName": "acme", "projectName": "pic", "stackName": stack}),
        f"GET {base}/export": (200, {"version": 3, "deployment": {}}),
        f"POST {base}/update": (200, {"updateID": "1"}),
        f"POST {base}/update/1": (409, CONFLICT),
    }

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            requests.append(request := f"{self.command} {self.path.partition('?')[0]}")
            status, body = answers.get(request, (404, {"code": 404, "message": "Not Found"}))
            content = json.dumps(body).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        def do_POST(self):
            self.do_GET()

        def log_message(self, *_):
            pass

    with StandInServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", requests
        finally:
            server.shutdown()
