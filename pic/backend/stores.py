"""Lists, reads and removes the files of a state backend: in a folder, a bucket or a database table.

The URL of a backend means the same here as in the Pulumi CLI, including its oddities. The packages
for buckets and tables are optional, and imported only for such a backend.
"""

import base64
import hashlib
import importlib
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import SplitResult, parse_qsl, unquote, urlsplit
lazy import pwd

from pic.core import file_variables
from pic.core.errors import EngineError

FILE = "file://"
# In a folder, each file has a second one with this ending.
ATTRIBUTES = ".attrs"
type Load = Callable[[str], Any]
type Query = Mapping[str, str]
# A store that does not answer must not delay the end of a run for long.
TIMEOUT_SECONDS = 10
# The parts of a query that say where the files are. Others say how the CLI reaches them.
_WHERE = ("dbname", "endpoint", "host", "port", "prefix", "table")


class Store(Protocol):
    """The files of a backend, in folders below `.pulumi`.

    All methods raise EngineError if the store cannot be used.
    """

    def list_files(self, folder: str) -> list[str]:
        """Return the names of the files in a folder; none if the folder does not exist."""

    def read(self, folder: str, name: str) -> bytes | None:
        """Return the content of a file; None if it does not exist."""

    def read_modified_time(self, folder: str, name: str) -> datetime | None:
        """Return when a file was last written; None if it does not exist."""

    def remove(self, folder: str, names: Sequence[str]) -> int:
        """Remove files from a folder, and return how many existed."""


@contextmanager
def open_store(
    url: str, environment: Mapping[str, str] = os.environ, load: Load = importlib.import_module
) -> Iterator[Store]:
    """Open the store that the URL of a backend names.

    Args:
        url: The URL as the CLI has it.
        environment: Holds the defaults of libpq, such as PGHOST.
        load: Imports an optional package.

    Raises:
        EngineError: pic does not support such a backend, or the store cannot be used.
    """
    parts = split_url(url)
    query = dict(parse_qsl(parts.query))
    if files := make_folder_store(url, Path.cwd()):
        yield files
        return
    match parts.scheme:
        case "s3":
            obstore = _import_package("obstore", "obstore", load)
            with _translate_errors(obstore.exceptions.BaseError):
                bucket = obstore.store.S3Store(**build_bucket_options(parts, query))
            yield BucketStore(obstore.exceptions, bucket, _make_key_prefix(parts, query))
        case "postgres":
            psycopg = _import_package("psycopg", "psycopg[binary]", load)
            keywords = {
                str(option.keyword, "ascii") for option in psycopg.pq.Conninfo.get_defaults()
            }
            options = build_table_options(parts, query, environment, keywords)
            with _translate_errors(psycopg.Error):
                connection = psycopg.connect(**options, autocommit=True)
            with connection:
                table = query.get("table", "pulumi_state")
                yield TableStore(psycopg, connection, table, _make_key_prefix(parts, query))
        case "http" | "https" | "":
            yield NoStore()
        case other:
            raise EngineError(
                f"pic does not prune {other}:// state backends. Give the bucket a lifecycle rule"
                " for .pulumi/history/ and .pulumi/backups/"
            )


class NoStore:
    """A service, such as Pulumi Cloud. It prunes its history itself, so pic removes nothing."""

    def list_files(self, _folder: str) -> list[str]:
        """Return nothing."""
        return []

    def read(self, _folder: str, _name: str) -> bytes | None:
        """Return nothing."""
        return None

    def read_modified_time(self, _folder: str, _name: str) -> datetime | None:
        """Return nothing."""
        return None

    def remove(self, _folder: str, _names: Sequence[str]) -> int:
        """Remove nothing."""
        return 0


