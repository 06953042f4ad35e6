"""Starts state backends on 127.0.0.1: PostgreSQL, and Garage, which has the API of S3."""

import json
import os
import secrets
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from dev.setup.programs import garage
from tests.support.daemons import as_unprivileged_user, free_port, give, running, until_match
from tests.support.installed import end_without, required

BUCKET = "states"
DATABASE = "states"
_GARAGE = """\
metadata_dir = "{folder}/meta"
data_dir = "{folder}/data"
db_engine = "sqlite"
replication_factor = 1
rpc_bind_addr = "127.0.0.1:{rpc}"
rpc_public_addr = "127.0.0.1:{rpc}"
rpc_secret = "{secret}"

[s3_api]
s3_region = "garage"
api_bind_addr = "127.0.0.1:{port}"
"""


@dataclass(frozen=True)
class Backend:
    """Names the place of the state of a stack, and its credentials.

    Attributes:
        url: The value of PULUMI_BACKEND_URL, without credentials.
        credentials: The environment variables with the credentials.
    """

    url: str
    credentials: Mapping[str, str]


@contextmanager
def bucket() -> Iterator[Backend]:
    """Serve one empty bucket."""
    program, port = required(garage), free_port()
    key, secret = f"GK{secrets.token_hex(12)}", secrets.token_hex(32)
    with tempfile.TemporaryDirectory(prefix="pic-s3-") as name:
        folder = Path(name)
        (folder / "garage.toml").write_text(
            _GARAGE.format(folder=folder, secret=secrets.token_hex(32), rpc=free_port(), port=port)
        )
        command = [str(program), "--config", str(folder / "garage.toml")]
        with running([*command, "server"], folder / "log", signal.SIGTERM):
            until_match(r"(S3 API server listening)", folder / "log")
            _make_bucket(command, key, secret)
            yield Backend(
                f"s3://{BUCKET}/deep/down?endpoint=127.0.0.1:{port}"
                "&s3ForcePathStyle=true&disableSSL=true&region=garage"
                "&response_checksum_validation=when_required",
                {
                    "AWS_ACCESS_KEY_ID": key,
                    "AWS_SECRET_ACCESS_KEY": secret,
                    "AWS_SESSION_TOKEN": "",
                    "AWS_PROFILE": "",
                    "AWS_CONFIG_FILE": os.devnull,
                    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
                    "AWS_EC2_METADATA_DISABLED": "true",
                },
            )


def _make_bucket(command: list[str], key: str, secret: str) -> None:
    def ask(endpoint: str, body: object = None) -> Any:
        words, text = [*command, "json-api", endpoint, "-"], json.dumps(body)
        done = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    node = ask("GetClusterStatus")["nodes"][0]["id"]
    role = {"id": node, "zone": "here", "capacity": 2**30, "tags": []}
    ask("UpdateClusterLayout", {"roles": [role]})
    ask("ApplyClusterLayout", {"version": 1})
    ask("ImportKey", {"accessKeyId": key, "secretAccessKey": secret})
    made = ask("CreateBucket", {"globalAlias": BUCKET})
    rights = {"read": True, "write": True}
    ask("AllowBucketKey", {"bucketId": made["id"], "accessKeyId": key, "permissions": rights})


@contextmanager
def database() -> Iterator[Backend]:
    """Serve one empty database that needs a password."""
    programs = _postgres_programs()
    with tempfile.TemporaryDirectory(prefix="pic-postgres-") as name:
        folder, password = Path(name), secrets.token_hex(16)
        (folder / "password").write_text(password)
        give(folder)
        command = [
            *as_unprivileged_user(),
            *(str(programs / "initdb"), "--pgdata", str(folder / "data"), "--username", "pulumi"),
            *("--pwfile", str(folder / "password"), "--auth", "scram-sha-256", "--no-sync"),
            *("--encoding", "UTF8", "--no-locale"),
        ]
        made = subprocess.run(command, check=False, capture_output=True, cwd=folder)
        assert made.returncode == 0, made.stderr.decode()
        yield from _serve(programs, folder, password)


def _serve(programs: Path, folder: Path, password: str) -> Iterator[Backend]:
    port = free_port()
    command = [
        *as_unprivileged_user(),
        *(str(programs / "postgres"), "-D", str(folder / "data"), "-p", str(port)),
        *("-h", "127.0.0.1", "-k", str(folder), "-F"),
    ]
    # SIGINT: a fast shutdown, which frees the shared memory.
    with running(command, folder / "log", signal.SIGINT, folder / "data" / "postmaster.pid"):
        until_match(r"(ready to accept connections)", folder / "log")
        credentials = {"PGPASSWORD": password}
        address = ["--host", "127.0.0.1", "--port", str(port), "--username", "pulumi"]
        subprocess.run(
            [str(programs / "createdb"), *address, DATABASE],
            check=True,
            env={**os.environ, **credentials},
        )
        url = f"postgres://pulumi@127.0.0.1:{port}/{DATABASE}?sslmode=disable"
        yield Backend(url, credentials)


def _postgres_programs() -> Path:
    """Find the folder of the PostgreSQL programs, which Debian does not put on PATH."""
    on_path = shutil.which("initdb")
    folders = [Path(on_path).resolve().parent] if on_path else []
    folders += sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)
    for folder in folders:
        if (folder / "postgres").exists() and (folder / "initdb").exists():
            return folder
    return end_without("PostgreSQL server")
