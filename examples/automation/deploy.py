"""Previews and deploys a stack of pic with Pulumi's Automation API, and approves one held change.

Run it in the folder that `pic init` has written, with the same variables as `pulumi up`.
"""

# ruff: noqa: T201 - a script prints

import argparse

from pulumi import automation

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("stack", help="the name of the stack, such as prod")
parser.add_argument("--approve", metavar="HOST", help="approve the held change of this host")
options = parser.parse_args()

stack = automation.create_or_select_stack(options.stack, work_dir=".")
stack.preview(on_output=print)
held = stack.up(on_output=print).outputs["held"].value

change = next((change for change in held if change["host"] == options.approve), None)
if change:
    digests = ",".join([change["digest"], *change.get("togetherWith", [])])
    # Only this workspace has the approval. `set_config` would leave it in the stack file.
    approval = automation.LocalWorkspaceOptions(env_vars={"PIC_ACKNOWLEDGE": digests})
    approving = automation.select_stack(options.stack, work_dir=".", opts=approval)
    held = approving.up(run_program=True, on_output=print).outputs["held"].value
elif options.approve:
    print(f"{options.approve} has no held change, so nothing was approved.")

for change in held:
    print("Still held:", change["host"], change["verdict"], change["digest"])
