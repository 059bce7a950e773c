# Publishes the image and the downloads, with signed provenance, when a version tag has passed the release check.
# Needs the variables REGISTRY and IMAGE_REPOSITORY, and the secrets REGISTRY_USERNAME and REGISTRY_PASSWORD.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  check:
    uses: ./.github/workflows/ci.yaml
    with: { parts: all }
  release:
    needs: check
    permissions: { contents: write, id-token: write, attestations: write }
    runs-on: ubuntu-24.04
    env:
      TAG: ${{ github.ref_name }}
      REPOSITORY: ${{ vars.REGISTRY }}/${{ vars.IMAGE_REPOSITORY }}
      DOWNLOAD_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: '^24.24.0', package-manager-cache: false }
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache: false }
      - run: sudo hack/install-packages.sh
      - run: make check-release IMAGE="$REPOSITORY:${TAG#v}"
      # The release check has used a stand-in for the base image.
      - run: sudo env "PATH=$PATH" make check-image PULL=1
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - id: image
        run: |
          make publish-image IMAGE="$REPOSITORY:${TAG#v}"
          echo "digest=$(jq -r '."containerimage.digest"' build/image.json)" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ env.REPOSITORY }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v3
        with: { subject-path: build/release/* }
      - run: make publish-release
        env:
          GH_TOKEN: ${{ github.token }}
