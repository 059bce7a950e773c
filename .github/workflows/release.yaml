# Publishes the image and the downloads when a version tag is pushed.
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
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 24 }
      - uses: actions/setup-go@v5
        with: { go-version: stable, cache: false }
      - run: make test
      - run: make release IMAGE="$REPOSITORY:${TAG#v}"
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - run: make publish-image IMAGE="$REPOSITORY:${TAG#v}"
      - run: make publish-release
        env:
          GH_TOKEN: ${{ github.token }}
