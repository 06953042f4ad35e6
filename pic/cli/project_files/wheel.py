"""Packs the installed pic into a wheel again.

Installers record only the path of a wheel. That file may be gone, or be another build by now.
"""

import base64
import hashlib
import io
import zipfile
from importlib import metadata
from pathlib import Path

from pic.core.origin import DISTRIBUTION

_SITE = Path(__file__).parents[3]
# The rest is the installer's own, and direct_url.json may hold a credential.
_METADATA = ("METADATA", "WHEEL", "entry_points.txt", "licenses")


def find_file_name(site: Path = _SITE) -> str:
    """Return the file name of the wheel; empty if no installer put pic into this folder."""
    installed = _find_distribution(site)
    if not (installed and installed.files):
        return ""
    return f"{_format_stem(installed)}-py3-none-any.whl"


def pack(site: Path = _SITE) -> bytes:
    """Return the content of the wheel that `find_file_name` names."""
    installed = _find_distribution(site)
    if installed is None:
        raise metadata.PackageNotFoundError(DISTRIBUTION)
    info = f"{_format_stem(installed)}.dist-info"
    paths = sorted(
        file.as_posix() for file in installed.files or () if _is_packed(file.parts, info)
    )
    files = {path: (site / path).read_bytes() for path in paths}
    rows = [f"{path},sha256={_compute_digest(data)},{len(data)}\n" for path, data in files.items()]
    files[f"{info}/RECORD"] = f"{''.join(rows)}{info}/RECORD,,\n".encode()
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for path, data in files.items():
            entry = zipfile.ZipInfo(path)  # with a fixed date: the same files, the same wheel
            entry.external_attr = (0o100755 if data.startswith(b"#!") else 0o100644) << 16
            archive.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return buffer.getvalue()


def _find_distribution(site: Path) -> metadata.Distribution | None:
    return next(iter(metadata.distributions(name=DISTRIBUTION, path=[str(site)])), None)


def _format_stem(installed: metadata.Distribution) -> str:
    return f"{DISTRIBUTION.replace('-', '_')}-{installed.version}"


def _is_packed(parts: tuple[str, ...], info: str) -> bool:
    if parts[0] == info:
        return parts[1] in _METADATA
    return parts[0] in ("pic", "pic_files") and "__pycache__" not in parts


def _compute_digest(data: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
