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
  manifests:
    description: The files or folders with the manifests, one on each line.
    default: deploy
  namespace:
    description: The namespace of the objects that name none.
    default: default
  render:
    description: Renders each folder with the runner's helm or kustomize.
    default: ""
  base:
    description: The commit to compare with. The default is the target of the pull request.
    default: HEAD^1
  comment:
    description: Whether diff uploads its report, for the job with the verb comment.
    default: "true"
  acknowledge:
    description: Digests with commas, or "reviewed" for the labels and comments of merged pull requests.
    default: ""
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
    description: The passphrase of the stack, from a secret.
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
        echo "lock=$(git hash-object --stdin < "$GITHUB_ACTION_PATH/requirements.txt")" >> "$GITHUB_OUTPUT"
    - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
      with:
        python-version: "3.12"
    # A cache is an archive that the runner unpacks, so only the job without secrets uses one.
    - uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
      if: ${{ inputs.cache == 'true' && inputs.verb == 'diff' }}
      with:
        path: ${{ runner.temp }}/pic-cache
        key: pic-${{ runner.os }}-${{ runner.arch }}-${{ steps.prepare.outputs.lock }}
    - name: Install pic from the checkout of this action
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
        PIP_CACHE_DIR: ${{ runner.temp }}/pic-cache
      run: sh "$GITHUB_ACTION_PATH/deploy/ci/install.sh" "$FOLDER/venv"
    # Without a command, this action only installs the CLI.
    - uses: pulumi/actions@8582a9e8cc630786854029b4e09281acd6794b58 # v6.6.1
      if: ${{ inputs.verb == 'up' || inputs.verb == 'preview' || inputs.verb == 'drift' }}
      with:
        pulumi-version: 3.274.1
    - name: Run pic
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
        PIC_INPUT_OUT: ${{ steps.prepare.outputs.folder }}/out
        PIC_INPUT_VERB: ${{ inputs.verb }}
        PIC_INPUT_STACK: ${{ inputs.stack }}
        PIC_INPUT_MANIFESTS: ${{ inputs.manifests }}
        PIC_INPUT_NAMESPACE: ${{ inputs.namespace }}
        PIC_INPUT_RENDER: ${{ inputs.render }}
        PIC_INPUT_BASE: ${{ inputs.base }}
        PIC_INPUT_ACKNOWLEDGE: ${{ inputs.acknowledge }}
        PIC_COMMENT_TOKEN: ${{ github.token }}
        KUBECONFIG_DATA: ${{ inputs.kubeconfig }}
        BACKEND_URL: ${{ inputs.backend-url }}
        PASSPHRASE: ${{ inputs.passphrase }}
      run: |
        umask 077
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
      run: rm -f "$FOLDER/kubeconfig"
    # Also after a refusal: the report says what the guard refused.
    - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
      if: ${{ !cancelled() && steps.prepare.outputs.folder && (inputs.verb != 'diff' || inputs.comment == 'true') }}
      with:
        name: pic-${{ inputs.verb }}-${{ inputs.stack }}
        path: ${{ steps.prepare.outputs.folder }}/out
        if-no-files-found: ignore
        overwrite: true
        retention-days: ${{ inputs.verb == 'up' && 14 || 3 }}
