"""Reads the settings in the file of `--settings`: a stack file, or the values of pic's chart.

The values may stand alone, below a dependency's key, or in an object that installs the chart. The
file may come from a stranger's pull request, so it is read within the bounds of a manifest.
"""

import io
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from pic.core.errors import ManifestError, SettingsError
from pic.core.json_values import MalformedError, Raw, as_map
from pic.settings import chart_values, stack_file
from pic.settings.other_sources import PROJECT
from pic.snapshot.files import (
    encodings,
    manifest_files,
    manifest_parser,
    producers,
    yaml_reader,
)
from pic.snapshot.files.manifests import FileOptions
from pic.snapshot.files.substitution import Substitution
from pic.snapshot.files.yaml_reader import TextError
from pic.snapshot.loose import get_map, get_maps, get_name, get_str

_STACK_KEYS = frozenset({"config", "encryptionsalt", "secretsprovider", "environment"})
_NAMES_PIC = re.compile(rf"\b{PROJECT}\b")
# Other charts have values such as `image` and `settings` too.
_TELLING = frozenset({"pangolin", "pangolinApi", "stackFile"})


@dataclass(frozen=True, slots=True)
class _Release:
    """An installation of some chart.

    Attributes:
        chart: The name or path of the chart, if the file says it.
        elsewhere: The fields that add other values to `values`.
    """

    values: Raw
    name: str = PROJECT
    chart: str = ""
    elsewhere: tuple[str, ...] = ()


def read(
    path: Path, variables: Mapping[str, str] | None = None, where: str = ""
) -> dict[str, object]:
    """Return the unparsed settings in a file, without the prefix `pic:`.

    Args:
        path: The file.
        variables: The values of Flux's variables, for the chart's values; None fills in none.
        where: The name of the file in messages, if that is not its path.

    Raises:
        SettingsError: The file cannot be read, is of another kind, or has not all the settings.
    """
    where = where or str(path)
    if path.is_dir():
        raise SettingsError([f"{where} is a folder. Name a stack file or the chart's values"])
    ((_, content),) = manifest_files.read_contents([str(path)], io.BytesIO())
    text = encodings.decode_content(content, where)
    documents = _parse_documents(text, where)
    if any(document.keys() & _STACK_KEYS and PROJECT not in document for document in documents):
        return stack_file.parse_stack_text(text, where)
    return extract_chart_settings(documents, variables, where)


def read_pic_releases(paths: Sequence[str], options: FileOptions) -> list[Raw]:
    """Return the objects in some manifests that install pic's chart."""
    if options.render or manifest_files.STDIN in paths:
        return []
    found: list[Raw] = []
    files = replace(options, listed=False).make_filter()
    for where, content in manifest_files.read_contents(paths, io.BytesIO(), files=files):
        # The review itself reports a broken file.
        with suppress(ManifestError):
            if not _NAMES_PIC.search(encodings.decode_content(content, where)):
                continue
            for body in (
                document.body for document in manifest_parser.parse_objects(content, where)
            ):
                if body not in found and installs_pic(body):
                    found.append(body)
    return found


def installs_pic(body: Raw) -> bool:
    """Say whether an object is a release of pic's chart."""
    with suppress(SettingsError, MalformedError):
        return any(map(_is_pic_release, _list_releases(body)))
    return False


def extract_chart_settings(
    documents: list[Raw], variables: Mapping[str, str] | None, where: str
) -> dict[str, object]:
    """Return the unparsed settings in the chart's values. The arguments are as for `read`."""
    if variables is not None:
        substitution = Substitution(variables)
        for document in documents:
            substitution.fill_object(document, where)
    try:
        return _extract_release_settings(documents)
    except MalformedError as error:
        raise SettingsError([f"{where}: {error}"]) from error
    except SettingsError as error:
        raise SettingsError([f"{where}: {problem}" for problem in error.problems]) from error


