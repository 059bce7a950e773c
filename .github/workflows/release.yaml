# Publishes the image and the downloads when a version tag is pushed.
# Every step before the publication is a command that .ci/run also runs.
# Needs the variables REGISTRY and IMAGE_REPOSITORY, and the secrets REGISTRY_USERNAME and REGISTRY_PASSWORD.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
jobs:
  release:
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
      # Two tests need user namespaces, and a skip fails here.
      - run: sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: make lint test-all
      - run: make check-release IMAGE="$REPOSITORY:${TAG#v}"
      - run: sudo env "PATH=$PATH" make check-image PULL=1
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - run: make publish-image IMAGE="$REPOSITORY:${TAG#v}"
      - run: make publish-release
        env:
          GH_TOKEN: ${{ github.token }}
