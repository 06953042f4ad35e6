#!/usr/bin/env bash
# install.sh VENV ARGUMENTS...: does what `pip install --no-deps ARGUMENTS...` does in that environment.
# uv takes a tenth of pip's time. It does not know pip's settings, so pip serves a mirror, and whatever uv cannot.
set -euo pipefail
bin=$1/bin && shift
pip() { "$bin/python" -m pip install --quiet --disable-pip-version-check --no-compile --no-deps "$@"; }
if ! "$bin/python" -m pip config list | grep index-url > /dev/null; then
  pinned=$(dirname "$0")/../../requirements-dev.txt
  test -x "$bin/uv" || pip --require-hashes -r <(awk '/^[a-z]/ {is_uv = /^uv==/} is_uv' "$pinned")
  "$bin/uv" pip install --quiet --system-certs --python "$bin/python" --no-deps "$@" && exit
fi
pip "$@"
