name: pic for Pangolin
description: Review and deploy what Kubernetes Ingresses expose through Pangolin.
branding: {icon: globe, color: orange}

inputs:
  verb:
    description: One of diff, preview, comment, up, drift and snapshot.
    default: diff
  stack:
    description: The stack, with its settings in stacks/Pulumi.NAME.yaml.
    required: true
  organization:
    description: The organization of the stack in Pulumi Cloud.
    default: ""
  manifests:
    description: The files or folders with the manifests, one on each line.
    default: deploy
  namespace:
    description: The namespace of the objects that name none.
    default: default
  render:
    description: Renders each folder with kustomize, kustomize-helm or helm=RELEASE. The runner must have the tool.
    default: ""
  substitute:
    description: Values for the variables of Flux in the manifests, one NAME=VALUE on each line.
    default: ""
  substitute-from:
    description: Files of the repository with such values, one on each line.
    default: ""
  base:
    description: The commit to compare with. The default is the target of the pull request.
    default: HEAD^1
  comment:
    description: Whether diff uploads its report, for the job with the verb comment. On Gitea and Forgejo, diff also posts it.
    default: "true"
  acknowledge:
    description: Digests with commas, or "reviewed" for the labels and comments of merged pull requests.
    default: ""
  check-protection:
    description: Whether up reads every host in full, and not only who gets into the protected ones.
    default: "false"
  cache:
    description: Whether to keep the downloaded packages between runs.
    default: "true"
  kubeconfig:
    description: The content of a kubeconfig, from a secret.
    default: ""
  backend-url:
    description: The URL of the state backend, from a secret.
    default: ""
  passphrase:
    description: The passphrase of the stack, if it has one, from a secret.
    default: ""
  secrets:
    description: Variables for the backend and the targets, one NAME=VALUE on each line. An empty value sets nothing.
    default: ""

outputs:
  folder:
    description: The folder with comment.md, snapshot.json or report.json.
    value: ${{ steps.prepare.outputs.folder }}/out

runs:
  using: composite
  steps:
    - name: Prepare
      id: prepare
      shell: bash
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/pic.XXXXXX")
        mkdir "$folder/out"
        echo "folder=$folder" >> "$GITHUB_OUTPUT"
        lock="$GITHUB_ACTION_PATH/requirements.txt"
        # A copy of this action in a project has no lock of its own.
        [ -f "$lock" ] || lock=requirements.txt
        echo "gitea=${GITEA_ACTIONS:-${FORGEJO_ACTIONS:-}}" >> "$GITHUB_OUTPUT"
        echo "lock=$(git hash-object --stdin < "$lock")" >> "$GITHUB_OUTPUT"
    - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
      with:
        python-version: "3.12"
    # A cache is an archive that the runner unpacks, so only the job without secrets uses one.
    - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      if: ${{ inputs.cache == 'true' && inputs.verb == 'diff' }}
      with:
        path: ${{ runner.temp }}/pic-cache
        key: pic-${{ runner.os }}-${{ runner.arch }}-${{ steps.prepare.outputs.lock }}
    - name: Install pic
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
        PIP_CACHE_DIR: ${{ runner.temp }}/pic-cache
        PIC_INPUT_VERB: ${{ inputs.verb }}
        PIC_INPUT_BASE: ${{ inputs.base }}
        PIC_FORK: ${{ github.event.pull_request.head.repo.full_name != github.repository }}
      run: sh "$GITHUB_ACTION_PATH/deploy/ci/install.sh" "$FOLDER/venv"
    # Without a command, this action only installs the CLI.
    - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      if: ${{ inputs.verb == 'up' || inputs.verb == 'preview' || inputs.verb == 'drift' }}
      with:
        pulumi-version: 3.274.1
    - name: Install Pulumi's Kubernetes plugin
      if: ${{ inputs.verb == 'up' || inputs.verb == 'preview' || inputs.verb == 'drift' }}
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
      run: |
        version=$("$FOLDER/venv/bin/python" -I -c 'from importlib.metadata import version; print(version("pulumi-kubernetes"))')
        pulumi plugin install resource kubernetes "$version" --exact
    - name: Run pic
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
        PIC_INPUT_OUT: ${{ steps.prepare.outputs.folder }}/out
        PIC_INPUT_VERB: ${{ inputs.verb }}
        PIC_INPUT_STACK: ${{ inputs.stack }}
        PIC_INPUT_ORGANIZATION: ${{ inputs.organization }}
        PIC_INPUT_MANIFESTS: ${{ inputs.manifests }}
        PIC_INPUT_NAMESPACE: ${{ inputs.namespace }}
        PIC_INPUT_RENDER: ${{ inputs.render }}
        PIC_INPUT_SUBSTITUTE: ${{ inputs.substitute }}
        PIC_INPUT_SUBSTITUTE_FROM: ${{ inputs.substitute-from }}
        PIC_INPUT_BASE: ${{ inputs.base }}
        PIC_INPUT_COMMENT: ${{ inputs.comment }}
        PIC_INPUT_ACKNOWLEDGE: ${{ inputs.acknowledge }}
        PIC_INPUT_CHECK_PROTECTION: ${{ inputs.check-protection }}
        PIC_INPUT_SECRETS: ${{ inputs.secrets }}
        PIC_COMMENT_TOKEN: ${{ github.token }}
        KUBECONFIG_DATA: ${{ inputs.kubeconfig }}
        BACKEND_URL: ${{ inputs.backend-url }}
        PASSPHRASE: ${{ inputs.passphrase }}
      run: |
        umask 077
        # The engine gets a temporary copy of the kubeconfig. The records of runs must outlast the job.
        export PIC_RUNTIME_DIR="${PIC_RUNTIME_DIR:-${TMPDIR:-/tmp}}" TMPDIR="$FOLDER"
        if [ -n "$KUBECONFIG_DATA" ]; then
          export KUBECONFIG="$FOLDER/kubeconfig"
          printf '%s\n' "$KUBECONFIG_DATA" > "$KUBECONFIG"
        fi
        [ -z "$BACKEND_URL" ] || export PULUMI_BACKEND_URL="$BACKEND_URL"
        [ -z "$PASSPHRASE" ] || export PULUMI_CONFIG_PASSPHRASE="$PASSPHRASE"
        unset KUBECONFIG_DATA BACKEND_URL PASSPHRASE
        exec "$FOLDER/venv/bin/python" -I "$GITHUB_ACTION_PATH/deploy/ci/job.py"
    # A self-hosted runner keeps its disk.
    - name: Remove the kubeconfig
      if: ${{ always() && steps.prepare.outputs.folder }}
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
      run: rm -rf "$FOLDER/kubeconfig" "$FOLDER"/pic-kubeconfig-*
    # Also after a refusal: the report says what the guard refused.
    - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      if: ${{ !cancelled() && steps.prepare.outputs.folder && (inputs.verb != 'diff' || inputs.comment == 'true') }}
      # This action refuses every server but GitHub's, unless the runner patches it.
      continue-on-error: ${{ steps.prepare.outputs.gitea == 'true' }}
      with:
        name: pic-${{ inputs.verb }}-${{ inputs.stack }}
        path: ${{ steps.prepare.outputs.folder }}/out
        if-no-files-found: ignore
        overwrite: true
        retention-days: ${{ inputs.verb == 'up' && 14 || 3 }}
