#!/usr/bin/env bash
# without_root.sh COMMAND...: runs a command such as `make test` as an ordinary user, as GitHub's runner does.
#
# Root becomes `nobody` in a user namespace. That user has no privileges, but owns all files of root, so the
# checkout and the caches stay usable. The account exists on every system, and PostgreSQL needs one that does.
set -euo pipefail
if [ $# = 0 ]; then
  echo "without_root: name a command, as in: $0 make test" >&2
  exit 2
fi
if [ "$(id -u)" != 0 ]; then
  exec "$@"
fi

as_nobody=(unshare --user --map-user="$(id -u nobody)" --map-group="$(id -g nobody)")
if ! obstacle=$("${as_nobody[@]}" true 2>&1); then
  echo "without_root: this machine allows no user namespace, so \`$*\` runs as root: $obstacle" >&2
  exec "$@"
fi
echo "without_root: \`$*\` runs as the user nobody" >&2
USER=nobody LOGNAME=nobody exec "${as_nobody[@]}" "$@"