def _parse_documents(text: str, where: str) -> list[Raw]:
    try:
        documents = list(yaml_reader.parse_documents(text))
        for document in documents:
            if document.problem:
                raise document.problem
    except TextError as error:
        raise SettingsError([f"{where}:{error.line}: {error}"]) from error
    if not all(isinstance(document.value, dict | None) for document in documents):
        raise SettingsError([f"{where} must contain a YAML map"])
    return [as_map(document.value, where) for document in documents if document.value]


def _extract_release_settings(documents: list[Raw]) -> dict[str, object]:
    found = [
        (document, release, values)
        for document in documents
        for release in _list_releases(document)
        for values in _find_pic_values(release)
    ]
    # Another chart may have a key such as `pangolin` too.
    found = [candidate for candidate in found if _is_pic_release(candidate[1])] or found
    if not found:
        raise SettingsError(["this is no stack file, and it has no values of pic's chart"])
    if len(found) > 1:
        raise SettingsError(
            [f"this has {len(found)} sets of values for pic. Give each its own file"]
        )
    document, release, values = found[0]
    if "sops" in document:
        raise SettingsError(["the values are encrypted with sops. Pass a decrypted copy"])
    if release.elsewhere:
        fields = " and ".join(release.elsewhere)
        raise SettingsError(
            [f"the release also takes values from {fields}. Pass one file with all its values"]
        )
    # The reader of stack files puts no bound on aliases, so the bounded one goes first.
    _parse_documents(get_str(values, "stackFile"), "stackFile")
    return chart_values.derive_settings(values, release.name)


def _list_releases(document: Raw) -> Iterator[_Release]:
    spec = get_map(document, "spec")
    name = get_name(document)
    match get_str(document, "kind"):
        case "":
            is_ours = document.keys() <= chart_values.KEYS or "settings" in document
            yield _Release(document, chart=PROJECT if is_ours else "")
        case "HelmRelease":
            chart = get_map(spec, "chart", "spec")
            yield _Release(
                as_map(spec.get("values"), "spec.values"),
                producers.compute_flux_release_name(document),
                get_str(chart, "chart") or get_str(spec, "chartRef", "name"),
                (
                    *_select_used_fields(spec, "valuesFrom"),
                    *_select_used_fields(chart, "valuesFiles"),
                ),
            )
        case "Application":
            for source in [*get_maps(spec, "sources")] or get_maps(spec, "source"):
                helm = get_map(source, "helm")
                yield _Release(
                    # Argo CD ignores `values` if there is a `valuesObject`.
                    get_map(helm, "valuesObject") or _parse_inline_values(helm, "values"),
                    get_str(helm, "releaseName") or name,
                    get_str(source, "chart"),
                    _select_used_fields(helm, "valueFiles", "parameters", "fileParameters"),
                )
        case "HelmChart":
            values = _parse_inline_values(spec, "valuesContent")
            yield _Release(
                values,
                name,
                get_str(spec, "chart"),
                _select_used_fields(spec, "set", "values", "valuesSecrets"),
            )
        case _:
            return


def _select_used_fields(holder: Raw, *fields: str) -> tuple[str, ...]:
    return tuple(field for field in fields if holder.get(field))


def _parse_inline_values(holder: Raw, field: str) -> Raw:
    documents = _parse_documents(get_str(holder, field), field)
    if len(documents) > 1:
        raise SettingsError([f"{field} has several documents. Remove the ---"])
    return documents[0] if documents else {}


def _find_pic_values(release: _Release) -> list[Raw]:
    """Return the values for pic's chart, which may be a dependency under any alias."""
    values = release.values
    # An umbrella chart may also install Pangolin itself, under the key `pangolin`.
    dependencies = [
        get_map(values, key)
        for key in values
        if key == PROJECT
        or (key not in chart_values.KEYS and get_map(values, key).keys() & _TELLING)
    ]
    if dependencies:
        return dependencies
    if values.keys() & _TELLING or _is_pic_release(release):
        return [values]
    return []


def _is_pic_release(release: _Release) -> bool:
    return release.chart.rpartition("/")[2] == PROJECT
