# Makes the virtual environment $1 with pic: the one of this checkout and its locked packages, or, if
# this file is a copy in a project, the one that the project's requirements.txt names.
# With -I, Python imports nothing from the working directory, which may be a pull request.
set -eu
here=$(cd "$(dirname "$0")/../.." && pwd)
checkout=$here
python -I -m venv "$1"

requirement() {
    git grep -h -i '^[^#]*pangolin.ingress.controller' "$1" -- requirements.txt
}

has_pic() {
    git cat-file -e "$1:pic/__main__.py" 2> /dev/null || requirement "$1" > /dev/null
}

# pic init writes a file: URL if pic came from a folder. A runner of your own may have that folder.
is_elsewhere() {
    path=$(requirement "$1" | sed -nE 's,.*file://(localhost)?(/[^@#[:space:]]*).*,\2,p' | sed 's/%20/ /g')
    [ -n "$path" ] && [ ! -e "$path" ]
}

# Prints the project's pin of the package that chooses Pulumi's Kubernetes plugin, if the job needs one.
plugin_pin() {
    case ${PIC_INPUT_VERB:-} in
        up | drift) trusted=HEAD ;;
        preview) trusted=$PIC_INPUT_BASE ;;
        *) return 1 ;;
    esac
    git grep -h -o -E '^pulumi-kubernetes==[0-9.]+' "$trusted" -- requirements.txt
}

if [ ! -f "$here/pic/__main__.py" ]; then
    commit=HEAD
    case ${PIC_INPUT_VERB:-} in diff | preview)
        # The target branch decides what runs. Only the pull request that brings pic has no other choice.
        if has_pic "$PIC_INPUT_BASE" && ! is_elsewhere "$PIC_INPUT_BASE"; then
            commit=$PIC_INPUT_BASE
            if ! git diff --quiet "$commit" HEAD -- requirements.txt; then
                echo "pic: this review installs requirements.txt of the target branch. Your change to it counts after the merge, also if it corrects an address that fails here" >&2
            fi
        elif [ "${PIC_FORK:-}" = true ]; then
            echo "pic: requirements.txt of the target branch names no pic that this runner can install, and that of a fork does not count" >&2
            exit 2
        else
            echo "pic: the target branch names no pic that this runner can install, so requirements.txt of this branch counts" >&2
        fi
    esac
    if ! has_pic "$commit"; then
        echo "pic: requirements.txt does not name pic: add the line pangolin-ingress-controller @ git+URL@COMMIT" >&2
        exit 2
    fi
    if is_elsewhere "$commit"; then
        echo "pic: requirements.txt names pic by a path that this runner lacks: change the line to pangolin-ingress-controller @ git+https://HOST/PATH@COMMIT" >&2
        exit 2
    fi
    checkout=$1/project
    mkdir "$checkout"
    git archive "$commit" | tar -x -C "$checkout"
fi

if [ -f "$checkout/pic/__main__.py" ]; then
    # With too old a Python, this says what to do. pip would only miss some wheel.
    python -I "$checkout/pic/__init__.py"
    # pip checks the hash of a cached wheel too, so a branch cannot poison the cache.
    "$1/bin/python" -I -m pip install --quiet --only-binary :all: --require-hashes \
        --requirement "$checkout/requirements.txt"
    if pin=$(plugin_pin) && ! grep -q -w -F "$pin" "$checkout/requirements.txt"; then
        "$1/bin/python" -I -m pip install --quiet --only-binary :all: --no-cache-dir "$pin"
    fi
    for packages in "$1"/lib/python*/site-packages; do
        printf '%s\n' "$checkout" > "$packages/pic.pth"
    done
else
    # The path of a wheel starts at the project. A commit has no hash that would protect a cache.
    (cd "$checkout" && "$1/bin/python" -I -m pip install --quiet --no-cache-dir --requirement requirements.txt)
fi
"$1/bin/python" -I -m pip install --quiet --only-binary :all: --require-hashes --no-deps \
    --requirement "$here/deploy/backends.txt"
