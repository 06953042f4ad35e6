"""Formats advice for a user of `pic.Exposure`, who has arguments in place of a stack file."""

import os

from pic.core import command_name, wording
from pic.core.remedies import Adopt, Approve, Init, Remedy

# The settings that a component takes from its Kubernetes provider.
OF_PROVIDER = ("kubeconfig", "context")


class ComponentRenderer(wording.Renderer):
    """Advises the author of a Python program."""

    is_component = True

    def format_argument(self, key: str) -> str:
        """Return the name of an argument or of a resource option, given in camel case."""
        return "".join(f"_{char.lower()}" if char.isupper() else char for char in key)

    def format_assignment(self, key: str, value: str) -> str:
        """Return an argument with its value, as a program has it."""
        return f"{self.format_argument(key)}={value}"

    def name_setting(self, key: str) -> str:
        """Return the argument that takes a setting."""
        if key in OF_PROVIDER:
            return f"the {key} of the Kubernetes provider"
        return self.format_argument(key)

    def format_command(self, verb: str, arguments: str = "") -> str:
        """Return a command line. Only Pulumi deploys a component, and it lacks pic's flags."""
        if verb in ("up", "destroy"):
            return f"pulumi {verb}"
        return super().format_command(verb, arguments)

    def format_approval(self, digest: str) -> str:
        """Return the argument that approves a digest."""
        return self.format_assignment("acknowledge", f'"{digest}"')

    def advise_approval(self, digest: str) -> str:
        """Return a whole clause, since the argument alone would look like a line for a shell."""
        return self.advise(Approve(digest))

    def advise_passing_check(self, digest: str, quote: wording.Quote = str) -> str:
        """Return the flag, since a component takes no setting from the environment."""
        return f"add {quote(f'--config acknowledge={digest}')} to this check"

    def advise(self, remedy: Remedy) -> str:
        """Return a remedy as an imperative clause."""
        match remedy:
            case Approve(digest):
                return f"pass {self.format_approval(digest)}"
            case Init(key):
                return f"set {self.name_setting(key)}"
            case Adopt():
                return "destroy that stack first"
            case _:
                return super().advise(remedy)

    def advise_option(self, key: str, value: str = "…") -> str:
        """Return how to pass one of Pulumi's resource options."""
        return f"pass opts=pulumi.ResourceOptions({self.format_assignment(key, value)})"

    def advise_plain_value(self) -> str:
        """Return how to pass a secret as a plain value."""
        return "pass pulumi.Output.unsecret(…)"

    def describe_chart_objects(self) -> str:
        """Describe the value that `ingresses` takes for the objects of a chart."""
        return "the Chart, ConfigFile or ConfigGroup"


class Package(ComponentRenderer):
    """Advises the author of a program in any language, so it shows no Python."""

    def format_argument(self, key: str) -> str:
        """Return the name as the schema has it."""
        return key

    def format_assignment(self, key: str, value: str) -> str:
        """Return an argument with its value, as in YAML or TypeScript."""
        return f"{key}: {value}"

    def advise_option(self, key: str, value: str = "…") -> str:  # noqa: ARG002
        """Return how to pass one of Pulumi's resource options."""
        return f"pass it in the resource option {key}"

    def advise_plain_value(self) -> str:
        """Return how to pass a secret as a plain value."""
        return "pass it without the mark as a secret"

    def describe_chart_objects(self) -> str:
        """Describe the value that `ingresses` takes for the objects of a chart."""
        return "the output resources of the chart"


def get_renderer() -> ComponentRenderer:
    """Return the renderer of the package if that is chosen, and otherwise the one for Python."""
    chosen = wording.get_renderer()
    if isinstance(chosen, ComponentRenderer):
        return chosen
    return ComponentRenderer(program=command_name.find_command_under_pulumi(os.environ))


def format_argument(key: str) -> str:
    """Return the name of an argument or of a resource option, such as `depends_on`."""
    return get_renderer().format_argument(key)
