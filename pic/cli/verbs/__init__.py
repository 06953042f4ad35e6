"""Implements the verbs of the command line, one module each; `pic.cli.main` loads one of them."""

from collections.abc import Mapping

# The line of each verb in `pic --help`, under the title of its group. The module of a verb has its
# name.
GROUPS: Mapping[str, Mapping[str, str]] = {
    "daily work": {
        "diff": "show what a deployment would change",
        "up": "deploy the changes; at a terminal, ask first",
        "status": "list the hosts, and show whether each is ready",
        "explain": "say why a host or an Ingress is exposed, or why not",
        "acknowledge": "approve a change that the watcher in the cluster holds",
        "plan": "show the desired state that follows from the Ingresses",
        "preview": "show the changes as diff does, and let Pulumi confirm them",
    },
    "setting up": {
        "import": "list all that Pangolin has, and propose how it can move to pic",
        "init": "create a project, and a stack for the current cluster",
        "site": "create a site in Pangolin, and print the manifest of its newt",
        "doctor": "check the tools, the cluster, the targets and the state backend",
        "admission": "print an admission policy that rejects invalid Ingresses",
        "completion": "print the completion script for a shell",
        "help": "show a page of the manual, or list the pages",
        "version": "print the version of pic",
    },
    "inspecting a stack": {
        "history": "show who exposed, changed and removed hosts, and when",
        "drift": "show what was changed by hand since the last deployment",
        "page": "write an HTML page that lists every host",
    },
    "automation": {
        "watch": "keep running, and deploy every change",
        "snapshot": "save the cluster to a file, for reviews without credentials",
        "comment": "post the report of a review on a pull request",
    },
    "removing a stack": {
        "destroy": "delete everything that the stack owns, after your approval",
    },
}
SUMMARIES: Mapping[str, str] = {
    name: summary for group in GROUPS.values() for name, summary in group.items()
}
