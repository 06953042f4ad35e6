"""Puts messages that were written for a stack of pic into the terms of `pic.Exposure`. No I/O."""

import re
from typing import get_type_hints

from pic.core import wording
from pic.settings.field import Field
from pic.settings.fields import FIELDS, Settings

_NAMES = {row.key: row.attribute for row in FIELDS}
_DIGEST = r"([0-9a-f]+(?:,[0-9a-f]+)*|\{\})"
_FLAGS = rf"(?:--stack \S+ )?--acknowledge {_DIGEST}"
_PROVIDER = "the kubeconfig and context of the Kubernetes provider"

# In this order: the later ones are the more general.
_PHRASES = (
    (rf"(?:run:? )?PIC_ACKNOWLEDGE={_DIGEST} pulumi up", r'pass acknowledge="\1"'),
    (
        rf"set(\s+(?:> )?`?)PIC_ACKNOWLEDGE={_DIGEST}(`?) in the environment of this check",
        r"add\1--config acknowledge=\2\3 to this check",
    ),
    (rf"((?:deploy with|let them through):(?:[\s>`]|sh)+)pic up {_FLAGS}", r'\1acknowledge="\2"'),
    (rf"runs pic up {_FLAGS}", r'passes acknowledge="\1"'),
    (rf"(?:run:? )?pic up {_FLAGS}", r'pass acknowledge="\1"'),
    (r"run pic init --tunnel-namespace NAMESPACE", 'pass tunnel_namespace="NAMESPACE"'),
    (r"remove its pic:stackId and run pic init", "give it another stack_id"),
    (r"(pic:stackId is not set|another with its name): run pic init", r"\1: set stack_id"),
    (r"run pic init, or | with pic init", ""),
    (r"Run pic init, which writes pic:stackId into the stack file", "Set stack_id"),
    (r"Run pic init, give", "Set register_namespace, give"),
    (r"Run pic up, which deletes the object\. pulumi up does not", "Delete it with kubectl"),
    (r"set it, or PIHOLE_URL|set it, or DEFAULT_TARGET_IP,", "set it"),
    (r"set pic:adoptFrom(?: to \S+ \(docs/state\.md\))?", "destroy that stack first"),
    (r"pic:context and KUBECONFIG|KUBECONFIG and pic:context", _PROVIDER),
    (r"Set KUBECONFIG, or pic:context to one of its contexts", f"Set {_PROVIDER}"),
    (r"pic:(context|kubeconfig)\b", r"the \1 of the Kubernetes provider"),
    (r", or (?:use|run) pic up(?:, which keeps to one cluster)?", ""),
    (r"run pic up, or pulumi up --run-program", "run pulumi up"),
    (r"so this run leaves it: pic up deletes it", "so pic leaves it: delete it with kubectl"),
    (
        r"and only pic up moves the hosts: .*",
        "and a component cannot move hosts between them: keep one of the two",
    ),
    (r"\bpic up\b(?: --full)?", "pulumi up"),
    (r"\bpic destroy\b", "pulumi destroy"),
)
_KEYS = {row.attribute: row.key for row in FIELDS}
_KEYS |= {"depends_on": "dependsOn", "resource_prefix": "resourcePrefix"}
# What only Python's `pic.Exposure` would take.
_OF_PYTHON = (
    (r'\b(acknowledge|tunnel_namespace|aliases)=(?=["\[])', r"\1: "),
    (r"opts=pulumi\.ResourceOptions\(providers=\[provider\]\)", "it in the option providers"),
    (r"opts=pulumi\.ResourceOptions\(\w+=…\)", "it among the options of the resource"),
    (r"or the Chart, ConfigFile or ConfigGroup that", "or the output resources of the chart that"),
    (r"pass pulumi\.Output\.unsecret\(…\)", "pass it without the mark as a secret"),
    # The package learns of a program's components one by one.
    (r"(?<=add this one in the next\.)$", "\nTo keep both, add that component to dependsOn."),
)


def for_package(text: str) -> str:
    """Return a message in the terms of the package, whose arguments are in camel case."""
    text = reworded(text)
    for pattern, replacement in _OF_PYTHON:
        text = re.sub(pattern, replacement, text)
    return re.sub(r"(?<!unknown argument )\b\w+", lambda it: _KEYS.get(it[0], it[0]), text)


def described(field: Field) -> str:
    """Return the description of a setting as an argument, with the values that it allows."""
    # A program with the component never runs pic init.
    text = reworded(wording.render(field.description).removesuffix(" pic init sets it."))
    is_plain = get_type_hints(Settings)[field.attribute] in (bool, int, int | None)
    return text if is_plain else f"{text} Allowed: {field.allowed}."


def reworded(text: str) -> str:
    """Return a message with arguments for settings, and remedies that work for a component."""
    for pattern, replacement in _PHRASES:
        text = re.sub(pattern, replacement, text)
    return re.sub(r"\bpic:(\w+)", lambda it: _NAMES.get(it[1], it[0]), text)
