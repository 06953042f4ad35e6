#!/usr/bin/env bash
# Installs the packages of Debian without which some tests are skipped, or says how to.
set -euo pipefail
missing=()
ls /usr/lib/postgresql/*/bin/initdb &> /dev/null || command -v initdb > /dev/null || missing+=(postgresql)
test -x /bin/ps || missing+=(procps)
{ command -v chromedriver && command -v chromium chromium-browser; } > /dev/null ||
  missing+=(chromium chromium-driver fonts-dejavu-core)
[ ${#missing[@]} -gt 0 ] || exit 0
if [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null; then
  echo "servers: installing ${missing[*]}"
  apt-get update -qq &&
    DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -qq --no-install-recommends "${missing[@]}" > /dev/null &&
    exit 0
fi
echo "servers: some tests are skipped without these packages, or fail in make ci. On Debian: sudo apt-get install ${missing[*]}"
