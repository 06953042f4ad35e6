"""Puts messages that were written for a stack of pic into the terms of `pic.Exposure`. No I/O."""

import re

from pic.settings.fields import FIELDS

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


def reworded(text: str) -> str:
    """Return a message with arguments for settings, and remedies that work for a component."""
    for pattern, replacement in _PHRASES:
        text = re.sub(pattern, replacement, text)
    return re.sub(r"\bpic:(\w+)", lambda it: _NAMES.get(it[1], it[0]), text)
