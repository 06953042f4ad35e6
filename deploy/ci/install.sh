# Makes the virtual environment $1 with the pic of this checkout and its locked packages.
# With -I, Python imports nothing from the working directory, which may be a pull request.
set -eu
checkout=$(cd "$(dirname "$0")/../.." && pwd)
python -I -m venv "$1"
# pip checks the hash of a cached wheel too, so a branch cannot poison the cache.
"$1/bin/python" -I -m pip install --quiet --only-binary :all: --require-hashes \
    --requirement "$checkout/requirements.txt" --requirement "$checkout/deploy/backends.txt"
for packages in "$1"/lib/python*/site-packages; do
    printf '%s\n' "$checkout" > "$packages/pic.pth"
done
