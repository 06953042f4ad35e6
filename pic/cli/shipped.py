"""Finds the files that come with pic: a project's files, the pipelines and the documentation."""

from pathlib import Path

_ABOVE = Path(__file__).resolve().parents[2]
# A wheel has them in a folder next to the package, under the same paths as a checkout.
ROOT = _ABOVE / "pic_files" if (_ABOVE / "pic_files").is_dir() else _ABOVE
