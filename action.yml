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
      env:
        # A review installs the pic of the target branch.
        COMMIT: ${{ (inputs.verb == 'diff' || inputs.verb == 'preview') && inputs.base || 'HEAD' }}
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/pic.XXXXXX")
        mkdir "$folder/out"
        echo "folder=$folder" >> "$GITHUB_OUTPUT"
        lock="$GITHUB_ACTION_PATH/requirements.txt"
        if [ -f "$lock" ]; then
          cp "$GITHUB_ACTION_PATH/.python-version" "$folder"
        else
          # A copy of this action in a project has neither a lock nor a Python of its own.
          lock=requirements.txt
          git cat-file blob "$COMMIT:.python-version" > "$folder/.python-version" 2> /dev/null ||
            cp .python-version "$folder"
        fi
        echo "gitea=${GITEA_ACTIONS:-${FORGEJO_ACTIONS:-}}" >> "$GITHUB_OUTPUT"
        echo "lock=$(git hash-object --stdin < "$lock")" >> "$GITHUB_OUTPUT"
    - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
      with:
        python-version-file: ${{ steps.prepare.outputs.folder }}/.python-version
    # A cache is an archive that the runner unpacks, so only the job without secrets uses one.
    - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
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
    - uses: pulumi/actions@0ce33695f880624d4f27bd6db25e680c7df4d551 # v7.2.0
      if: ${{ inputs.verb == 'up' || inputs.verb == 'preview' || inputs.verb == 'drift' }}
      with:
        pulumi-version: 3.281.0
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
    - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
      if: ${{ !cancelled() && steps.prepare.outputs.folder && (inputs.verb != 'diff' || inputs.comment == 'true') }}
      # This action refuses every server but GitHub's, unless the runner patches it.
      continue-on-error: ${{ steps.prepare.outputs.gitea == 'true' }}
      with:
        name: pic-${{ inputs.verb }}-${{ inputs.stack }}
        path: ${{ steps.prepare.outputs.folder }}/out
        if-no-files-found: ignore
        overwrite: true
        retention-days: ${{ inputs.verb == 'up' && 14 || 3 }}
