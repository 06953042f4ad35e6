#!/usr/bin/env bash
# venv.sh VENV PYTHON...: makes that virtual environment, unless a whole one is there.
set -euo pipefail
folder=$1 && shift
fail() { echo "setup: $*" >&2 && exit 1; }

# The Makefile writes .ready last, so an environment without it was left half made.
if test -e "$folder/.ready" && "$folder/bin/python" -m pip --version &> /dev/null; then
  exit
fi

needed="Python 3.11 or newer is needed"
another="choose another Python with make PYTHON=…"
command -v "$1" > /dev/null || fail "$needed, but there is no $1. Install it, or $another"
version=$("$@" -c 'import sys; print("%d.%d" % sys.version_info[:2])')
"$@" -c 'import sys; sys.exit(sys.version_info < (3, 11))' ||
  fail "$needed, but $* is $version. Install a newer one, and name it with make PYTHON=…"
"$@" -c 'import ensurepip, venv' 2> /dev/null ||
  fail "$* lacks the module venv or ensurepip. On Debian and Ubuntu, install the package python$version-venv. Or $another"

# In an activated shell, PYTHON lies in the folder that is about to go.
python=$("$@" -c 'import sys; print(sys._base_executable)')
if test -e "$folder/pyvenv.cfg"; then
  echo "setup: $folder is incomplete, so it is made again"
  # `venv --clear` would follow a link, and empty another environment.
  rm -rf "$folder"
fi
"$python" -m venv "$folder"
