"""Words advice for a user of `pic.Exposure`, who has arguments in place of a stack file."""

from pic.core import wording
from pic.core.remedies import Adopt, Approve, Init, Remedy

# The settings that a component takes from its Kubernetes provider.
OF_PROVIDER = ("kubeconfig", "context")


class ComponentRenderer(wording.Renderer):
    """Advises the author of a Python program."""

    is_component = True

    def argument(self, key: str) -> str:
        """Return the name of an argument or of a resource option, given in camel case."""
        return "".join(f"_{it.lower()}" if it.isupper() else it for it in key)

    def assignment(self, key: str, value: str) -> str:
        """Return an argument with its value, as a program has it."""
        return f"{self.argument(key)}={value}"

    def setting(self, key: str) -> str:
        """Return the argument that takes a setting."""
        if key in OF_PROVIDER:
            return f"the {key} of the Kubernetes provider"
        return self.argument(key)

    def command(self, verb: str, arguments: str = "") -> str:
        """Return a command line. Only Pulumi deploys a component, and it lacks pic's flags."""
        if verb in ("up", "destroy"):
            return f"pulumi {verb}"
        return super().command(verb, arguments)

    def approval(self, digest: str) -> str:
        """Return the argument that approves a digest."""
        return self.assignment("acknowledge", f'"{digest}"')

    def how_to_approve(self, digest: str) -> str:
        """Return a whole clause, since the argument alone would look like a line for a shell."""
        return self.step(Approve(digest))

    def passing_check(self, digest: str, quote: wording.Quote = str) -> str:
        """Return the flag, since a component takes no setting from the environment."""
        return f"add {quote(f'--config acknowledge={digest}')} to this check"

    def step(self, remedy: Remedy) -> str:
        """Return a remedy as an imperative clause."""
        match remedy:
            case Approve(digest):
                return f"pass {self.approval(digest)}"
            case Init(key):
                return f"set {self.setting(key)}"
            case Adopt():
                return "destroy that stack first"
            case _:
                return super().step(remedy)

    def pass_option(self, key: str, value: str = "…") -> str:
        """Return how to pass one of Pulumi's resource options."""
        return f"pass opts=pulumi.ResourceOptions({self.assignment(key, value)})"

    def pass_in_clear(self) -> str:
        """Return how to pass a secret as a plain value."""
        return "pass pulumi.Output.unsecret(…)"

    def group(self) -> str:
        """Return what `ingresses` takes for the objects of a chart."""
        return "the Chart, ConfigFile or ConfigGroup"


class Package(ComponentRenderer):
    """Advises the author of a program in any language, so it shows no Python."""

    def argument(self, key: str) -> str:
        """Return the name as the schema has it."""
        return key

    def assignment(self, key: str, value: str) -> str:
        """Return an argument with its value, as in YAML or TypeScript."""
        return f"{key}: {value}"

    def pass_option(self, key: str, value: str = "…") -> str:  # noqa: ARG002
        """Return how to pass one of Pulumi's resource options."""
        return f"pass it in the resource option {key}"

    def pass_in_clear(self) -> str:
        """Return how to pass a secret as a plain value."""
        return "pass it without the mark as a secret"

    def group(self) -> str:
        """Return what `ingresses` takes for the objects of a chart."""
        return "the output resources of the chart"


def current() -> ComponentRenderer:
    """Return the renderer of the package if that is chosen, and otherwise the one for Python."""
    chosen = wording.current()
    return chosen if isinstance(chosen, ComponentRenderer) else ComponentRenderer()


def argument(key: str) -> str:
    """Return the name of an argument or of a resource option, such as `depends_on`."""
    return current().argument(key)
