"""Picks the lines that the demo shows from the output of `pulumi up`."""

import re
import textwrap

from pic.report.plans.engine_plan import OWN_RECORDS

# A finished step of a host. The rows of the preview say "create", and those under way "creating".
_HOST_ROW = re.compile(
    r"^ [-+~]+ +\S+:(?:Public|Pangolin)Resource (\S+) (created|updated|deleted|replaced)\b.*",
    re.MULTILINE,
)
# The lines that Pulumi prints below this title are pic's.
_DIAGNOSTICS = re.compile(r"^Diagnostics:\n.*\n((?:(?: .*)?\n)*)", re.MULTILINE)


def find_host_rows(output: str) -> dict[str, str]:
    """Return Pulumi's row for each changed host, with its result, such as `created`."""
    # Pulumi prints a row again with each message about its resource.
    rows = {row.groups(): row[0].strip() for row in _HOST_ROW.finditer(output)}
    return {row: result for (_name, result), row in sorted(rows.items())}


def find_pic_message(output: str) -> str:
    """Return pic's last message, such as its plan; empty if it has printed none."""
    messages = _DIAGNOSTICS.findall(output)
    if not messages:
        return ""
    # The demo shows no rows of ConfigMaps, so it leaves out the line that explains them.
    return re.sub(rf"\n*{re.escape(OWN_RECORDS)}", "", textwrap.dedent(messages[-1])).strip()
