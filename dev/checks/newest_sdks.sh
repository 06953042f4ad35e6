#!/usr/bin/env bash
# Installs pic beside the newest Pulumi SDKs, with pip and with uv, and tests the code that uses them.
set -euo pipefail
cd "$(dirname "$0")/../.."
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

with_uv --constraint <(grep -oE '^(pytest|pytest-cov|pytest-xdist|syrupy|hypothesis|dnspython)==\S+' requirements-dev.txt) ".[dev]"
run_tests() { "$folder/uv/bin/python" -m pytest -q "$@"; }

run_tests tests/program tests/unit/engine/drive tests/unit/package tests/unit/targets/{base,*/provider}
echo "PIC_FAST_REGISTRATION=false"
run_tests --setenv=PIC_FAST_REGISTRATION=false tests/program

# Only a real engine calls the providers and the driver as Pulumi does. The toolchain has the plugin of just one pulumi-kubernetes.
# Pulumi asks pip for the installed packages.
with_uv pip "$(grep -oE '^pulumi-kubernetes==\S+' dev/constraints.txt)"
echo "on the real engine, with $(sdks uv)"
# This case runs `pulumi up`, `pic up` and `pic destroy`, with the providers of Pangolin and Pi-hole.
run_tests tests/engine/test_releases.py -k r3025fc0-pangolin-api
