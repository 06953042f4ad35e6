"""Commands that the tests type in the practice environment, and that the manual leaves out."""

import shlex

from tests.support.typed_pages import Command

# The readers of the README and of docs/pulumi-up.md have these two Ingresses.
BEFORE_PULUMI_UP = (
    Command('cd "$(mktemp -d)" && kubectl create namespace apps'),
    *(
        Command(
            f"kubectl -n apps create service clusterip {name} --tcp=80 &&"
            f" kubectl -n apps create ingress {name} --class pangolin"
            f" --rule '{name}.example.com/*={name}:80'"
        )
        for name in ("shop", "wiki")
    ),
    Command("kubectl -n apps annotate ingress wiki pangolin.ingress.k8s.io/sso=true"),
)

# The reader of the README goes to a repository with manifests. A branch there adds a login.
# A job cannot install pic from a local git URL, so `pic init` has to write such a file again.
INTO_README_REPOSITORY = (
    Command("if grep -q git+file requirements.txt; then rm requirements.txt; fi"),
    Command('cd "$(mktemp -d)" && git init --quiet && mkdir deploy'),
    Command("kubectl -n apps get ingress shop --output yaml > deploy/shop.yaml"),
    Command('git add deploy && git commit --quiet --message "Add the shop"'),
    Command("git update-ref refs/remotes/origin/main HEAD"),
    Command(
        "kubectl annotate --local --filename deploy/shop.yaml --output yaml"
        " pangolin.ingress.k8s.io/sso-roles=Member > edited && mv edited deploy/shop.yaml"
    ),
)

_PRINT_LOGINS = """import json, sys
for row in json.load(sys.stdin)["data"]["resources"]:
    print(row["fullDomain"], "login" if row["sso"] else "public")"""


def ask_pangolin(*shown):
    """Return a command that lists the hosts without pic, and that must print these lines."""
    return Command(
        """printf 'Authorization: Bearer %s' "$PANGOLIN_API_KEY" | curl --silent --noproxy '*'"""
        ' --header @- "$PANGOLIN_URL/api/v1/integration/org/$PANGOLIN_ORG/resources"'
        f" | python3 -c {shlex.quote(_PRINT_LOGINS)}",
        shown,
    )


# The reader of docs/run-on-a-schedule.md moves that project into a repository with other things.
# A job cannot install pic from a local git URL, so `pic init` has to write such a file again.
INTO_REPOSITORY = Command(
    "cd .. && git init --quiet && echo flask > requirements.txt && mkdir infra &&"
    " mv hosts infra/pic && cd infra/pic && pulumi stack select prod &&"
    " if grep -q git+file requirements.txt; then rm requirements.txt; fi"
)

# The reader of docs/review-a-pull-request.md has deleted a login on a branch.
BEFORE_REVIEW = (
    Command('cd "$(mktemp -d)" && git init --quiet && mkdir deploy'),
    Command(
        "kubectl -n default create ingress wiki --class pangolin"
        " --rule 'wiki.example.com/*=wiki:80' --annotation pangolin.ingress.k8s.io/sso=true"
        " --dry-run=client --output yaml > deploy/wiki.yaml"
    ),
    Command('git add deploy && git commit --quiet --message "Add the wiki"'),
    Command("git update-ref refs/remotes/origin/main HEAD && sed -i /sso/d deploy/wiki.yaml"),
)

# The reader of docs/migrating.md has made this resource in Pangolin's dashboard.
BEFORE_IMPORT = Command("create_by_hand legacy.example.com")

# These start in the checkout. No operator runs, so the second marks the tunnel as ready.
WITH_OPERATOR = (
    Command(
        "kubectl apply -f dev/examples/01-one-host",
        shown=("ingress.networking.k8s.io/hello created",),
    ),
    Command("kubectl apply --server-side --subresource status -f dev/demos/tutorial-status.yaml"),
    Command('cd "$(mktemp -d)"'),
    Command("pic init --tunnel-namespace one-host --tenants many", shown=("wrote Pulumi.yaml",)),
    Command(
        "pic up --yes",
        shown=("Changes", "+ hello.example.com PUBLIC Ingress one-host/hello", "/ → hello:80"),
    ),
    Command(
        "kubectl -n one-host get pangolinresources -o name",
        shown=("pangolinresource.tunnel.pangolin.io/pic-one-host-hello-eb3bb102",),
    ),
)
