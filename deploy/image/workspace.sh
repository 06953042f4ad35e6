# Puts the program of the image into $1, the clone that the Pulumi Kubernetes Operator has fetched.
# The clone keeps its settings: stacks/ and Pulumi.yaml.
#
# Otherwise the operator's `pulumi install` would have to fetch pic, without git and without
# credentials, and might get a version for which the image has no plugin.
set -eu
app=$(cd "$(dirname "$0")/../.." && pwd)
workspace=${1:?name the folder of the workspace}
# The operator makes it a link to the repoDir of the clone, even if there is no such folder.
if [ ! -d "$workspace/stacks" ]; then
    folder=$(readlink "$workspace" || echo "$workspace")
    echo "The clone of the repository has no folder ${folder%/}/stacks." \
        "Commit the project that pic init wrote, and name its folder in repoDir." >&2
    exit 2
fi
cd "$workspace"
rm -rf .venv __main__.py pic plugins requirements.txt
ln -s "$app/pic" "$app/plugins" .
cp "$app/__main__.py" .
[ -f Pulumi.yaml ] || cp "$app/Pulumi.yaml" .

# `pulumi install` writes to the environment, so this one only refers to the packages of the image.
python=$app/.venv/bin/python
packages='import sysconfig; print(sysconfig.get_path("purelib"))'
"$python" -m venv --without-pip .venv
"$python" -c "$packages" > "$(.venv/bin/python -c "$packages")/image.pth"
# `pulumi install` would also upgrade pip, setuptools and wheel. Without an index, pip keeps those of the image.
printf '[global]\nno-index = true\n' > .venv/pip.conf
