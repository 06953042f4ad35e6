"""Writes the pipelines of a stack for `pic init --ci`. It never overwrites a file.

The files of deploy/ci call a copy of the action or component in the project, which installs what
requirements.txt names. Where the forge can fetch pic's own repository, they call that instead.
"""

import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from pic.cli import shipped
from pic.core import origin, wording
from pic.core.errors import SettingsError

_WORKFLOWS, _PIPELINE, _MAIN = ".github/workflows", "pic.gitlab-ci.yml", ".gitlab-ci.yml"
_SCRIPTS = ("deploy/ci/install.sh", "deploy/ci/job.py", "deploy/backends.txt")
# The folder of the copy, and its files.
_COPIES = {
    "github": (".github/actions/pic", ("action.yml", *_SCRIPTS)),
    "gitlab": (".gitlab/pic", ("templates/pic.yml", *_SCRIPTS)),
}
FORGES = tuple(_COPIES)
_ON_GITHUB = re.compile(r"(?:https://|ssh://git@)github\.com/([\w.-]+/[\w.-]+?)(?:\.git)?/?")
_REQUIREMENT = re.compile(r"^[^#\n]*pangolin.ingress.controller.*", re.IGNORECASE | re.MULTILINE)
_ONLY_PIC = re.compile(r"include:\s*(?:- local: pic[\w.-]*\.gitlab-ci\.yml\s*)*")
_STACK = re.compile(r"""^ +stack: ["']?([\w.-]+)""", re.MULTILINE)


def write(root: Path, stack: str, forge: str) -> Iterator[str]:
    """Write the pipelines of a stack; yield a line for each file, then what is left to do.

    Raises:
        SettingsError: A file cannot be read or written.
    """
    try:
        yield from _write(root, stack, forge)
    except OSError as error:
        problem = (
            f"{error.filename}: {error.strerror}. Correct that, and run {wording.for_stack('init')}"
            " again"
        )
        raise SettingsError([problem]) from error


def _write(root: Path, stack: str, forge: str) -> Iterator[str]:
    organization, _, name = stack.rpartition("/")
    pin, is_second = _pin(), _is_second(root, name, forge)
    files = (_github if forge == "github" else _gitlab)(name if is_second else "", pin)
    inputs = rf'\1stack: "{name}"' + (
        rf'\n\1organization: "{organization}"' if organization else ""
    )
    is_new = not all(os.path.lexists(root / path) for path in files)
    for path, text in files.items():
        grouped = re.sub(r"(group: pic-\w+)-prod", rf"\1-{name}", text)
        yield _create(root, path, re.sub(r'( +)stack: "prod"', inputs, grouped))
    if forge == "gitlab":
        yield from _include(root, next(iter(files)))
    if is_new:
        yield from _source(root, forge, pin)
    yield _secrets(forge, name if is_second else "")
    yield (
        f"For the next steps, see {wording.command('help')} pipelines and"
        f" {wording.command('help')} pipelines#secrets"
    )


def _secrets(forge: str, second: str) -> str:
    others = (
        "the credentials of the state backend, and PANGOLIN_API_KEY or PIHOLE_PASSWORD if a target"
        " needs it"
    )
    if forge == "github":
        own = f". For this stack, all their names end with {_ending(second)}" if second else ""
        names = "KUBECONFIG_READ and KUBECONFIG_WRITE"
        return f"Before you merge, store the secrets {names}, {others}{own}"
    prefix = f"pic-{second}" if second else "pic"
    return (
        f"Before you merge, store in the environments {prefix}-read and {prefix}-write the file"
        f" variable KUBECONFIG, {others}. Store PIC_COMMENT_TOKEN in pic-comment and {prefix}-write"
    )


def _pin() -> tuple[str, str] | None:
    """Return the repository on github.com and the commit of this pic."""
    found = origin.origin()
    match = _ON_GITHUB.fullmatch(found.url)
    return (match[1], found.commit) if match and found.commit and not found.subdirectory else None


