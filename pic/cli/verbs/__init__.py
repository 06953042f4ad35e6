"""Implements the verbs of the command line, one module each; `pic.cli.main` loads one of them."""

from collections.abc import Mapping

DAILY = "daily work"
# The summary of each verb, under the title of its group. `pic --help` shows the summaries of the
# daily verbs, and only the names of the others. The module of a verb has its name.
GROUPS: Mapping[str, Mapping[str, str]] = {
    DAILY: {
        "init": "create a project, and a stack for the current cluster",
        "diff": "show what a deployment would change",
        "up": "deploy the changes; at a terminal, ask first",
        "status": "list the hosts, and show whether each is ready",
        "explain": "say why a host or an Ingress is exposed, or why not",
        "acknowledge": "approve a change that the watcher in the cluster holds",
        "doctor": "check the tools, the cluster, the targets and the state backend",
        "destroy": "delete everything that the stack owns, after your approval",
    },
    "inspect": {
        "plan": "show the desired state that follows from the Ingresses",
        "preview": "show the changes as diff does, and let Pulumi confirm them",
        "drift": "show what was changed by hand since the last deployment",
        "history": "show who exposed, changed and removed hosts, and when",
        "page": "write an HTML page that lists every host",
    },
    "set up": {
        "import": "list all that Pangolin has, and propose how it can move to pic",
        "site": "create a site in Pangolin, and print the manifest of its newt",
        "admission": "print an admission policy that rejects invalid Ingresses",
        "completion": "print the completion script for a shell",
    },
    "automate": {
        "watch": "keep running, and deploy every change",
        "snapshot": "save the cluster to a file, for reviews without credentials",
        "comment": "post the report of a review on a pull request",
    },
    "about pic": {
        "help": "show a page of the manual, or list the pages",
        "version": "print the version of pic",
    },
}
SUMMARIES: Mapping[str, str] = {
    name: summary for group in GROUPS.values() for name, summary in group.items()
}
# Only pic's chart, manifests, workflows and watcher pass these flags, so help and completion leave
# them out. A flag that the manual or a message tells users to type does not belong here.
HIDDEN_FLAGS: Mapping[str, tuple[str, ...]] = {
    "init": ("--from-chart",),
    "up": ("--log-only",),
    "status": ("--publish",),
    "page": ("--quick",),
    "watch": ("--page-listen",),
    "comment": ("--report",),
}
