#!/usr/bin/env bash
# venv.sh VENV PYTHON...: makes that virtual environment, unless a whole one is there.
set -euo pipefail
folder=$1 && shift
oldest=$(< "$(dirname "$0")/../../.python-version")
fail() { echo "setup: $*" >&2 && exit 1; }
is_new_enough() { "$@" -c "import sys; sys.exit(sys.version_info < (${oldest/./, }))"; }

# The Makefile writes .ready last, so an environment without it was left half made.
if test -e "$folder/.ready" && "$folder/bin/python" -m pip --version &> /dev/null && is_new_enough "$folder/bin/python"; then
  exit
fi

needed="pic needs Python $oldest or newer"
step="so run uv python install $oldest as docs/install.md says, or name another Python with make PYTHON=…"
# A shim of pyenv is on PATH even if it has no Python to start.
version=$("$@" -c 'import sys; print("%d.%d" % sys.version_info[:2])' 2> /dev/null) || fail "$needed, but $* does not run, $step"
is_new_enough "$@" || fail "$needed, but $* is $version, $step"
"$@" -c 'import ensurepip, venv' 2> /dev/null ||
  fail "$* lacks the module venv or ensurepip. On Debian and Ubuntu, install the package python$version-venv. Or choose another Python with make PYTHON=…"

# In an activated shell, PYTHON lies in the folder that is about to go.
python=$("$@" -c 'import sys; print(sys._base_executable)')
if test -e "$folder/pyvenv.cfg"; then
  echo "setup: $folder is incomplete or has too old a Python, so it is made again"
  # `venv --clear` would follow a link, and empty another environment.
  rm -rf "$folder"
fi
"$python" -m venv "$folder"
