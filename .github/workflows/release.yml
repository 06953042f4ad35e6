# Publishes the image and the chart of a tag, and drafts its release. See dev/README.md#releasing.
name: release

on:
  push:
    tags: ["v*"]
  # On a tag too. It can name another registry, and check the plugin.
  workflow_dispatch:
    inputs:
      image:
        description: The name of the image, with its registry and without a tag.
        required: true
      plugin-sha256:
        description: The digest of the Kubernetes plugin for linux-amd64, see deploy/Containerfile.
        required: false
      plugin-sha256-arm64:
        description: The digest of that plugin for linux-arm64. A plugin without a digest is not checked.
        required: false

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml
    permissions:
      contents: read

  # The build tools run in a job that can neither sign nor publish.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    outputs:
      image: ${{ steps.names.outputs.image }}
      charts: ${{ steps.names.outputs.charts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      # Helm adds the chart's name and version, so without a folder it would overwrite an image named pic.
      - name: Name the image and the folder of the chart
        id: names
        env:
          IMAGE: ${{ inputs.image }}
        run: |
          charts=${IMAGE%/*}/charts
          if [ -z "$IMAGE" ]; then
            # The login would send the token of another server to GitHub.
            if [ "$GITHUB_SERVER_URL" != https://github.com ]; then
              echo "This server is not github.com. Start the workflow by hand, and name an image." >&2
              exit 1
            fi
            IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}
            charts=$IMAGE/charts
          fi
          printf 'image=%s\ncharts=%s\n' "$IMAGE" "$charts" >> "$GITHUB_OUTPUT"
      - run: python -m pip install --require-hashes --requirement requirements-dev.txt
      - run: python -m dev.releasing.release
        env:
          IMAGE: ${{ steps.names.outputs.image }}
      - run: python -m hatchling build
      - name: Package the chart
        run: |
          version=${GITHUB_REF_NAME#v}
          helm package deploy/chart --version "$version" --app-version "$version" --destination dist
          helm lint dist/*.tgz
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with: {name: dist, path: dist, if-no-files-found: error}

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    env:
      IMAGE: ${{ needs.build.outputs.image }}
      CHARTS: ${{ needs.build.outputs.charts }}
    permissions:
      contents: write # to draft the release
      packages: write # to push the image and the chart
      id-token: write # to sign
      attestations: write # to store the signatures
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - name: Give the image's source its version and its links
        run: python3 -m dev.releasing.release
      - name: Write the text of the draft
        run: python3 -m dev.releasing.draft > "$RUNNER_TEMP/draft.md"
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: {name: dist, path: dist}
      - name: Log in to the registry
        env:
          LOGIN: ${{ vars.REGISTRY_USER || github.actor }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
        run: printf '%s' "$PASSWORD" | docker login --username "$LOGIN" --password-stdin "${IMAGE%%/*}"
      - name: Install the emulator for arm64
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends qemu-user-static
      - name: Build the image with its SBOM, and push it without a tag
        id: image
        env:
          KUBERNETES_PLUGIN_SHA256_AMD64: ${{ inputs.plugin-sha256 }}
          KUBERNETES_PLUGIN_SHA256_ARM64: ${{ inputs.plugin-sha256-arm64 }}
        run: |
          docker buildx create --use
          docker buildx build --file deploy/Containerfile --platform linux/amd64,linux/arm64 \
            --build-arg KUBERNETES_PLUGIN_SHA256_AMD64 --build-arg KUBERNETES_PLUGIN_SHA256_ARM64 \
            --sbom=true --output "type=image,name=$IMAGE,push-by-digest=true,name-canonical=true,push=true" \
            --metadata-file "$RUNNER_TEMP/image.json" .
          digest=$(jq --exit-status --raw-output '."containerimage.digest"' "$RUNNER_TEMP/image.json")
          echo "digest=$digest" >> "$GITHUB_OUTPUT"
          echo "$IMAGE@$digest" > dist/image.txt
      - name: Run the image on both architectures
        run: |
          image=$(cat dist/image.txt)
          for platform in linux/amd64 linux/arm64; do
            docker run --rm --pull always --platform "$platform" --network none --volume "$PWD/dev:/mnt:ro" \
              --entrypoint sh "$image" /mnt/image/check.sh
            # Docker keeps only one architecture under a digest, and refuses to overwrite it.
            docker image rm "$image"
          done
      - name: Give the checked image its version
        run: docker buildx imagetools create --tag "$IMAGE:${GITHUB_REF_NAME#v}" "$(cat dist/image.txt)"
      # A repository that is not public can attest only on GitHub Enterprise Cloud.
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        if: github.event.repository.visibility == 'public' || vars.ATTEST_PRIVATE == 'true'
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        if: github.event.repository.visibility == 'public' || vars.ATTEST_PRIVATE == 'true'
        with:
          subject-path: dist/*
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: | # A tag that was made on GitHub's page for releases has its release already.
          if [[ $GITHUB_REF_NAME = *-* ]]; then candidate=true; else candidate=false; fi
          if gh release view "$GITHUB_REF_NAME" > /dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" dist/* --clobber
          else # GitHub may not find a new draft by its tag at once, so the same command uploads the files.
            gh release create "$GITHUB_REF_NAME" dist/* --draft --prerelease="$candidate" --verify-tag \
              --generate-notes --notes-file "$RUNNER_TEMP/draft.md"
          fi
      # Helm uses the login of Docker. This step is last, because some registries allow no folder for charts.
      - name: Push the chart
        run: |
          helm push dist/*.tgz "oci://$CHARTS"
          echo "Install with: \`helm install pic oci://$CHARTS/pic --version ${GITHUB_REF_NAME#v}\`" >> "$GITHUB_STEP_SUMMARY"
