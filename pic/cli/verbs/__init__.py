"""Implements the verbs of the command line, one module each; `pic.cli.main` loads one of them."""

from collections.abc import Mapping

# The line of each verb in `pic --help`, under the title of its group. The module of a verb has its
# name.
GROUPS: Mapping[str, Mapping[str, str]] = {
    "daily work": {
        "diff": "show what a deployment would change; read-only, needs no Pulumi",
        "up": "deploy: create, change and delete what differs; asks only at a terminal",
        "status": "show what the Pangolin operator reports on each host; read-only",
        "explain": "say why a host or an Ingress is exposed, or why not; read-only",
        "plan": "print what should exist for the Ingresses; read-only, needs no Pulumi",
        "preview": "like diff, and let Pulumi confirm it; read-only, needs the state",
    },
    "setting up": {
        "init": "write a project, and bind a stack to the current cluster",
        "doctor": "check everything that a run needs: tools, cluster, Pi-hole, backend",
        "admission": "print an admission policy that refuses bad Ingresses at the API server",
        "completion": "print the script that completes verbs and flags in a shell",
        "help": "show a page of the documentation, or list the pages",
    },
    "inspecting a stack": {
        "history": "say who exposed, changed and removed hosts, and when; read-only",
        "drift": "show what was changed by hand since the last deployment; read-only",
        "page": "write one HTML page about every host, to share; read-only",
    },
    "automation": {
        "watch": "stay running, and deploy every change; for a pod in the cluster",
        "snapshot": "save what the cluster contains, for plan and diff without credentials",
        "comment": "post the report of pic diff on its pull request; for a pipeline",
    },
    "removing a stack": {
        "destroy": "delete everything that the stack owns, after an acknowledgement",
    },
}
SUMMARIES: Mapping[str, str] = {
    name: summary for group in GROUPS.values() for name, summary in group.items()
}
