"""Prints the text of a release's draft, which tells a newcomer how to install that release."""

import os
import sys
from collections.abc import Mapping

from dev.releasing.release import CONSTRAINTS, parse_tag, spell_for_python

# GitHub breaks the line wherever this text does, so each paragraph is one line in the result.
_TEXT = """\
pic puts Kubernetes applications on the internet through \
[Pangolin](https://github.com/fosrl/pangolin), a self-hosted reverse proxy that reaches your \
cluster through a tunnel. It reads your Ingresses, and uses Pulumi to create, update and delete \
one resource in Pangolin for each host.

## Install the command

You need [Python 3.15 and uv]({files}/docs/install.md#python-and-uv). Download `{wheel}` and \
`{constraints}` from *Assets* below, and run this in their folder:

```sh
uv tool install --force --python 3.15 ./{wheel} --constraints {constraints}
export PATH=~/.local/bin:$PATH
pic --version
```

To deploy, you also need [the Pulumi CLI]({files}/docs/install.md#the-pulumi-cli). To try pic \
without a cluster or Pangolin, clone the repository, and take the \
[tutorial]({files}/docs/tutorial.md).

## Or run pic in your cluster

Put [your API key]({files}/docs/pangolin-api.md) into the variable `PANGOLIN_API_KEY`. Write your \
own Pangolin's URLs and organisation in place of the examples, as \
[Install with Helm]({files}/docs/install-with-helm.md) explains.

```sh
kubectl create namespace pic
printf %s "$PANGOLIN_API_KEY" | kubectl -n pic create secret generic pic-pangolin \
--from-file=key=/dev/stdin
helm install pic oci://{charts}/pic --version {version} --namespace pic --wait \\
  --set pangolin.url=https://pangolin.example.com \\
  --set pangolin.org=acme \\
  --set settings.autoApprove=explicit
```

## Next steps

If pic is new to you, begin with the [README]({files}/README.md). If you upgrade, the \
[changelog]({files}/CHANGELOG.md) says what is new, and what you must do.
"""


def render_text(environment: Mapping[str, str]) -> str:
    """Return the draft's Markdown, with the names that the workflow's variables give."""
    version = parse_tag(environment["GITHUB_REF"])
    repository = f"{environment['GITHUB_SERVER_URL']}/{environment['GITHUB_REPOSITORY']}"
    return _TEXT.format(
        wheel=f"pangolin_ingress_controller-{spell_for_python(version)}-py3-none-any.whl",
        constraints=CONSTRAINTS,
        charts=environment["CHARTS"],
        version=version,
        files=f"{repository}/blob/v{version}",
    )


if __name__ == "__main__":
    sys.stdout.write(render_text(os.environ))