def _is_second(root: Path, stack: str, forge: str) -> bool:
    """Say whether the files need the stack in their names, because another stack came first."""
    if forge == "github":
        plain = [root / _WORKFLOWS / source.name for source in _workflows()]
    else:
        plain = [root / _PIPELINE]
    if any((path.parent / _named(path.name, stack)).exists() for path in plain):
        return True
    stacks = {it for path in plain for it in _STACK.findall(_text(path))}
    return bool(stacks) and stack not in stacks


def _workflows() -> list[Path]:
    return sorted((shipped.ROOT / "deploy/ci/github").glob("*.yml"))


def _named(file: str, second: str) -> str:
    return file.replace(".", f"-{second}.", 1) if second else file


def _ending(stack: str) -> str:
    return "_" + re.sub(r"\W", "_", stack).upper()


def _github(second: str, pin: tuple[str, str] | None) -> Mapping[str, str]:
    files = {}
    for source in _workflows():
        text = _text(source)
        if pin:
            text = text.replace("./.github/actions/pic", f"{'@'.join(pin)} # a commit of pic")
        if second:
            # Not every plan has environments, so only its name keeps a secret to one stack.
            text = re.sub(r"(\{\{ (?:secrets|vars)\.\w+)", rf"\1{_ending(second)}", text)
            text = re.sub(r'(?m)((?:^name: |workflows: \[")pic \w+)', rf"\1 {second}", text)
            text = re.sub(r"\b(pic-[a-z]+)\.yml", rf"\1-{second}.yml", text)
        files[f"{_WORKFLOWS}/{_named(source.name, second)}"] = text
    return files


def _gitlab(second: str, pin: tuple[str, str] | None) -> Mapping[str, str]:
    text = _text(shipped.ROOT / "deploy/ci/gitlab" / _PIPELINE)
    if pin:
        repository, commit = pin
        text = text.replace(
            "local: .gitlab/pic/templates/pic.yml\n    inputs:\n",
            f"remote: https://raw.githubusercontent.com/{repository}/{commit}/templates/pic.yml\n"
            f"    inputs:\n      repository: https://github.com/{repository}\n"
            f'      commit: "{commit}" # a commit of pic\n',
        )
    if second:
        text = re.sub(r"pic-(read|write)\b", rf"pic-{second}-\1", text)
        text += f"      environment: pic-{second}\n"
    return {_named(_PIPELINE, second): text}


def _include(root: Path, file: str) -> Iterator[str]:
    if not os.path.lexists(root / _MAIN):
        yield _create(root, _MAIN, f"include:\n  - local: {file}\n")
    elif file not in _text(root / _MAIN):
        yield f"Add `- local: {file}` to the list `include` of {_MAIN}"
        if not _ONLY_PIC.fullmatch(_text(root / _MAIN)):
            yield (
                f"First give your own jobs there the rules of {wording.command('help')} pipelines."
                " Without rules, a merge request that pic reviews can be merged although they"
                " fail, and each schedule of pic runs them too"
            )


def _source(root: Path, forge: str, pin: tuple[str, str] | None) -> Iterator[str]:
    """Give the jobs a way to install pic, and say which."""
    if pin:
        yield (
            f"The jobs run commit {pin[1][:12]} of github.com/{pin[0]}. Push that commit, and"
            " make sure that the jobs can read it"
        )
        return
    folder, names = _COPIES[forge]
    for name in names:
        yield _create(root, f"{folder}/{name}", (shipped.ROOT / name).read_text(encoding="utf-8"))
    line = _REQUIREMENT.search(_text(root / "requirements.txt"))
    if (root / "pic/__main__.py").exists():
        yield "The jobs run the pic in this folder"
    elif line and not re.search(r"file://|ssh://", line[0]):
        yield "The jobs install the pic that requirements.txt names"
    else:
        yield (
            "The jobs cannot install pic yet. Give requirements.txt an address that they can"
            f" reach, in the line `{origin.DISTRIBUTION} @ git+https://HOST/PATH@COMMIT`"
        )


def _text(path: Path) -> str:
    return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""


def _create(root: Path, name: str, text: str) -> str:
    path = root / name
    if os.path.lexists(path):
        return f"kept {name}, which exists already"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return f"wrote {name}"
