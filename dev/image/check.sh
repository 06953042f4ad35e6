# Runs in the image, with dev/ at /mnt. It needs no cluster and no network.
set -eu
pic --version
sh /app/deploy/image/entrypoint.sh plan --offline --manifests /mnt/try > /dev/null
pic help troubleshooting > /dev/null

# Python would compile a module without valid bytecode at each start.
python -v -c 'import pic.cli.main, pulumi_kubernetes' 2> /tmp/imports.txt
if grep '^# code object from .*\.py$' /tmp/imports.txt; then exit 1; fi

# The Pulumi Kubernetes Operator runs `pulumi install` in a workspace like this one.
cd "$(mktemp -d)"
export PULUMI_BACKEND_URL="file://$PWD" PULUMI_CONFIG_PASSPHRASE=
mkdir -p workspace/stacks
sh /app/deploy/image/workspace.sh workspace
pulumi --cwd workspace install --non-interactive > install.txt 2>&1 || { cat install.txt; exit 1; }

# This preview needs the engine, the language host, the SDKs and the Kubernetes plugin.
cat > Pulumi.yaml <<END
name: check
runtime: {name: python, options: {virtualenv: /app/.venv}}
END
cat > __main__.py <<END
import pulumi_kubernetes
pulumi_kubernetes.Provider("check", render_yaml_to_directory="rendered")
END
pulumi stack init check --non-interactive > init.txt 2>&1 || { cat init.txt; exit 1; }
pulumi preview --non-interactive > preview.txt || { cat preview.txt; exit 1; }
echo "Pulumi $(pulumi version), $(python --version), user $(id -u)"
