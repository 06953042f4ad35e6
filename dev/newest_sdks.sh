#!/usr/bin/env bash
# Installs pic beside the newest Pulumi SDKs, with pip and with uv, and runs tests/program with them.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$(mktemp -d) && trap 'rm -rf "$folder"' EXIT
# uv does not know pip's settings.
index=$(.venv/bin/python -m pip config get global.index-url 2> /dev/null) && export UV_DEFAULT_INDEX=$index

with_pip() { .venv/bin/python -m pip --python "$folder/pip/bin/python" install --quiet --no-compile "$@"; }
with_uv() { .venv/bin/uv pip install --quiet --system-certs --python "$folder/uv/bin/python" "$@"; }
sdks() {
  "$folder/$1/bin/python" -c 'from importlib.metadata import version as v; print("pulumi", v("pulumi"), "and pulumi-kubernetes", v("pulumi-kubernetes"))'
}

for installer in pip uv; do
  .venv/bin/python -m venv --without-pip "$folder/$installer"
  "with_$installer" "pulumi<4" "pulumi-kubernetes<5"
  before=$(sdks $installer)
  "with_$installer" .
  after=$(sdks $installer)
  test "$after" = "$before" || { echo "$installer has replaced $before by $after"; exit 1; }
  echo "$installer has installed pic beside $after"
done

with_uv --constraint <(grep -oE '^(pytest|pytest-xdist|syrupy|hypothesis|dnspython)==\S+' requirements-dev.txt) \
  pytest pytest-xdist syrupy hypothesis dnspython
for fast in true false; do
  echo "PIC_FAST_REGISTRATION=$fast"
  PIC_FAST_REGISTRATION=$fast "$folder/uv/bin/python" -m pytest -q -n 2 tests/program
done
