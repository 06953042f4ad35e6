# Builds and signs a release from a tag, and leaves it as a draft. See CONTRIBUTING.md#releasing.
name: release

on:
  workflow_dispatch:
    inputs:
      image:
        description: The name of the image, with its registry and without a tag.
        required: true
      plugin-sha256:
        description: The digest of the Kubernetes plugin for linux-amd64, see deploy/Containerfile.
        required: true

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  # The build tools run in a job that can neither sign nor publish.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with: {persist-credentials: false}
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with: {python-version: "3.12"}
      - run: python -m pip install --require-hashes --requirement requirements-dev.txt
      - run: python -m dev.release
      - run: python -m hatchling build
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with: {name: dist, path: dist, if-no-files-found: error}

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write # to draft the release
      packages: write # to push the image
      id-token: write # to sign
      attestations: write # to store the signatures
    env:
      IMAGE: ${{ inputs.image }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with: {persist-credentials: false}
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with: {name: dist, path: dist}
      - name: Log in to the registry
        env:
          LOGIN: ${{ vars.REGISTRY_USER || github.actor }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
        run: printf '%s' "$PASSWORD" | docker login --username "$LOGIN" --password-stdin "${IMAGE%%/*}"
      - name: Build and push the image, with its SBOM
        id: image
        env:
          KUBERNETES_PLUGIN_SHA256: ${{ inputs.plugin-sha256 }}
        run: |
          docker buildx create --use
          docker buildx build --file deploy/Containerfile --build-arg KUBERNETES_PLUGIN_SHA256 \
            --sbom=true --push --tag "$IMAGE:${GITHUB_REF_NAME#v}" --metadata-file "$RUNNER_TEMP/image.json" .
          digest=$(jq --exit-status --raw-output '."containerimage.digest"' "$RUNNER_TEMP/image.json")
          echo "digest=$digest" >> "$GITHUB_OUTPUT"
          echo "$IMAGE@$digest" > dist/image.txt
      - uses: actions/attest-build-provenance@e8998f949152b193b063cb0ec769d69d929409be # v2.4.0
        with:
          subject-name: ${{ inputs.image }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@e8998f949152b193b063cb0ec769d69d929409be # v2.4.0
        with:
          subject-path: dist/*
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/* --draft --verify-tag --generate-notes
