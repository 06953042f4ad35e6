# Puts the program of the image into $1, the clone that the Pulumi Kubernetes Operator has fetched.
# The clone keeps its settings: stacks/ and Pulumi.yaml.
#
# Otherwise the operator's `pulumi install` would have to fetch pic, without git and without
# credentials, and might get a version for which the image has no plugin.
set -eu
app=$(cd "$(dirname "$0")/../.." && pwd)
cd "${1:?name the folder of the workspace}"
if [ ! -d stacks ]; then
    echo "the repository has no folder stacks: commit the project that pic init wrote" >&2
    exit 2
fi
rm -rf .venv __main__.py pic plugins requirements.txt
ln -s "$app/pic" "$app/plugins" .
cp "$app/__main__.py" .
[ -f Pulumi.yaml ] || cp "$app/Pulumi.yaml" .

# `pulumi install` writes to the environment, so this one only refers to the packages of the image.
python=$app/.venv/bin/python
packages='import sysconfig; print(sysconfig.get_path("purelib"))'
"$python" -m venv --without-pip .venv
"$python" -c "$packages" > "$(.venv/bin/python -c "$packages")/image.pth"
