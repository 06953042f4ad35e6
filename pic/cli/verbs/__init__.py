"""Implements the verbs of the command line, one module each; `pic.cli.main` loads one of them."""

from collections.abc import Mapping

# The line of each verb in `pic --help`, in the order in which a new user needs them. The module of
# a verb has its name.
SUMMARIES: Mapping[str, str] = {
    "init": "write a project, and bind a stack to the current cluster",
    "doctor": "check everything that a run needs: tools, cluster, Pi-hole, backend",
    "plan": "print what should exist for the Ingresses; read-only, needs no Pulumi",
    "diff": "show what a deployment would change; read-only, needs no Pulumi",
    "preview": "like diff, and let Pulumi confirm it; read-only, needs the state",
    "up": "deploy: create, change and delete what differs; asks only at a terminal",
    "status": "show what the Pangolin operator reports on each host; read-only",
    "explain": "say why a host or an Ingress is exposed, or why not; read-only",
    "page": "write one HTML page about every host, to search and to share; read-only",
    "history": "say who exposed, changed and removed hosts, and when; read-only",
    "drift": "show what was changed by hand since the last deployment; read-only",
    "watch": "stay running, and deploy every change; for a pod in the cluster",
    "snapshot": "save what the cluster contains, for plan and diff without credentials",
    "comment": "post the report of pic diff on its pull request; for a pipeline",
    "admission": "print an admission policy that refuses bad Ingresses at the API server",
    "destroy": "delete everything that the stack owns, after an acknowledgement",
    "help": "show a page of the documentation, or list the pages",
    "completion": "print the script that completes verbs and flags in a shell",
}
