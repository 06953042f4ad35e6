"""Knows where the subject of a topic of `pic help` is, if no page has that name.

Released messages and alerts name most of them, and runbooks quote them. A section that has moved
to another page under the same heading needs no entry, because `pic help` finds it there.
"""

from collections.abc import Mapping

from pic.cli.manual import help_pages

# The words that a reader is likely to try for a page.
SHORT_NAMES: Mapping[str, str] = {
    "approve": "held-changes",
    "gateway": "gateway-api",
    "helm": "install-with-helm",
    "holds": "held-changes",
    "migrate": "migrating",
    "pangolinresource": "operator",
    "pangolinresources": "operator",
    "review": "review-a-pull-request",
    "schedule": "run-on-a-schedule",
    "uninstall": "upgrading",
    "upgrade": "upgrading",
}
MOVED: Mapping[str, str] = {
    "access#how-requests-are-forwarded": "routing#paths",
    "access#what-needs-an-acknowledgement": "approvals",
    "add-a-login": "access#add-a-login",
    "add-a-password": "access#add-a-password",
    "admission": "shared-clusters#admission",
    "adoption": "operator#from-the-go-controller",
    "approve-a-held-change": "held-changes",
    "architecture#the-operator": "architecture#targets",
    "argo-cd-and-flux": "deploying#argo-cd-and-flux",
    "automation": "pulumi-up#deploy-from-python-with-the-automation-api",
    "backends": "state",
    "capabilities": "operator#what-works",
    "commands#destroying-a-stack": "upgrading#remove-pic",
    "commands#plain-pulumi": "pulumi-up#flags-that-pulumi-needs",
    "compatibility": "upgrading#what-stays-compatible",
    "deploying#a-kubeconfig-for-a-pipeline": "run-on-a-schedule#the-jobs-account",
    "deploying#accounts-and-roles": "permissions",
    "deploying#helm": "deploying#with-helm",
    "deploying#resources": "performance#memory",
    "deploying#uninstall": "upgrading#remove-pic",
    "expose-an-application": "tutorial#5-expose-the-web-server",
    "gateway-api#which-rule-kept-my-route-out": "gateway-api#set-up",
    "held-changes#names-that-pic-depends-on": "shared-clusters#names-that-pic-depends-on",
    "httproute-conformance": "gateway-api#straight-to-the-services",
    "httproute-reference": "gateway-api#straight-to-the-services",
    "ingress-to-gateway-api": "gateway-api#from-ingress-to-gateway-api",
    "large-stacks": "performance#large-stacks",
    "logs": "monitoring#logs",
    "lost-state": "state#a-lost-state",
    "migration-to-pangolin-api": "operator#from-the-operator-to-the-integration-api",
    "monitoring#held-changes": "held-changes#approve",
    "moving-a-stack": "state#moving-a-stack",
    "moving-from-another-controller": "migrating#from-another-controller",
    "open-a-port": "routing#open-a-port",
    "operating": "commands",
    "operating#held-changes": "held-changes",
    "page": "commands#the-exposure-page",
    "pangolin-api#actions-of-the-api-key": "pangolin-api#create-an-api-key",
    "pangolin-api#set-up": "pangolin-api",
    "pangolin-api#take-over-a-resource": "migrating#take-over-a-host",
    "pihole#stacks-with-the-same-id": "pihole#which-records-belong-to-pic",
    "pipeline-secrets": "pipelines#secrets",
    "pipelines#accounts": "run-on-a-schedule#the-jobs-account",
    "ports": "routing#open-a-port",
    "promises": "safety",
    "pulumi-operator#alerts": "monitoring#alerts",
    "releasing": "upgrading#what-stays-compatible",
    "reviewing": "review-a-pull-request",
    "reviewing#argo-cd-flux-and-other-tools": (
        "review-a-pull-request#helm-kustomize-argo-cd-and-flux"
    ),
    "route-kept-out": "gateway-api#set-up",
    "runners": "run-on-a-schedule#runners",
    "safety#admission": "shared-clusters#admission",
    "safety#held-changes": "held-changes",
    "safety#moving-a-host-to-another-namespace": "shared-clusters#move-a-host-to-another-namespace",
    "safety#several-stacks": "shared-clusters#who-owns-a-host",
    "take-over-a-host": "migrating#take-over-a-host",
    "tutorial-operator": "operator#try-it",
    "ways-to-run": "concepts#ways-to-run",
}


def resolve_topic(asked: str) -> str | None:
    """Return today's `PAGE` or `PAGE#SECTION` for a topic; None if the manual has no such place."""
    pages = help_pages.find_pages()
    redirects = {**MOVED, **SHORT_NAMES}
    name, _, section = redirects.get(asked, asked).partition("#")
    page = redirects.get(name, name).partition("#")[0]
    if page not in pages:
        return None
    if not section:
        return page
    if help_pages.has_anchor(pages[page], section):
        return f"{page}#{section}"
    others = [other for other, path in pages.items() if help_pages.has_anchor(path, section)]
    if len(others) == 1:
        return f"{others[0]}#{section}"  # The section has moved to that page.
    return None