@dataclass(frozen=True, slots=True)
class FolderStore:
    """A folder of this host. A `file://` backend has a file of attributes for each file."""

    root: Path

    def list_files(self, folder: str) -> list[str]:
        """Return the names of the files in a folder."""
        with _translate_errors(OSError), suppress(FileNotFoundError):
            return os.listdir(self.root / folder)  # noqa: PTH208 - only names are needed
        return []

    def read(self, folder: str, name: str) -> bytes | None:
        """Return the content of a file; None if it does not exist."""
        with _translate_errors(OSError), suppress(FileNotFoundError):
            return (self.root / folder / name).read_bytes()
        return None

    def read_modified_time(self, folder: str, name: str) -> datetime | None:
        """Return when a file was last written; None if it does not exist."""
        with _translate_errors(OSError), suppress(FileNotFoundError):
            return datetime.fromtimestamp((self.root / folder / name).stat().st_mtime, UTC)
        return None

    def remove(self, folder: str, names: Sequence[str]) -> int:
        """Remove files with their attributes. A file and its attributes count as one."""
        with _translate_errors(OSError):
            return sum(self._unlink(self.root / folder / name) for name in names)

    def _unlink(self, path: Path) -> bool:
        path.with_name(f"{path.name}{ATTRIBUTES}").unlink(missing_ok=True)
        with suppress(FileNotFoundError):
            path.unlink()
            return True
        return False


def make_folder_store(url: str, root: Path) -> FolderStore | None:
    """Return the folder of a `file://` backend as the CLI reads its URL; None for other backends.

    Args:
        url: The URL as the CLI has it.
        root: The folder of Pulumi.yaml, where a relative path starts.

    Raises:
        EngineError: The URL cannot be read.
    """
    parts = split_url(url)
    if parts.scheme != "file":
        return None
    prefix = dict(parse_qsl(parts.query)).get("prefix", "")
    path = make_absolute_url(url, root).removeprefix(FILE).partition("?")[0]
    return FolderStore(Path(f"{Path(unquote(path))}/{prefix}.pulumi"))


@dataclass(frozen=True, slots=True)
class BucketStore:
    """A bucket. S3 does not say which of the removed objects existed, so all of them count.

    Attributes:
        errors: The module with the exceptions of obstore.
        bucket: A store of that package.
        base: The prefix of all keys.
    """

    errors: Any
    bucket: Any
    base: str

    def list_files(self, folder: str) -> list[str]:
        """Return the names of the objects below a folder."""
        prefix = f"{self.base}.pulumi/{folder}/"
        with _translate_errors(self.errors.BaseError):
            pages = list(self.bucket.list(prefix))
        return [entry["path"].removeprefix(prefix) for page in pages for entry in page]

    def read(self, folder: str, name: str) -> bytes | None:
        """Return the content of an object; None if it does not exist."""
        missing = FileNotFoundError, self.errors.NotFoundError
        with _translate_errors(self.errors.BaseError), suppress(*missing):
            return bytes(self.bucket.get(_make_key(self.base, folder, name)).bytes())
        return None

    def read_modified_time(self, folder: str, name: str) -> datetime | None:
        """Return when an object was last written; None if it does not exist."""
        missing = FileNotFoundError, self.errors.NotFoundError
        with _translate_errors(self.errors.BaseError), suppress(*missing):
            written: datetime = self.bucket.head(_make_key(self.base, folder, name))[
                "last_modified"
            ]
            return written
        return None

    def remove(self, folder: str, names: Sequence[str]) -> int:
        """Remove objects. The package sends a thousand keys in one request."""
        with _translate_errors(self.errors.BaseError):
            self.bucket.delete([f"{self.base}.pulumi/{folder}/{name}" for name in names])
        return len(names)


