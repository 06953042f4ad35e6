"""Explains one annotation or one setting, from its declaration."""

import re
from collections.abc import Mapping, Sequence

from pic.cli.manual import help_pages
from pic.cli.manual.help_tables import wrap_paragraph
from pic.core import wording
from pic.planning.sources.annotations import Key

_POINTER = re.compile(r" See ([a-z-]+)\.md(#[\w-]+)?\.")


def format_annotation(prefix: str, key: Key) -> str:
    """Return the text for an annotation."""
    name = prefix + key.name
    facts = {"Effect": key.meaning, "Values": key.values, "If it is invalid": key.unreadable}
    paragraphs = [f"# {name} (annotation)", _format_facts(facts)]
    return "\n\n".join([*paragraphs, _refer_to_sections("annotations", name)])


def format_setting(row: Sequence[str]) -> str:
    """Return the text for a row of `build_settings_table`."""
    key, allowed, default, variables, description = row
    name = f"pic:{key}"
    guides = [page + anchor for page, anchor in _POINTER.findall(description)]
    description = _POINTER.sub("", description)
    facts = {"Values": allowed, "Default": default, "Environment variable": variables}
    paragraphs = [f"# {name} (setting)", wrap_paragraph(description), _format_facts(facts)]
    return "\n\n".join([*paragraphs, _refer_to_sections("settings", name, *guides)])


def _format_facts(facts: Mapping[str, str]) -> str:
    return "\n".join(wrap_paragraph(f"{label}: {fact}") for label, fact in facts.items() if fact)


def _refer_to_sections(page: str, key: str, *guides: str) -> str:
    topics = [*guides, help_pages.find_section_of_row(page, key)]
    return "See also:\n" + "".join(
        f"  {wording.format_command('help')} {topic}\n" for topic in topics
    )
