"""Writes the kubeconfig of a schedule's job to a private file outside every repository."""

import base64
import os
import re
from pathlib import Path
from urllib.parse import urlsplit

import yaml

from pic.cluster.endpoint import ServerAccess
from pic.core import named_files, text_files
from pic.core.errors import SettingsError

FLAG = "--job-kubeconfig"
# kubectl drops comments, so a file that it has added to no longer counts as pic's.
_HEAD = "# pic init wrote this kubeconfig for the account "
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
_LARGEST = 2**20


def resolve_safe_path(named: Path, root: Path, account: str = "") -> Path:
    """Return the file to write, with the links in its folder resolved.

    Args:
        named: The file as the user has named it.
        root: The folder of the project, which need not be a repository yet.
        account: Only a kubeconfig of this account may be there already; empty allows any of pic's.

    Raises:
        SettingsError: A token must not go there.
    """
    try:
        # A shell leaves the tilde in `--flag=~/file`.
        named = named.expanduser()
        file = named.parent.resolve() / named.name
        problem = _find_folder_problem(file.parent, root) or _find_file_problem(file, account)
    except OSError as error:
        problem = f"cannot be used: {error.strerror}"
    except RuntimeError:
        problem = "has an unknown home folder or a loop of links"
    if problem:
        shown = named_files.format_path(str(named))
        raise SettingsError([f"{shown} {problem}. Name another file in {FLAG}"])
    return file


def _find_folder_problem(folder: Path, root: Path) -> str:
    for above in (folder, *folder.parents):
        # Not by name: some file systems ignore case.
        if os.path.lexists(above / ".git") or (above.exists() and above.samefile(root)):
            return f"is inside {above}, where its token could be committed"
    if not (folder.is_dir() and os.access(folder, os.W_OK | os.X_OK)):
        return "is in no folder that you can write to"
    return ""


def _find_file_problem(file: Path, account: str) -> str:
    if file.is_symlink():
        return "is a symbolic link"
    head = f"{_HEAD}{account}.\n" if account else _HEAD
    if file.exists() and not _read_content(file).startswith(head):
        return "exists, and is not a kubeconfig that pic wrote for this job"
    return ""


def _read_content(file: Path) -> str:
    if not file.is_file():
        return ""
    with file.open("rb") as stream:
        return text_files.decode(stream.read(_LARGEST), "replace")


def format_server_url(access: ServerAccess) -> str:
    """Return the URL of the API server, without the user's own login, if it has one."""
    url = urlsplit(access.server)
    return url._replace(netloc=url.netloc.rpartition("@")[2]).geturl()


def render(access: ServerAccess, account: str, token: str, context: str) -> str:
    """Return a kubeconfig that trusts the server as `access` does, and has none of its secrets."""
    cluster = {"server": format_server_url(access)}
    # The file of an authority may hold a private key too.
    if certificates := _CERTIFICATE.findall(access.authority):
        pem = "".join(f"{certificate}\n" for certificate in certificates)
        cluster["certificate-authority-data"] = base64.b64encode(pem.encode()).decode()
    if access.server_name:
        cluster["tls-server-name"] = access.server_name
    content = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": context,
        "contexts": [{"name": context, "context": {"cluster": account, "user": account}}],
        "clusters": [{"name": account, "cluster": cluster}],
        "users": [{"name": account, "user": {"token": token}}],
    }
    return f"{_HEAD}{account}.\n{yaml.safe_dump(content, sort_keys=False)}"


def is_written(file: Path, content: str) -> bool:
    """Say whether the file has this content, and only its owner can read it."""
    return _read_content(file) == content and not file.stat().st_mode & 0o077


def write(file: Path, content: str) -> None:
    """Write a file that `resolve_safe_path` has returned.

    Raises:
        SettingsError: It cannot be written, or others could read it.
    """
    try:
        # A new file has no second name, and nobody who has it open from before.
        file.unlink(missing_ok=True)
        descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            _write_if_private(descriptor, content)
        except BaseException:
            file.unlink()
            raise
    except OSError as error:
        problem = f"cannot write {file}: {error.strerror}"
        raise SettingsError([f"{problem}. Name another file in {FLAG}"]) from error


def _write_if_private(descriptor: int, content: str) -> None:
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        if os.fstat(descriptor).st_mode & 0o077:
            raise PermissionError(0, "its file system lets others read it")
        stream.write(content)