@dataclass(frozen=True, slots=True)
class TableStore:
    """A table of a PostgreSQL database, with a row for each file.

    Attributes:
        psycopg: The package.
        connection: A connection in autocommit mode, so a later failure undoes no removal.
        table: The name of the table, as in the URL.
        base: The prefix of all keys.
    """

    psycopg: Any
    connection: Any
    table: str
    base: str

    def list_files(self, folder: str) -> list[str]:
        """Return the names of the rows below a folder."""
        prefix = f"{self.base}.pulumi/{folder}/"
        with _translate_errors(self.psycopg.Error):
            rows = self._execute("SELECT key FROM {} WHERE starts_with(key, %s)", prefix)
            return [row[0].removeprefix(prefix) for row in rows]

    def read(self, folder: str, name: str) -> bytes | None:
        """Return the content of a row; None if it does not exist."""
        key = _make_key(self.base, folder, name)
        with _translate_errors(self.psycopg.Error):
            rows = self._execute("SELECT data FROM {} WHERE key = %s", key).fetchall()
        return next((_decode_content(row[0]) for row in rows), None)

    def read_modified_time(self, folder: str, name: str) -> datetime | None:
        """Return when a row was last written; None if it does not exist."""
        key = _make_key(self.base, folder, name)
        with _translate_errors(self.psycopg.Error):
            rows = self._execute("SELECT updated_at FROM {} WHERE key = %s", key).fetchall()
        return next((row[0] for row in rows), None)

    def remove(self, folder: str, names: Sequence[str]) -> int:
        """Remove rows in one statement."""
        keys = [f"{self.base}.pulumi/{folder}/{name}" for name in names]
        with _translate_errors(self.psycopg.Error):
            removed: int = self._execute("DELETE FROM {} WHERE key = ANY(%s)", keys).rowcount
            return removed

    def _execute(self, statement: str, value: str | list[str]) -> Any:
        # The CLI does not quote the name, so PostgreSQL reads it in lower case. It may have a
        # schema.
        name = self.psycopg.sql.Identifier(*self.table.lower().split("."))
        return self.connection.execute(self.psycopg.sql.SQL(statement).format(name), [value])


def _make_key(base: str, folder: str, name: str) -> str:
    return "/".join(filter(None, (f"{base}.pulumi", folder, name)))


def _decode_content(value: Any) -> bytes:
    """Return a file from its column: json, or bytea in a table of an old release of the CLI."""
    return value if isinstance(value, bytes) else base64.b64decode(value["data"])


def make_absolute_url(url: str, root: Path) -> str:
    """Return the URL of a backend with an absolute path."""
    if not url.startswith(FILE):
        return url
    path, mark, query = url.removeprefix(FILE).partition("?")
    return f"{FILE}{_expand_path(path, root)}{mark}{query}"


def _expand_path(path: str, root: Path) -> Path:
    """Expand a path as massageBlobPath of pulumi/pulumi does.

    `~` is the home folder of the user database, whatever HOME is. The CLI drops the character after
    `~` without looking at it.
    """
    if path.startswith("~"):
        return _find_home() / path[2:].lstrip("/")
    return Path(os.path.abspath(root / path))  # noqa: PTH100 - the CLI resolves no links


def _find_home() -> Path:
    try:
        return Path(pwd.getpwuid(os.getuid()).pw_dir)
    except KeyError:  # a container may run as a user that has no entry
        return Path.home()


def _make_key_prefix(parts: SplitResult, query: Query) -> str:
    """Return the prefix of all keys of a backend; for a database that is its name."""
    folder = unquote(parts.path).lstrip("/")
    slash = "/" if folder and not folder.endswith("/") else ""
    return f"{query.get('prefix', '')}{folder}{slash}"


def split_url(url: str) -> SplitResult:
    """Split the URL of a backend.

    Raises:
        EngineError: It cannot be read. The message does not show it: it may hold a password.
    """
    try:
        return urlsplit(url)
    except ValueError:
        raise EngineError("the URL of the state backend cannot be read") from None


def _import_package(package: str, requirement: str, load: Load) -> Any:
    try:
        return load(package)
    except ImportError:
        # Not as an extra of pic: pip would ask an index for a name that is not ours there.
        raise EngineError(
            f"the package {package} is missing: install '{requirement}' into the environment of pic"
        ) from None


@contextmanager
def _translate_errors(kind: type[BaseException]) -> Iterator[None]:
    """Turn the exceptions of another package into an EngineError."""
    try:
        yield
    except kind as error:
        # obstore appends many lines of debug output.
        message, _, _ = str(error).partition("Debug source:")
        # The packages read the variables of this process themselves.
        message = file_variables.hide_in_text(message, os.environ)
        raise EngineError(" ".join(message.split())) from None


