#!/usr/bin/env bash
# timed.sh COMMAND...: runs a command, and prints how long it took, also if it fails.
set -uo pipefail
"$@"
code=$?
words="$*"
printf 'time: %d min %02d s for %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "${words/ --no-print-directory/}" >&2
exit $code
