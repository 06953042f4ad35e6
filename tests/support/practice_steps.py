"""Commands that the tests type in the practice environment, and that no page shows."""

from tests.support.typed_pages import Command

# The reader of docs/pulumi-up.md has these two Ingresses.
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
