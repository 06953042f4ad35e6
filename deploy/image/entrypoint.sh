# Starts pic with a Pulumi home that it can write. Pulumi looks for plugins only in its home, so on
# a read-only root file system a home in the temporary folder links to those of the image.
set -eu
# The kernel drops a signal for process 1 of a container, unless it is handled or blocked.
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
if [ ! -w "$PULUMI_HOME" ]; then
    home=${TMPDIR:-/tmp}/pulumi-home
    mkdir -p "$home"
    ln -sfn "$PULUMI_HOME/plugins" "$home/plugins"
    export PULUMI_HOME="$home"
fi
# A signal that comes while Python starts waits until pic/__main__.py can handle it.
exec env --block-signal=HUP,INT,TERM python -m pic "$@"
