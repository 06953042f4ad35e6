"""Groups the declarations of a target with the provider and the hooks that register them."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

import pulumi

from pic.engine.declare.hooks import Bindings
from pic.targets.base.interface import Declaration, Declarations


@dataclass(frozen=True, slots=True)
class ResourcePlace:
    """Where in a stack resources go. By default that is a stack of pic's own.

    Attributes:
        parent: A component; None for the stack.
        prefix: Comes before each name.
        inputs: More inputs of the providers, by package.
        version: The version of pic's own plugins; empty if Pulumi.yaml names them.
    """

    parent: pulumi.Resource | None = None
    prefix: str = ""
    inputs: Mapping[str, Mapping[str, object]] = field(default_factory=dict, repr=False)
    version: str = ""


STACK = ResourcePlace()


@dataclass(frozen=True, slots=True)
class Batch:
    """The declarations of one target, with the provider and the hooks of its resources.

    Attributes:
        hooks: The hooks with Events, by True, and those without, by False.
        silent: The resources whose changes are no Events, by name.
    """

    declarations: Declarations
    provider: pulumi.ProviderResource
    hooks: Mapping[bool, Bindings]
    silent: frozenset[str] = frozenset()
    place: ResourcePlace = STACK

    def get_hook_binding(self, declaration: Declaration) -> pulumi.ResourceHookBinding:
        """Return the hooks of a resource. Resources with the same hooks have the same object."""
        bindings = self.hooks[declaration.name not in self.silent]
        if declaration.adopting:
            return bindings.adopting
        return bindings.replacing if declaration.creates_first else bindings.usual

    def select_by_name(self, has: Callable[[str], bool]) -> Batch:
        """Return a batch of the resources with a name that fulfils a condition."""
        selected = [
            declaration for declaration in self.declarations.resources if has(declaration.name)
        ]
        return replace(self, declarations=replace(self.declarations, resources=selected))
