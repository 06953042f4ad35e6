# Starts pic with a Pulumi home that it can write. Pulumi looks for plugins only in its home, so on
# a read-only root file system a home in the temporary folder links to those of the image.
set -eu
if [ ! -w "$PULUMI_HOME" ]; then
    home=${TMPDIR:-/tmp}/pulumi-home
    mkdir -p "$home"
    ln -sfn "$PULUMI_HOME/plugins" "$home/plugins"
    export PULUMI_HOME="$home"
fi
exec python -m pic "$@"