def build_bucket_options(parts: SplitResult, query: Query) -> dict[str, Any]:
    """Translate the URL of an `s3://` backend into arguments of obstore's S3Store.

    Credentials come from the environment, or from the metadata service of the machine. A profile,
    as in AWS_PROFILE, works only in the CLI.

    Raises:
        EngineError: The URL names credentials in a way that only the CLI supports.
    """
    for name in ("profile", "role"):
        if name in query:
            raise EngineError(
                f"pic prunes with credentials from the environment, not with {name}=… in the URL"
                " of the state backend"
            )
    timeout = timedelta(seconds=TIMEOUT_SECONDS)
    endpoint = _parse_endpoint(query)
    path_style = _is_true(query, "s3ForcePathStyle") or _is_true(query, "use_path_style")
    if endpoint and not path_style:
        scheme, _, host = endpoint.partition("://")
        endpoint = f"{scheme}://{parts.netloc}.{host}"
    optional = {"endpoint": endpoint, "region": query.get("region")}
    return {
        "bucket": parts.netloc,
        "virtual_hosted_style_request": not path_style,
        "skip_signature": _is_true(query, "anonymous"),
        "client_options": {"timeout": timeout, "allow_http": endpoint.startswith("http://")},
        "retry_config": {"max_retries": 2, "retry_timeout": timeout},
        **{name: value for name, value in optional.items() if value},
    }


def build_table_options(
    parts: SplitResult, query: Query, environment: Mapping[str, str], keywords: set[str]
) -> dict[str, Any]:
    """Translate the URL of a `postgres://` backend into connection parameters of libpq.

    The CLI's driver has other defaults than libpq. It sets a query parameter that is no connection
    parameter as a run-time parameter of the session.

    Args:
        parts: The parts of the URL.
        query: The query of the URL.
        environment: Holds the defaults of libpq, such as PGHOST.
        keywords: The connection parameters that libpq has.

    Raises:
        EngineError: The URL cannot be read. The message does not show it: it may hold a password.
    """
    try:
        port = parts.port
    except ValueError:
        raise EngineError("the URL of the state backend cannot be read") from None
    address = {
        "host": parts.hostname or environment.get("PGHOST") or "localhost",
        "port": port,
        "user": unquote(parts.username or ""),
        "password": unquote(parts.password or ""),
        "dbname": unquote(parts.path.strip("/")),
        "sslmode": environment.get("PGSSLMODE") or "require",
        "connect_timeout": environment.get("PGCONNECT_TIMEOUT") or TIMEOUT_SECONDS,
    }
    others = {name: value for name, value in query.items() if name not in ("table", "prefix")}
    session = [
        f"-c {name}={_escape_option(others[name])}"
        for name in sorted(others)
        if name not in keywords
    ]
    connection = {name: value for name, value in others.items() if name in keywords}
    options = " ".join([*filter(None, [connection.pop("options", "")]), *session])
    parameters = {**address, **connection, "options": options}
    return {name: value for name, value in parameters.items() if value}


def _parse_endpoint(query: Query) -> str:
    endpoint = query.get("endpoint", "")
    if not endpoint or "://" in endpoint:
        return endpoint
    plain = _is_true(query, "disableSSL") or _is_true(query, "disable_https")
    return f"{'http' if plain else 'https'}://{endpoint}"


def _is_true(query: Query, name: str) -> bool:
    return query.get(name, "").lower() in ("1", "t", "true")


def _escape_option(value: str) -> str:
    return value.replace("\\", "\\\\").replace(" ", "\\ ")


def make_stack_key(url: str, stack: str) -> str:
    """Return a short name for a stack in a backend, with which a file name may begin.

    Args:
        url: The URL of the backend, with an absolute path.
        stack: Its name, with or without organization and project: the project is always the same.
    """
    text = f"{normalise_url(url)}\n{stack.rpartition('/')[2]}"
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def normalise_url(url: str) -> str:
    """Return one spelling of the URL of a backend. It holds no password.

    Two spellings of one backend that this does not recognise only exclude each other less: a lock
    is judged again right before pic removes it.
    """
    if local := make_folder_store(url, Path("/")):
        return f"file://{local.root.resolve()}"
    parts = split_url(url)
    address = parts.netloc.rpartition("@")[2].lower()
    query = dict(parse_qsl(parts.query))
    where = [f"{name}={_normalise_location(query[name])}" for name in _WHERE if name in query]
    return f"{parts.scheme}://{address}/{unquote(parts.path).strip('/')}?{'&'.join(where)}"


def _normalise_location(value: str) -> str:
    return value.rpartition("://")[2].rstrip("/")
